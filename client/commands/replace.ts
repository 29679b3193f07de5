import { setTimeout as sleep } from 'node:timers/promises';
import { declaredBy, judgeEdit } from '../../activities/declarations.ts';
import { problemText } from '../../cluster/declaration/problem-text.ts';
import { replaceNodeText } from '../../cluster/declaration/replace-node.ts';
import { CkeError } from '../../cluster/errors.ts';
import {
  replaceWorkflowId,
  replacementProgress,
  type ReplaceNode,
  type ReplacementProgress,
} from '../../workflows/contracts.ts';
import { startCampaign } from '../campaign.ts';
import { changeProblems } from '../change-rules.ts';
import { chosenCluster } from '../cluster-name.ts';
import type { ExitCode } from '../exit-codes.ts';
import { isPassing } from '../failure.ts';
import { confirmHostKeys } from '../first-contact.ts';
import { warnOfStandstill } from '../inventory-standstill.ts';
import { operatorName } from '../operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions, YesOptions } from '../options.ts';
import type { Session } from '../session.ts';
import { requestAndFollow } from './reconcile.ts';
import { stderr } from '../terminal.ts';

type ReplaceOptions = ClusterOptions &
  OutputOptions &
  WaitOptions &
  YesOptions & { with: string; hostname?: string; sshUser?: string; user?: string };

const pollMilliseconds = 500;

/** `cke-client replace OLD --with ADDRESS`: replaces a node by another machine. Exit codes are those of `reconcile --wait`. */
export async function replace(session: Session, old: string, options: ReplaceOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  const input = await judged(session, { cluster, old, options });
  const { replacement, by } = input;
  const handle = await startCampaign<ReplaceNode, ReplacementProgress>(client, 'replaceNode', {
    cluster,
    workflowId: replaceWorkflowId(cluster, old),
    input,
    summary: `replace ${old} with ${replacement}`,
  });
  for (;;) {
    const { stage = 'checking', revision } = await unlessSilent(handle.query(replacementProgress));
    if (stage !== 'checking') {
      stderr.write(`${cluster}: ${replacement} takes the place of ${old}, declaration revision ${revision}\n`);
      stderr.write(`${cluster}: change your own file in the same way, or applying it will undo the replacement\n`);
      break;
    }
    const { status } = await unlessSilent(handle.describe());
    if (status !== undefined && status.name !== 'RUNNING') await handle.result();
    await sleep(pollMilliseconds);
  }
  const request = { requestedBy: by, because: `${by} replaces ${old} with ${replacement}` };
  return requestAndFollow({
    session,
    cluster,
    request,
    wait: options.wait ? 'wait' : 'return',
    output: options.output,
  });
}

/** Returns `{}` while a worker or a server is briefly down, so that the caller asks again. The campaign continues without this command. */
async function unlessSilent<T>(answer: Promise<T>): Promise<Partial<T>> {
  try {
    return await answer;
  } catch (error) {
    if (!isPassing(error)) throw error;
    return {};
  }
}

/** The changed declaration, after all rules were checked. @throws CkeError DeclarationRefused with every problem */
async function judged(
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
  const is = declaredBy(cluster, before);
  const wished = judgeEdit({ cluster, latest: before, text });
  const problems = await changeProblems(session, { accepted: is, wished });
  if (problems.length > 0)
    throw new CkeError({
      code: 'DeclarationRefused',
      message: [`${old} is not replaced`, ...problems.map((problem) => problemText(problem, file))].join('\n\n'),
      fix: 'nothing was changed; cke-client status shows the members',
      remedy: 'never',
    });
  await warnOfStandstill(session, cluster, text);
  await confirmHostKeys(session, { text, wished, accepted: is, answer: options.yes ? 'yes' : 'ask' });
  return {
    cluster,
    old,
    replacement: hostname ?? address,
    text,
    baseRevision: before.revision,
    by: operatorName(session),
  };
}
