import type { Client, WorkflowHandle } from '@temporalio/client';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { LostOptions } from '../cli/lost-machines.ts';
import { operatorName } from '../session/operator.ts';
import type { DryRunOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { requestAndFollow } from '../reconcile/reconcile.ts';
import { previewRestore, previewText, type Source } from './restore-preview.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';
import { watchRun } from '../session/watch-run.ts';

/** What differs between the two kinds of restore: from a snapshot, and from a member's data. */
export interface RestoreVariant {
  cluster: string;
  source: Source;
  /** Asks for confirmation after the preview is printed. Throws unless the operator confirms. */
  confirm: () => Promise<void>;
  /** Starts the workflow that requests the restore. */
  start: (client: Client, order: { cluster: string; by: string } & LostOptions) => Promise<WorkflowHandle>;
  /** The hint that is printed when the operator detaches with Ctrl-C. */
  detachHint: string;
  /** The verb phrase that follows the operator's name in the history, e.g. `restores etcd from a snapshot`. */
  historyText: string;
}

/** Previews an etcd restore, requests it, and follows the operation. The exit code is 0 if the cluster converged, otherwise 3. */
export async function runEtcdRestore(
  session: Session,
  { cluster, source, confirm, start, detachHint, historyText }: RestoreVariant,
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
  const handle = await start(client, { cluster, by, ...(lost && { lost }) });
  if ((await watchRun(client, handle, detachHint)) === 'detached') return exitCodes.detached;
  await handle.result();
  stderr.write(`${cluster}: the restore is requested; the old data stay on the nodes\n`);
  return requestAndFollow({
    session,
    cluster,
    request: { requestedBy: by, because: `${by} ${historyText}` },
    wait: wait ? 'wait' : 'return',
    output,
  });
}
