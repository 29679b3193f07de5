import type { BackupOutcome } from '../../activities/contracts/operations.ts';
import { describeBackup } from '../../cluster/backups/backup.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { watchRun } from '../session/watch-run.ts';

type BackupOptions = ClusterOptions & OutputOptions & WaitOptions;

/** `cke-client etcd backup`: backs up etcd now, like a scheduled backup. After Ctrl-C, the backup continues. */
export async function backUpEtcd(session: Session, options: BackupOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  await requireWorker(client);
  const handle = await startCampaign(client, 'backUpEtcd', { cluster });
  if (!options.wait) {
    const begunText = () => `${cluster}: the backup has begun.\nNext: cke-client etcd backups --cluster ${cluster}`;
    print({ data: { outcome: 'begun' }, format: options.output, asText: begunText });
    return exitCodes.ok;
  }
  const detachHint = 'the backup continues. For the result: cke-client etcd backups';
  if ((await watchRun(client, handle, detachHint)) === 'detached') return exitCodes.detached;
  const outcome = await handle.result();
  const asText = (result: BackupOutcome) =>
    result.outcome === 'kept'
      ? `${cluster}: etcd is backed up: ${describeBackup(result.backup)}`
      : `${cluster}: there is no etcd yet`;
  print({ data: outcome, format: options.output, asText });
  return outcome.outcome === 'kept' ? exitCodes.ok : exitCodes.attention;
}
