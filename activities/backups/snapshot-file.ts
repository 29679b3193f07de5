import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, rm, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { checksumBytes, checksumMatches, endsInChecksum } from '../../cluster/backups/snapshot.ts';
import type { Verdict } from '../../cluster/etcd/verdict.ts';
import { describeFileError } from '../../cluster/file-errors.ts';

/** File name suffix of snapshots that were downloaded for a restore. These files don't count towards the retention limit. */
export const downloadSuffix = '.downloaded';

/** A verified snapshot on this machine. */
export interface SnapshotFile {
  path: string;
  bytes: number;
  /** SHA-256 of the whole file, hexadecimal. */
  digest: string;
}

/**
 * Verifies the file at `machine:/path` (or `/path`) against the SHA-256 that etcd appended to it (W-10).
 * @throws CkeError BackupFailed when the file is on another machine, is missing, or is not a snapshot
 */
export async function openSnapshotFile(location: string): Promise<SnapshotFile> {
  return verifySnapshotFile(location, requireLocalPath(location));
}

/**
 * Checks that the snapshot file is on this machine and has a plausible size. Does not read the file, which may be gigabytes.
 * @throws CkeError BackupFailed
 */
export async function requireSnapshotFile(location: string): Promise<void> {
  requireUsable(location, endsInChecksum(await sizeOf(location, requireLocalPath(location))));
}

function requireLocalPath(location: string): string {
  const path = pathOnThisMachine(location);
  if (path === undefined) throw snapshotNotLocalError(location);
  return path;
}

/**
 * Verifies the checksum of the snapshot at `path`. `location` is where the snapshot came from, and is used in error messages.
 * @throws CkeError BackupFailed
 */
export async function verifySnapshotFile(location: string, path: string): Promise<SnapshotFile> {
  const bytes = await sizeOf(location, path);
  requireUsable(location, endsInChecksum(bytes));
  const [fileHash, bodyHash] = [createHash('sha256'), createHash('sha256')];
  let bytesRead = 0;
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    fileHash.update(chunk);
    bodyHash.update(chunk.subarray(0, Math.max(0, bytes - checksumBytes - bytesRead)));
    bytesRead += chunk.length;
  }
  requireUsable(
    location,
    checksumMatches(bodyHash.digest().equals(await readTrailingChecksum(path, bytes)) ? 'matches' : 'differs'),
  );
  return { path, bytes, digest: fileHash.digest('hex') };
}

/** Returns the local directory for a cluster's snapshots: a subdirectory of `etcd_backup.directory`, or else of the default directory. */
export function snapshotDirectory(
  { name, etcd_backup: backupSettings }: Declaration,
  defaultDirectory: string,
): string {
  return join(backupSettings?.directory ?? defaultDirectory, name);
}

/** Formats a local path as `machine:/path`. */
export function locationOfLocalPath(path: string): string {
  return `${hostname()}:${path}`;
}

/** Returns the path part of `machine:/path` if `machine` is this machine. Returns undefined for another machine or a bucket. */
export function pathOnThisMachine(location: string): string | undefined {
  const hostPrefix = locationOfLocalPath('');
  const path = location.startsWith(hostPrefix) ? location.slice(hostPrefix.length) : location;
  return path.startsWith('/') ? path : undefined;
}

/** Removes the file at `machine:/path` if it was downloaded to this machine for a restore. */
export async function removeDownloadedSnapshot(location: string): Promise<void> {
  const path = pathOnThisMachine(location);
  if (path?.endsWith(downloadSuffix)) await rm(path, { force: true });
}

function snapshotNotLocalError(location: string): CkeError {
  return new CkeError({
    code: 'BackupFailed',
    message: `the snapshot ${location} is not on this worker's machine, ${hostname()}`,
    fix: `copy the snapshot to that machine, and pass its path: cke-client etcd restore ${hostname()}:/PATH`,
    remedy: 'never',
  });
}

async function sizeOf(location: string, path: string): Promise<number> {
  try {
    return (await stat(path)).size;
  } catch (error) {
    throw unusableSnapshotError(location, describeFileError(error, 'read'));
  }
}

async function readTrailingChecksum(path: string, bytes: number): Promise<Buffer> {
  const file = await open(path);
  try {
    const { buffer } = await file.read(Buffer.alloc(checksumBytes), 0, checksumBytes, bytes - checksumBytes);
    return buffer;
  } finally {
    await file.close();
  }
}

function requireUsable(location: string, verdict: Verdict): void {
  if (verdict.kind !== 'allowed') throw unusableSnapshotError(location, verdict.because);
}

function unusableSnapshotError(location: string, because: string): CkeError {
  return new CkeError({
    code: 'BackupFailed',
    message: `${location} can't be restored: ${because}`,
    fix: 'cke-client etcd backups lists the snapshots',
    remedy: 'never',
  });
}
