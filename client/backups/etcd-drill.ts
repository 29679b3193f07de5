import { describeDrill } from '../../cluster/backups/backup.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { watchRun } from '../session/watch-run.ts';

/**
 * `cke-client etcd drill`: tests whether the newest snapshot can be restored, without waiting for the scheduled drill. The exit code is 0
 * if the drill passed, 1 if it failed, and 3 if it was skipped.
 */
export async function drillRestore(session: Session, options: ClusterOptions & OutputOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  await requireWorker(client);
  const handle = await startCampaign(client, 'restoreDrill', { cluster });
  const detachHint = 'the drill continues. For the result: cke-client etcd backups';
  if ((await watchRun(client, handle, detachHint)) === 'detached') return exitCodes.detached;
  const result = await handle.result();
  print({ data: result, format: options.output, asText: (drill) => `${cluster}: ${describeDrill(drill)}` });
  return result.outcome === 'passed' ? exitCodes.ok : exitCodes.attention;
}
