import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { checksumBytes, isReliableSnapshot } from '../../cluster/backups/snapshot.ts';
import { CkeError } from '../../cluster/errors.ts';
import { downloadSuffix } from '../backups/snapshot-file.ts';
import { openEtcdClient } from './client.ts';
import { classifyEtcdError } from './failure.ts';
import type { EtcdTarget } from './gateways.ts';
import type { KeyCounts } from './key-counts.ts';

/** How to take a snapshot. */
export interface SnapshotOptions {
  /** Directory on the worker's machine. Each cluster has its own subdirectory. */
  directory: string;
  /** How many snapshots are kept; at least one. */
  keep: number;
  /** Time limit of the transfer. */
  withinMs: number;
  /** The consequence of a failed snapshot. Error messages include this text after "and without a snapshot". */
  consequence: string;
  /** The previous snapshot. The new snapshot must not have an older revision. */
  previous?: Pick<Snapshot, 'clusterId' | 'revision'>;
}

export interface TakeSnapshotInput extends Pick<EtcdTarget, 'cluster' | 'credentials'>, SnapshotOptions {
  endpoint: string;
  clusterId: string;
  /** The member's revision just before the snapshot, as a decimal string. */
  revision: string;
  /** Key counts at this revision. Absent if counting failed. */
  keys?: KeyCounts;
  alarms: string[];
}

/** A verified snapshot. */
export interface Snapshot {
  path: string;
  /** etcd's cluster id, as a decimal string. A restore changes the id. */
  clusterId: string;
  revision: string;
  keys?: KeyCounts;
  bytes: number;
  /** Paths of older snapshots that were deleted. */
  dropped: string[];
}

/** After one day, a partial snapshot or a downloaded copy counts as a leftover of a crashed attempt. */
const leftoverFileAgeMs = 86_400_000;

/**
 * Streams a snapshot of one member into a file and verifies the SHA-256 that etcd puts at its end (W-10).
 * @throws CkeError EtcdUnavailable, QuorumAtRisk when the snapshot is unreliable, SettingsInvalid when the file can't be written
 */
export async function takeSnapshot(input: TakeSnapshotInput): Promise<Snapshot> {
  const { cluster, directory, revision, keys, keep, clusterId, previous } = input;
  const clusterDirectory = join(directory, cluster);
  const timestamp = new Date().toISOString().replaceAll(/[:.]/g, '-');
  const path = join(clusterDirectory, `${timestamp}-revision-${revision}.db`);
  const partial = `${path}.partial`;
  try {
    await mkdir(clusterDirectory, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw unwritableDirectoryError(input, clusterDirectory, error);
  }
  try {
    const checksum = await download(input, partial);
    const { size } = await stat(partial);
    const verdict = isReliableSnapshot({
      size,
      checksum,
      revision,
      restoredSince: previous === undefined || previous.clusterId === clusterId ? 'no' : 'yes',
      ...(previous && { previousRevision: previous.revision }),
      alarms: input.alarms,
      copy: 'elsewhere',
    });
    if (verdict.kind !== 'allowed') throw unreliableSnapshotError(input, verdict.because);
    await rename(partial, path);
    return {
      path,
      clusterId,
      revision,
      ...(keys && { keys }),
      bytes: size,
      dropped: await pruneLocalSnapshots(clusterDirectory, keep),
    };
  } finally {
    await rm(partial, { force: true });
  }
}

/** Deletes the oldest snapshots beyond `keep`, and returns their paths. Also deletes files left behind by a crashed worker. */
async function pruneLocalSnapshots(clusterDirectory: string, keep: number): Promise<string[]> {
  const names = (await readdir(clusterDirectory)).toSorted();
  const snapshotNames = names.filter((name) => name.endsWith('.db'));
  const old = snapshotNames.slice(0, -keep).map((name) => join(clusterDirectory, name));
  for (const path of old) await rm(path, { force: true });
  for (const name of names.filter((one) => one.endsWith('.partial') || one.endsWith(downloadSuffix))) {
    const { mtimeMs } = await stat(join(clusterDirectory, name));
    if (Date.now() - mtimeMs > leftoverFileAgeMs) await rm(join(clusterDirectory, name), { force: true });
  }
  return old;
}

/** Writes the stream to disk, and compares its last 32 bytes with the SHA-256 of the rest. */
async function download(input: TakeSnapshotInput, path: string): Promise<'matches' | 'differs'> {
  const { endpoint, credentials, cluster, withinMs, consequence } = input;
  const client = openEtcdClient({ endpoint, credentials, timeoutMs: withinMs });
  const hash = createHash('sha256');
  let tail = Buffer.alloc(0);
  const hashing = new Transform({
    writableObjectMode: true,
    transform({ blob }: { blob: Buffer }, _encoding, done) {
      const bytes = Buffer.concat([tail, blob]);
      const body = bytes.subarray(0, Math.max(0, bytes.length - checksumBytes));
      hash.update(body);
      tail = bytes.subarray(body.length);
      done(null, blob);
    },
  });
  try {
    const stream = await client.maintenance.snapshot();
    const file = createWriteStream(path, { mode: 0o600 });
    await pipeline(stream as unknown as NodeJS.ReadableStream, hashing, file, {
      signal: AbortSignal.timeout(withinMs),
    });
    const handle = await open(path, 'r+');
    await handle.sync();
    await handle.close();
  } catch (error) {
    // Only errors of the file system name a system call; gRPC reports network failures with its own errors.
    if (error instanceof Error && 'syscall' in error) throw unwritableDirectoryError(input, dirname(path), error);
    throw new CkeError({
      code: 'EtcdUnavailable',
      message: `etcd of ${cluster} (${endpoint}) did not deliver a snapshot, and without a snapshot ${consequence}`,
      got: classifyEtcdError(error).because,
      remedy: 'retry',
    });
  } finally {
    client.close();
  }
  return hash.digest().equals(tail) ? 'matches' : 'differs';
}

function unreliableSnapshotError({ cluster, consequence }: TakeSnapshotInput, because: string): CkeError {
  return new CkeError({
    code: 'QuorumAtRisk',
    message: `the snapshot of etcd of ${cluster} can't be relied on (${because}), and without a snapshot ${consequence}`,
    remedy: 'retry',
  });
}

function unwritableDirectoryError(
  { consequence }: TakeSnapshotInput,
  clusterDirectory: string,
  error: unknown,
): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${clusterDirectory}: snapshots of etcd can't be written there, and without a snapshot ${consequence}`,
    got: error instanceof Error ? error.message.slice(0, 200) : 'unknown error',
    fix: 'let the worker write there, free disk space, or declare etcd_backup.directory',
    remedy: 'retry',
  });
}
