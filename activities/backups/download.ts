import { randomUUID } from 'node:crypto';
import { mkdir, rename, rm, stat, statfs } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { megabytes } from '../../cluster/backups/backup.ts';
import type { Vault } from '../vault/vault.ts';
import {
  requireSnapshotFile,
  downloadSuffix,
  snapshotDirectory,
  verifySnapshotFile,
  type SnapshotFile,
} from './snapshot-file.ts';

export interface DownloadDeps {
  vault: Pick<Vault, 'bucketCredentials'>;
  /** Directory for snapshots on this machine. It is used unless the declaration sets `etcd_backup.directory`. */
  snapshots: string;
}

export function isInBucket(location: string): boolean {
  return location.startsWith('s3://');
}

/**
 * Returns the local path that `s3://bucket/key` is downloaded to. The file is in the snapshot directory, but because of its suffix it
 * does not count as one of the backups to keep.
 */
export function pathOfDownload({ snapshots }: DownloadDeps, declaration: Declaration, location: string): string {
  return join(snapshotDirectory(declaration, snapshots), `${basename(location)}${downloadSuffix}`);
}

/**
 * Downloads a snapshot from the declared bucket to this machine, unless an earlier attempt has downloaded it. The file gets its final name
 * only after it is complete and verified.
 * @throws CkeError BackupFailed, InvalidRequest if no bucket is declared, NotInitialised
 */
export async function downloadSnapshot(
  deps: DownloadDeps,
  declaration: Declaration,
  location: string,
): Promise<SnapshotFile> {
  const path = pathOfDownload(deps, declaration, location);
  if (await stat(path).catch(() => undefined)) return verifySnapshotFile(location, path);
  const access = await objectAccessOf(deps, declaration, location);
  const { copyFromS3, sizeInS3 } = await import('./s3.ts');
  const directory = snapshotDirectory(declaration, deps.snapshots);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await requireDiskSpace({ location, directory, bytes: await sizeInS3(access) });
  // Each attempt writes its own file: an earlier attempt whose heartbeat timed out may still be writing.
  const partial = `${path}.${randomUUID().slice(0, 8)}.partial`;
  try {
    await copyFromS3({ ...access, path: partial });
    const snapshot = await verifySnapshotFile(location, partial);
    await rename(partial, path);
    return { ...snapshot, path };
  } finally {
    await rm(partial, { force: true });
  }
}

/**
 * Checks that a snapshot exists at `location` (a file or an S3 object), without reading the snapshot.
 * @throws CkeError BackupFailed, InvalidRequest if no bucket is declared, NotInitialised
 */
export async function requireSnapshot(deps: DownloadDeps, declaration: Declaration, location: string): Promise<void> {
  if (!isInBucket(location)) return requireSnapshotFile(location);
  if (await stat(pathOfDownload(deps, declaration, location)).catch(() => undefined)) return;
  const { sizeInS3 } = await import('./s3.ts');
  await sizeInS3(await objectAccessOf(deps, declaration, location));
}

/** Returns the S3 settings and the credentials that are needed to read the object at `location`. */
async function objectAccessOf({ vault }: DownloadDeps, declaration: Declaration, location: string) {
  const target = declaration.etcd_backup?.s3;
  if (target === undefined) throw noBucketError(declaration, location);
  const entry = target.credentials_secret;
  return { target, credentials: await vault.bucketCredentials({ cluster: declaration.name, entry }), place: location };
}

async function requireDiskSpace({
  location,
  directory,
  bytes,
}: {
  location: string;
  directory: string;
  bytes: number;
}): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  if (bavail * bsize >= bytes) return;
  throw new CkeError({
    code: 'BackupFailed',
    message: `the snapshot ${location} does not fit into ${directory} on ${hostname()}`,
    got: `${megabytes(bavail * bsize)} free`,
    want: megabytes(bytes),
    fix: 'free up space on this disk, or declare another etcd_backup.directory',
    remedy: 'never',
  });
}

function noBucketError({ name }: Declaration, location: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `the snapshot ${location} can't be read: ${name} declares no bucket`,
    fix: 'declare etcd_backup.s3 with the address and the credentials of this bucket, and apply',
    remedy: 'never',
  });
}
