import { startCampaign } from './campaign.ts';
import { exitCodes, type ExitCode } from './exit-codes.ts';
import type { LostOptions } from './lost-machines.ts';
import { operatorName } from './operator.ts';
import type { DryRunOptions, OutputOptions, WaitOptions } from './options.ts';
import { print } from './output.ts';
import { requestAndFollow } from './commands/reconcile.ts';
import { previewRestore, previewText, type Source } from './restore-preview.ts';
import type { Session } from './session.ts';
import { stderr } from './terminal.ts';
import { watchRun } from './watch-run.ts';

/** What differs between a restore from a snapshot and a recovery from a member. */
interface Restart {
  cluster: string;
  source: Source;
  /** Asks the person who has just read the preview. Throws unless the answer is yes. */
  confirm: () => Promise<void>;
  workflow: { type: 'restoreEtcdWorkflow' | 'recoverEtcdWorkflow'; id: string; input: object };
  /** One line for the Web UI. */
  summary: string;
  /** Printed when a person detaches by Ctrl-C. */
  later: string;
  /** Verb phrase for the history, after the person's name: `restores etcd from a snapshot`. */
  deed: string;
}

/** Shows what will be done, requests it, and follows the operation. The exit code is 0 if the cluster converged, otherwise 3. */
export async function startEtcdAnew(
  session: Session,
  { cluster, source, confirm, workflow, summary, later, deed }: Restart,
  { dryRun, lost, output, wait }: DryRunOptions & LostOptions & OutputOptions & WaitOptions,
): Promise<ExitCode> {
  const preview = await previewRestore(session, { cluster, source, lost });
  if (dryRun) {
    print({ data: preview, format: output, asText: previewText });
    return exitCodes.ok;
  }
  stderr.write(`${previewText(preview)}\n`);
  await confirm();
  const by = operatorName(session);
  const client = await session.temporal();
  const handle = await startCampaign<object, void>(client, workflow.type, {
    cluster,
    workflowId: workflow.id,
    input: { cluster, by, ...workflow.input, ...(lost && { lost }) },
    summary: `${cluster}: ${summary}`,
  });
  if ((await watchRun(client, handle, later)) === 'detached') return exitCodes.detached;
  await handle.result();
  stderr.write(`${cluster}: the restore is ordered; the old data stay on the nodes\n`);
  return requestAndFollow({
    session,
    cluster,
    request: { requestedBy: by, because: `${by} ${deed}` },
    wait: wait ? 'wait' : 'return',
    output,
  });
}
