import { describeDrill, megabytes, type BackupRecord } from '../../cluster/backups/backup.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { ago, print, table } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';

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
