import { declarationWithoutTrustedCas, requireValidEdit } from '../../activities/reconcile/declarations.ts';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { replaceNodeText } from '../../cluster/declaration/replace-node.ts';
import { CkeError } from '../../cluster/errors.ts';
import { replacementProgress, type ReplaceNode } from '../../workflows/contracts.ts';
import { startCampaign } from '../session/campaign.ts';
import { changeProblems } from '../apply/change-rules.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import { confirmHostKeys } from './confirm-host-keys.ts';
import { warnIfInventorySyncStops } from '../inventory/inventory-sync-warning.ts';
import { waitUntilRecorded } from '../session/follow-campaign.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions, YesOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { requestAndFollow } from '../reconcile/reconcile.ts';
import { stderr } from '../terminal/terminal.ts';

type ReplaceOptions = ClusterOptions &
  OutputOptions &
  WaitOptions &
  YesOptions & { with: string; hostname?: string; sshUser?: string; user?: string };

/** `cke-client replace OLD --with ADDRESS`: replaces a node with another machine. Exit codes are the same as for `reconcile --wait`. */
export async function replace(session: Session, old: string, options: ReplaceOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  const input = await prepareReplacement(session, { cluster, old, options });
  const { replacement, by } = input;
  const handle = await startCampaign(client, 'replaceNode', input);
  const seen = await waitUntilRecorded(handle, { cluster, query: replacementProgress, firstStage: 'checking' });
  if (seen.state === 'left') return seen.exitCode;
  stderr.write(`${cluster}: ${replacement} replaces ${old} in declaration revision ${seen.progress.revision}\n`);
  stderr.write(`${cluster}: make the same change in your file; otherwise the next apply undoes the replacement\n`);
  const request = { requestedBy: by, because: `${by} replaces ${old} with ${replacement}` };
  return requestAndFollow({
    session,
    cluster,
    request,
    wait: options.wait ? 'wait' : 'return',
    output: options.output,
  });
}

/** Replaces the node in the declaration's text and validates the change. @throws CkeError DeclarationRefused, which lists every problem */
async function prepareReplacement(
  session: Session,
  { cluster, old, options }: { cluster: string; old: string; options: ReplaceOptions },
): Promise<ReplaceNode> {
  const before = await session.store().declarations.get(cluster, 'latest');
  if (before === undefined)
    throw new CkeError({ code: 'DeclarationMissing', message: `${cluster} has no declaration yet`, remedy: 'never' });
  const { hostname, sshUser: user = options.user, with: address } = options;
  const change = {
    text: before.text,
    old,
    address,
    ...(hostname !== undefined && { hostname }),
    ...(user !== undefined && { user }),
  };
  const text = replaceNodeText(change);
  const file = 'the changed declaration';
  const accepted = declarationWithoutTrustedCas(cluster, before);
  const proposed = requireValidEdit({ cluster, latest: before, text });
  const problems = await changeProblems(session, { accepted, proposed });
  if (problems.length > 0)
    throw new CkeError({
      code: 'DeclarationRefused',
      message: [`cannot replace ${old}`, ...problems.map((problem) => problemText(problem, file))].join('\n\n'),
      fix: 'nothing was changed; cke-client status shows the members',
      remedy: 'never',
    });
  await warnIfInventorySyncStops(session, cluster, text);
  await confirmHostKeys(session, { text, proposed, accepted, answer: options.yes ? 'yes' : 'ask' });
  return {
    cluster,
    old,
    replacement: hostname ?? address,
    text,
    baseRevision: before.revision,
    by: operatorName(session),
  };
}
