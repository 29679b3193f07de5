import { createReadStream, createWriteStream } from 'node:fs';
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  paginateListObjectsV2,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import type { S3Target } from '../../cluster/declaration/maintenance.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { BucketCredentials } from '../vault/secrets.ts';

interface Access {
  target: Pick<S3Target, 'endpoint' | 'region'>;
  credentials: BucketCredentials;
}

interface Copy extends Access {
  target: S3Target;
  cluster: string;
  path: string;
  bytes: number;
  /** How many copies of this cluster are kept; at least one. */
  keep: number;
}

interface Copied {
  place: string;
  /** Places of older copies that were deleted. */
  dropped: string[];
  /** Why copies beyond `keep` are still there. */
  undeleted?: string;
}

/** Size of one part of an upload. S3 accepts 10,000 parts, so a snapshot can have up to 160 GB. */
const partBytes = 16 * 1024 * 1024;

/**
 * Copies a snapshot into the bucket, checks its size there, and deletes the oldest copies beyond `keep`. A failed deletion does not fail
 * the backup: it is returned as `undeleted`.
 * @throws CkeError BackupFailed
 */
export async function copyToS3(copy: Copy): Promise<Copied> {
  const key = `${homeOf(copy)}${basename(copy.path)}`;
  const client = clientOf(copy, 'WHEN_REQUIRED');
  try {
    await uploadAsAccepted(client, copy, key);
    return { place: placeOf(copy.target, key), ...(await dropOld(client, copy)) };
  } catch (error) {
    throw error instanceof CkeError ? error : refused(copy, error);
  } finally {
    client.destroy();
  }
}

interface Wanted extends Access {
  /** `s3://bucket/key`. */
  place: string;
}

/** Size in bytes of an object. @throws CkeError BackupFailed */
export async function sizeInS3(wanted: Wanted): Promise<number> {
  const { ContentLength: bytes = 0 } = await ask(wanted, (client) =>
    client.send(new HeadObjectCommand(objectAt(wanted.place))),
  );
  return bytes;
}

/** Downloads an object to a new file with mode 0600. When this throws, the file may be incomplete. @throws CkeError BackupFailed */
export async function copyFromS3({ path, ...wanted }: Wanted & { path: string }): Promise<void> {
  await ask(wanted, async (client) => {
    const { Body } = await client.send(new GetObjectCommand(objectAt(wanted.place)));
    if (!(Body instanceof Readable)) throw new TypeError('an object is read as a stream');
    await pipeline(Body, createWriteStream(path, { mode: 0o600 }));
  });
}

async function ask<T>(wanted: Wanted, question: (client: S3Client) => Promise<T>): Promise<T> {
  const client = clientOf(wanted, 'WHEN_REQUIRED');
  try {
    return await question(client);
  } catch (error) {
    const isAbsent = error instanceof S3ServiceException && error.$metadata.httpStatusCode === 404;
    throw new CkeError({
      code: 'BackupFailed',
      message: `the snapshot ${wanted.place} can't be read from the bucket at ${wanted.target.endpoint}`,
      got: isAbsent ? 'no such bucket or object' : reasonOf(error),
      fix: 'cke-client etcd backups lists the snapshots; check etcd_backup.s3, and that its credentials may read the bucket',
      remedy: isAbsent ? 'never' : 'retry',
    });
  } finally {
    client.destroy();
  }
}

function objectAt(place: string): { Bucket: string; Key: string } {
  const [, Bucket = '', Key = ''] = /^s3:\/\/([^/]+)\/(.+)$/u.exec(place) ?? [];
  return { Bucket, Key };
}

/** The SDK adds checksum headers to every upload with `WHEN_SUPPORTED`, but with `WHEN_REQUIRED` only if the API demands them. */
type Checksums = 'WHEN_REQUIRED' | 'WHEN_SUPPORTED';

function clientOf({ target: { endpoint, region }, credentials }: Access, checksums: Checksums): S3Client {
  const requestChecksumCalculation = checksums;
  const responseChecksumValidation = checksums;
  const options = { requestChecksumCalculation, responseChecksumValidation, forcePathStyle: true, maxAttempts: 3 };
  return new S3Client({ endpoint, region, credentials, ...options });
}

/** Backblaze B2 refuses uploads with checksum headers; buckets with Object Lock refuse uploads without them. */
async function uploadAsAccepted(client: S3Client, copy: Copy, key: string): Promise<void> {
  try {
    await upload(client, copy, key);
  } catch (error) {
    if (!(error instanceof S3ServiceException && /content-md5|checksum/iu.test(error.message))) throw error;
    const withChecksums = clientOf(copy, 'WHEN_SUPPORTED');
    await upload(withChecksums, copy, key).finally(() => withChecksums.destroy());
  }
}

/** The service verifies each part by the SHA-256 in its signature; the object's size shows that no part is missing. */
async function upload(client: S3Client, { target, path, bytes, cluster }: Copy, key: string): Promise<void> {
  const { bucket: Bucket } = target;
  const params = { Bucket, Key: key, Body: createReadStream(path), ContentLength: bytes };
  await new Upload({ client, params, partSize: partBytes, queueSize: 2, leavePartsOnError: false }).done();
  const { ContentLength: arrived } = await client.send(new HeadObjectCommand({ Bucket, Key: key }));
  if (arrived === bytes) return;
  throw new CkeError({
    code: 'BackupFailed',
    message: `the etcd snapshot of ${cluster} is incomplete at ${placeOf(target, key)}`,
    got: `${arrived ?? 0} bytes`,
    want: `${bytes} bytes`,
    remedy: 'retry',
  });
}

/** Deletes one object per request: services that demand a Content-MD5 refuse the SDK's bulk deletion. */
async function dropOld(client: S3Client, copy: Copy): Promise<Pick<Copied, 'dropped' | 'undeleted'>> {
  const { target, keep } = copy;
  const dropped: string[] = [];
  try {
    for (const Key of (await copiesIn(client, copy)).slice(0, -keep)) {
      await client.send(new DeleteObjectCommand({ Bucket: target.bucket, Key }));
      dropped.push(placeOf(target, Key));
    }
    return { dropped };
  } catch (error) {
    return { dropped, undeleted: reasonOf(error) };
  }
}

/** Keys of this cluster's snapshots, the oldest first: their names begin with the time. */
async function copiesIn(client: S3Client, copy: Copy): Promise<string[]> {
  const keys: string[] = [];
  const pages = paginateListObjectsV2({ client }, { Bucket: copy.target.bucket, Prefix: homeOf(copy) });
  for await (const { Contents: found = [] } of pages)
    keys.push(...found.flatMap(({ Key }) => (Key?.endsWith('.db') ? [Key] : [])));
  return keys.toSorted();
}

function homeOf({ target, cluster }: Copy): string {
  const { prefix } = target;
  return `${prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`}${cluster}/`;
}

function placeOf({ bucket }: S3Target, key: string): string {
  return `s3://${bucket}/${key}`;
}

function refused({ target, cluster }: Copy, error: unknown): CkeError {
  return new CkeError({
    code: 'BackupFailed',
    message: `the etcd snapshot of ${cluster} was not copied to the bucket ${target.bucket} at ${target.endpoint}`,
    got: reasonOf(error),
    fix: 'check etcd_backup.s3 in the declaration, and the credentials in Vault',
    remedy: 'retry',
  });
}

function reasonOf(error: unknown): string {
  // Responses to HEAD have no body, so the SDK knows no error name.
  if (error instanceof S3ServiceException && error.name === 'Unknown')
    return `HTTP status ${error.$metadata.httpStatusCode}`;
  return (error instanceof Error ? `${error.name}: ${error.message}` : 'unknown error').slice(0, 200);
}
