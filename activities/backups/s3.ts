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

interface S3Upload extends Access {
  target: S3Target;
  cluster: string;
  /** The local snapshot file. */
  path: string;
  bytes: number;
  /** How many snapshots of this cluster the bucket keeps; at least one. */
  keep: number;
}

interface S3UploadResult {
  /** The `s3://` URL of the uploaded snapshot. */
  place: string;
  /** The `s3://` URLs of the older snapshots that were deleted. */
  dropped: string[];
  /** The reason why old snapshots beyond `keep` could not be deleted. */
  undeleted?: string;
}

/** Size of one part of a multipart upload. S3 accepts 10,000 parts, so a snapshot can be up to 160 GB. */
const partBytes = 16 * 1024 * 1024;

/**
 * Uploads a snapshot to the bucket, checks the uploaded size, and deletes all but the newest `keep` snapshots. A failed deletion does not
 * fail the backup; its reason is returned in `undeleted`.
 * @throws CkeError BackupFailed
 */
export async function copyToS3(input: S3Upload): Promise<S3UploadResult> {
  const key = `${keyPrefixOf(input)}${basename(input.path)}`;
  const client = clientOf(input, 'WHEN_REQUIRED');
  try {
    await uploadWithChecksumFallback(client, input, key);
    return { place: s3UrlOf(input.target, key), ...(await pruneBucketSnapshots(client, input)) };
  } catch (error) {
    throw error instanceof CkeError ? error : uploadFailedError(input, error);
  } finally {
    client.destroy();
  }
}

interface ObjectAccess extends Access {
  /** `s3://bucket/key`. */
  place: string;
}

/** Size in bytes of an object. @throws CkeError BackupFailed */
export async function sizeInS3(access: ObjectAccess): Promise<number> {
  const { ContentLength: bytes = 0 } = await readFromBucket(access, (client) =>
    client.send(new HeadObjectCommand(parseS3Url(access.place))),
  );
  return bytes;
}

/** Downloads an object to a new file with mode 0600. When this throws, the file may be incomplete. @throws CkeError BackupFailed */
export async function copyFromS3({ path, ...access }: ObjectAccess & { path: string }): Promise<void> {
  await readFromBucket(access, async (client) => {
    const { Body } = await client.send(new GetObjectCommand(parseS3Url(access.place)));
    if (!(Body instanceof Readable)) throw new TypeError('the body of the S3 response is not a stream');
    await pipeline(Body, createWriteStream(path, { mode: 0o600 }));
  });
}

async function readFromBucket<T>(access: ObjectAccess, read: (client: S3Client) => Promise<T>): Promise<T> {
  const client = clientOf(access, 'WHEN_REQUIRED');
  try {
    return await read(client);
  } catch (error) {
    const isAbsent = error instanceof S3ServiceException && error.$metadata.httpStatusCode === 404;
    throw new CkeError({
      code: 'BackupFailed',
      message: `the snapshot ${access.place} can't be read from the bucket at ${access.target.endpoint}`,
      got: isAbsent ? 'no such bucket or object' : reasonOf(error),
      fix: 'cke-client etcd backups lists the snapshots; check etcd_backup.s3, and that its credentials may read the bucket',
      remedy: isAbsent ? 'never' : 'retry',
    });
  } finally {
    client.destroy();
  }
}

function parseS3Url(url: string): { Bucket: string; Key: string } {
  const [, Bucket = '', Key = ''] = /^s3:\/\/([^/]+)\/(.+)$/u.exec(url) ?? [];
  return { Bucket, Key };
}

/**
 * With `WHEN_SUPPORTED`, the SDK adds checksum headers to every upload. With `WHEN_REQUIRED`, it adds them only if the API demands them.
 */
type Checksums = 'WHEN_REQUIRED' | 'WHEN_SUPPORTED';

function clientOf({ target: { endpoint, region }, credentials }: Access, checksums: Checksums): S3Client {
  const requestChecksumCalculation = checksums;
  const responseChecksumValidation = checksums;
  const options = { requestChecksumCalculation, responseChecksumValidation, forcePathStyle: true, maxAttempts: 3 };
  return new S3Client({ endpoint, region, credentials, ...options });
}

/**
 * Uploads without checksum headers first, and retries with the headers if the service demands them. Backblaze B2 refuses uploads that have
 * checksum headers, whereas buckets with Object Lock require the headers.
 */
async function uploadWithChecksumFallback(client: S3Client, input: S3Upload, key: string): Promise<void> {
  try {
    await upload(client, input, key);
  } catch (error) {
    if (!(error instanceof S3ServiceException && /content-md5|checksum/iu.test(error.message))) throw error;
    const withChecksums = clientOf(input, 'WHEN_SUPPORTED');
    await upload(withChecksums, input, key).finally(() => withChecksums.destroy());
  }
}

/** The service verifies each part against the SHA-256 in the request's signature. The final size check shows that no part is missing. */
async function upload(client: S3Client, { target, path, bytes, cluster }: S3Upload, key: string): Promise<void> {
  const { bucket: Bucket } = target;
  const params = { Bucket, Key: key, Body: createReadStream(path), ContentLength: bytes };
  await new Upload({ client, params, partSize: partBytes, queueSize: 2, leavePartsOnError: false }).done();
  const { ContentLength: arrived } = await client.send(new HeadObjectCommand({ Bucket, Key: key }));
  if (arrived === bytes) return;
  throw new CkeError({
    code: 'BackupFailed',
    message: `the etcd snapshot of ${cluster} is incomplete at ${s3UrlOf(target, key)}`,
    got: `${arrived ?? 0} bytes`,
    want: `${bytes} bytes`,
    remedy: 'retry',
  });
}

/** Deletes one object per request, because services that require a Content-MD5 header refuse the SDK's bulk deletion. */
async function pruneBucketSnapshots(
  client: S3Client,
  input: S3Upload,
): Promise<Pick<S3UploadResult, 'dropped' | 'undeleted'>> {
  const { target, keep } = input;
  const dropped: string[] = [];
  try {
    for (const Key of (await listSnapshotKeys(client, input)).slice(0, -keep)) {
      await client.send(new DeleteObjectCommand({ Bucket: target.bucket, Key }));
      dropped.push(s3UrlOf(target, Key));
    }
    return { dropped };
  } catch (error) {
    return { dropped, undeleted: reasonOf(error) };
  }
}

/** Returns the keys of this cluster's snapshots, oldest first. Sorting by name suffices, because each name begins with a timestamp. */
async function listSnapshotKeys(client: S3Client, input: S3Upload): Promise<string[]> {
  const keys: string[] = [];
  const pages = paginateListObjectsV2({ client }, { Bucket: input.target.bucket, Prefix: keyPrefixOf(input) });
  for await (const { Contents: found = [] } of pages)
    keys.push(...found.flatMap(({ Key }) => (Key?.endsWith('.db') ? [Key] : [])));
  return keys.toSorted();
}

function keyPrefixOf({ target, cluster }: S3Upload): string {
  const { prefix } = target;
  return `${prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`}${cluster}/`;
}

function s3UrlOf({ bucket }: S3Target, key: string): string {
  return `s3://${bucket}/${key}`;
}

function uploadFailedError({ target, cluster }: S3Upload, error: unknown): CkeError {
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
