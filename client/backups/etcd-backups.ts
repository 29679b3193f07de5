import type { BackupOutcome } from '../../activities/contracts/operations.ts';
import { describeDrill, megabytes, describeBackup, type BackupRecord } from '../../cluster/backups/backup.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { watchRun } from '../session/watch-run.ts';
import { ago, print, table } from '../terminal/output.ts';

/** `cke-client etcd backups`: lists the backups. It reads only the management etcd, so it works while Temporal or the cluster is down. */
export async function listBackups(session: Session, options: ClusterOptions & OutputOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const record = await session.store().backups.get(cluster);
  print({ data: record, format: options.output, asText: (data) => backupsText(data, Date.now()) });
}

function backupsText({ kept, failed, undeleted, drill }: BackupRecord, now: number): string {
  const rows = kept.map(({ at, revision, bytes, place }) => [ago(at, now), revision, megabytes(bytes), place]);
  const backupTable =
    rows.length === 0 ? 'there are no backups' : table({ columns: ['taken', 'revision', 'size', 'where'], rows });
  const passedAt = drill?.outcome === 'passed' ? undefined : drill?.passedAt;
  const notes = [
    failed && `the latest backup failed ${ago(failed.at, now)}: ${failed.because}`,
    drill && `${describeDrill(drill)}, ${ago(drill.at, now)}`,
    passedAt && `the last drill that passed was ${ago(passedAt, now)}`,
    undeleted && `old backups beyond etcd_backup.retention could not be deleted from the bucket: ${undeleted}`,
  ];
  return [backupTable, ...notes.filter((note) => note !== undefined)].join('\n\n');
}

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
