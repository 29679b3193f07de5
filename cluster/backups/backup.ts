/** A verified snapshot of etcd. */
export interface Backup {
  /** When the snapshot was taken, RFC 3339. */
  at: string;
  /** Cluster id, decimal; a restored cluster has a new one. */
  clusterId: string;
  /** etcd revision of the snapshot, decimal. */
  revision: string;
  bytes: number;
  /** Location of the snapshot: `machine:/path` or `s3://bucket/key`. */
  place: string;
}

/** Record of a cluster's backups. */
export interface BackupRecord {
  /** The retained snapshots, newest first. */
  kept: Backup[];
  /** The latest backup attempt, if it failed. */
  failed?: { at: string; because: string };
  /** Why copies beyond `retention` could not be deleted from the bucket. */
  undeleted?: string;
  /** The cluster's key counts at the revision of the latest snapshot. A restore drill compares the restored keys with these counts. */
  counted?: CountedKeys;
  /** The latest restore drill. */
  drill?: Drill;
}

export interface CountedKeys {
  /** Where the snapshot is. */
  place: string;
  /** Number of keys by prefix, e.g. `/registry/pods/`. */
  keys: Readonly<Record<string, number>>;
}

/**
 * Result of a restore drill, which is a trial restore of the latest snapshot. Times are RFC 3339. `uncompared` is the reason why the
 * restored keys were not compared with the cluster's keys. `passedAt` is when an earlier drill last passed; `withDrill` adds it when it
 * stores a failed or skipped drill.
 */
export type Drill =
  | { outcome: 'passed'; at: string; place: string; keys: number; uncompared?: string }
  | { outcome: 'failed' | 'skipped'; at: string; because: string; passedAt?: string };

export interface TakenBackup {
  backup: Backup;
  /** Locations of older snapshots that were deleted to make room. */
  dropped: readonly string[];
  /** Set if the snapshot still has to be copied to a bucket. An earlier failure (`BackupRecord.failed`) is only cleared after the copy. */
  copy?: 'to come';
  /** Why copies beyond `retention` could not be deleted from the bucket. */
  undeleted?: string;
  /** The cluster's key counts at this snapshot's revision. */
  counted?: CountedKeys;
}

/** Maximum number of snapshots in the record: the largest `retention` that can be declared. */
const maxRecordedBackups = 10_000;

/** Returns the record with the new backup added. Pure. */
export function withBackup(before: BackupRecord, taken: TakenBackup): BackupRecord {
  const { backup, dropped, copy, undeleted, counted = before.counted } = taken;
  const olderBackups = before.kept.filter(({ place }) => place !== backup.place && !dropped.includes(place));
  const after = {
    ...before,
    kept: [backup, ...olderBackups].slice(0, maxRecordedBackups),
    ...(counted && { counted }),
  };
  if (copy === 'to come') return after;
  const { failed: _failed, undeleted: _undeleted, ...rest } = after;
  return { ...rest, ...(undeleted !== undefined && { undeleted }) };
}

/** Returns the record with the result of a new drill. The time of the last passed drill is kept. Pure. */
export function withDrill(before: BackupRecord, drill: Drill): BackupRecord {
  const last = before.drill;
  const passedAt = last?.outcome === 'passed' ? last.at : last?.passedAt;
  if (drill.outcome === 'passed' || passedAt === undefined) return { ...before, drill };
  return { ...before, drill: { ...drill, passedAt } };
}

/** How the keys of a restored snapshot differ from the cluster's, e.g. `/registry/pods/: 3 keys instead of 5`. */
export function keyCountDifferences(wanted: CountedKeys['keys'], found: CountedKeys['keys']): string[] {
  const prefixes = [...new Set([...Object.keys(wanted), ...Object.keys(found)])].toSorted();
  return prefixes.flatMap((prefix) => {
    const [want = 0, got = 0] = [wanted[prefix], found[prefix]];
    return want === got ? [] : `${prefix}: ${got} keys instead of ${want}`;
  });
}

/** Parses the time and revision from a snapshot name such as `2026-01-01T00-00-00-000Z-revision-4711.db`. Returns `{}` for other names. */
export function parseSnapshotName(location: string): { at?: string; revision?: string } {
  const pattern = /(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d)-\d{3}Z-revision-(\d+)\.db$/u;
  const [, hour, minute, second, revision] = pattern.exec(location) ?? [];
  return revision === undefined ? {} : { at: `${hour}:${minute}:${second}Z`, revision };
}

/** Describes a backup, e.g. `revision 4711, 21.4 MB, bastion:/var/lib/cke/snapshots/prod/….db`. */
export function describeBackup({ revision, bytes, place }: Backup): string {
  return `revision ${revision}, ${megabytes(bytes)}, ${place}`;
}

/** Describes a drill, e.g. `the restore drill passed: 4711 keys restored from bastion:/var/lib/cke/snapshots/prod/….db`. */
export function describeDrill(drill: Drill): string {
  if (drill.outcome === 'passed') {
    const uncompared = drill.uncompared === undefined ? '' : `, not compared with the cluster's: ${drill.uncompared}`;
    return `the restore drill passed: ${drill.keys} keys restored from ${drill.place}${uncompared}`;
  }
  return `the restore drill ${drill.outcome === 'failed' ? 'failed' : 'was skipped'}: ${drill.because}`;
}

/** Formats a size, e.g. `21.4 MB`. */
export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}
