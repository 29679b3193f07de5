import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

/** Ways in which S3-compatible services differ. */
export interface BucketQuirks {
  /** How the service treats checksum headers. Backblaze B2 refuses them; a bucket with Object Lock requires them. */
  checksums?: 'refused' | 'required';
  /** Set these to `no` to deny the permission. */
  mayDelete?: 'no';
  mayRead?: 'no';
  /** Set to `refused` to simulate a full bucket. */
  uploads?: 'refused';
}

interface Refusal {
  status: number;
  code: string;
  message: string;
}

type Answer = Refusal | { status: number; body?: string | Buffer; length?: number };

/** Starts an in-memory S3 service with one bucket on loopback. It supports only single-part uploads and path-style URLs. */
export async function startBucketService(quirks: BucketQuirks = {}) {
  const objects = new Map<string, Buffer>();
  const server = createServer((request, response) => {
    void buffer(request).then((content) => {
      const answer = answerTo(request, content);
      const body = 'code' in answer ? errorText(answer) : (answer.body ?? '');
      const length = 'length' in answer ? answer.length : Buffer.byteLength(body);
      response.writeHead(answer.status, { 'content-type': 'application/xml', 'content-length': length }).end(body);
    });
  });
  const answerTo = (request: IncomingMessage, content: Buffer): Answer => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    const key = decodeURIComponent(pathname.split('/').slice(2).join('/'));
    if (request.method === 'PUT') {
      const refused = uploadRefusalOf(request, content);
      if (refused === undefined) objects.set(key, content);
      return refused ?? { status: 200 };
    }
    const object = objects.get(key);
    if (request.method === 'GET' && searchParams.has('list-type'))
      return { status: 200, body: listText([...objects.keys()], searchParams) };
    if (request.method === 'GET' || request.method === 'HEAD') {
      if (quirks.mayRead === 'no') return accessDenied;
      if (object === undefined) return { status: 404, code: 'NoSuchKey', message: 'the key does not exist' };
      return request.method === 'GET' ? { status: 200, body: object } : { status: 200, length: object.length };
    }
    // A POST is a bulk deletion, which the SDK sends without Content-MD5. Older MinIO, ECS and OVH refuse such a request.
    if (request.method === 'POST') return refusal('MissingContentMD5', 'Missing required header: Content-MD5');
    if (quirks.mayDelete === 'no') return accessDenied;
    objects.delete(key);
    return { status: 204 };
  };
  const uploadRefusalOf = ({ headers }: IncomingMessage, content: Buffer): Refusal | undefined => {
    if (quirks.uploads === 'refused') return refusal('QuotaExceeded', 'the bucket is full');
    const checksumHeader = Object.keys(headers).find((name) => /^x-amz-(checksum|sdk-checksum|trailer)/u.test(name));
    if (quirks.checksums === 'refused' && checksumHeader)
      return refusal('InvalidArgument', `Unsupported header '${checksumHeader}'`);
    if (quirks.checksums === 'required' && !checksumHeader)
      return refusal('InvalidRequest', 'Content-MD5 OR x-amz-checksum- HTTP header is required');
    const signedHash = headers['x-amz-content-sha256'];
    const actualHash = createHash('sha256').update(content).digest('hex');
    return signedHash === actualHash
      ? undefined
      : refusal('XAmzContentSHA256Mismatch', 'the content is not what was signed');
  };
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { endpoint, objects, habits: quirks, stop: () => server.close() };
}

const accessDenied: Refusal = { status: 403, code: 'AccessDenied', message: 'Access Denied' };

function refusal(code: string, message: string): Refusal {
  return { status: 400, code, message };
}

function errorText({ code, message }: Refusal): string {
  return `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;
}

function listText(keys: string[], query: URLSearchParams): string {
  const found = keys.filter((key) => key.startsWith(query.get('prefix') ?? ''));
  const contents = found.map((key) => `<Contents><Key>${key}</Key></Contents>`).join('');
  return `<ListBucketResult><IsTruncated>false</IsTruncated>${contents}</ListBucketResult>`;
}
