import { hostname } from 'node:os';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { withBackup, type Backup, type TakenBackup } from '../../cluster/backups/backup.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { EtcdClusters } from '../etcd/clusters.ts';
import type { SnapshotOptions } from '../etcd/snapshot.ts';
import { etcdAccessOf } from '../etcd/steps/access.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';
import { pathOnThisMachine, locationOfLocalPath } from './snapshot-file.ts';

export interface BackupDeps {
  store: Pick<Store, 'records' | 'backups'>;
  etcd: Pick<EtcdClusters, 'snapshot'>;
  credentials: OwnCredentials;
  /** Directory for snapshots on this machine. It is used unless the declaration sets `etcd_backup.directory`. */
  snapshotDirectory: string;
}

/** How many snapshots are kept if the declaration sets no retention. */
const defaultSnapshotRetention = 10;

/**
 * Time limits for taking a snapshot. The snapshot before an etcd membership change has a short limit, because it delays the plan's
 * steps. A backup has a long limit, because it may fetch gigabytes over a slow link.
 */
const preChangeSnapshotTimeoutMs = 100_000;
const backupTimeoutMs = 20 * 60_000;

/**
 * Takes a verified snapshot before an etcd membership change, keeps it on this machine, and records it.
 * @throws CkeError EtcdUnavailable, QuorumAtRisk, SettingsInvalid, StoreConflict
 */
export async function snapshotBeforeChange(deps: BackupDeps, declaration: Declaration): Promise<void> {
  await takeLocalSnapshot(deps, declaration, {
    withinMs: preChangeSnapshotTimeoutMs,
    consequence: 'its members are not changed',
  });
}

/**
 * Takes a verified snapshot, keeps it on this machine, and records it. Its etcd revision must not be below the last snapshot's (rule W-10).
 * @throws CkeError with the same codes as `snapshotBeforeChange`
 */
export async function backUp(deps: BackupDeps, declaration: Declaration): Promise<Backup> {
  const [previous] = (await deps.store.backups.get(declaration.name)).kept;
  const options = {
    withinMs: backupTimeoutMs,
    consequence: 'the current state is not backed up',
    ...(previous && { previous }),
  };
  return takeLocalSnapshot(deps, declaration, options);
}

interface CopyDeps {
  store: Pick<Store, 'backups'>;
  vault: Pick<Vault, 'bucketCredentials'>;
}

/**
 * Copies a snapshot from this machine to the declared bucket. Records either the copy or the failure.
 * @throws CkeError BackupFailed, NotInitialised
 */
export async function copyToBucket(deps: CopyDeps, declaration: Declaration, backup: Backup): Promise<Backup> {
  const { name: cluster, etcd_backup: backupSettings } = declaration;
  // The bucket was removed from the declaration after the snapshot was taken.
  if (backupSettings?.s3 === undefined) return backup;
  const { s3: target, retention: keep } = backupSettings;
  const { backups } = deps.store;
  try {
    const path = pathOnThisMachine(backup.place);
    if (path === undefined) throw snapshotOnOtherMachine(backup);
    const credentials = await deps.vault.bucketCredentials({ cluster, entry: target.credentials_secret });
    // The S3 client needs 10 MB of memory, so it is loaded only for clusters that back up to S3.
    const { copyToS3 } = await import('./s3.ts');
    const { place, ...pruned } = await copyToS3({ target, credentials, cluster, path, bytes: backup.bytes, keep });
    const copied = { ...backup, at: new Date().toISOString(), place };
    await backups.change(cluster, (before) => withBackup(before, { backup: copied, ...pruned }));
    return copied;
  } catch (error) {
    const { message, got = 'unknown error' } = error instanceof CkeError ? error.complaint : { message: String(error) };
    const failed = { at: new Date().toISOString(), because: `${message}: ${got}; the copy is tried again` };
    await backups.change(cluster, (before) => ({ ...before, failed }));
    throw error;
  }
}

/** This error is retryable: with several workers, the next attempt may run on the machine that has the snapshot. */
function snapshotOnOtherMachine({ place }: Backup): CkeError {
  return new CkeError({
    code: 'BackupFailed',
    message: `the snapshot ${place} was not copied to the bucket`,
    got: `this worker runs on another machine, ${hostname()}`,
    remedy: 'retry',
  });
}

/** Takes a snapshot, keeps it on this machine, and records it. */
async function takeLocalSnapshot(
  { store, etcd, credentials, snapshotDirectory }: BackupDeps,
  declaration: Declaration,
  options: Omit<SnapshotOptions, 'directory' | 'keep'>,
): Promise<Backup> {
  const { directory = snapshotDirectory, retention = defaultSnapshotRetention, s3 } = declaration.etcd_backup ?? {};
  const access = await etcdAccessOf({ store, credentials }, declaration);
  const snapshot = await etcd.snapshot({ ...access, ...options, directory, keep: retention });
  const { clusterId, revision, keys, bytes } = snapshot;
  const place = locationOfLocalPath(snapshot.path);
  const backup = { at: new Date().toISOString(), clusterId, revision, bytes, place };
  const change: TakenBackup = {
    backup,
    dropped: snapshot.dropped.map(locationOfLocalPath),
    ...(s3 && { copy: 'to come' }),
    ...(keys && { counted: { place, keys } }),
  };
  await store.backups.change(declaration.name, (before) => withBackup(before, change));
  return backup;
}
