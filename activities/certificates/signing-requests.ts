import { z } from 'zod';
import {
  isBuiltInSigner,
  type ApprovedRequest,
  type SigningRequest,
} from '../../cluster/certificates/signing-request.ts';
import { readAnswer } from '../answer.ts';
import { mergePatch } from '../kubernetes/core.ts';
import { ignoreNotFound } from '../kubernetes/failure.ts';
import type { CsrContents } from './read-csr.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

export const requestsPath = '/apis/certificates.k8s.io/v1/certificatesigningrequests';

const condition = z.looseObject({ type: z.string() });

export const requestSchema = z.object({
  metadata: z.object({ name: z.string(), resourceVersion: z.string() }),
  spec: z.object({
    request: z.string(),
    signerName: z.string(),
    usages: z.array(z.string()).default([]),
    expirationSeconds: z.number().exactOptional(),
  }),
  status: z
    .object({ conditions: z.array(condition).default([]), certificate: z.string().optional() })
    .default({ conditions: [] }),
});

type RequestObject = z.infer<typeof requestSchema>;

/**
 * Whether a request still needs a certificate from us: it names one of our signers, is approved, and is not yet issued, denied or failed.
 */
export function awaitsCertificate({ spec, status }: RequestObject): boolean {
  const types = status.conditions.map(({ type }) => type);
  return (
    isBuiltInSigner(spec.signerName) &&
    !status.certificate &&
    types.includes('Approved') &&
    !types.includes('Denied') &&
    !types.includes('Failed')
  );
}

const tableAccept = 'application/json;as=Table;g=meta.k8s.io;v=v1';
const pageSize = '1000';

const tableSchema = z.object({
  metadata: z.object({ continue: z.string().optional() }).optional(),
  columnDefinitions: z.array(z.object({ name: z.string() })).default([]),
  rows: z.array(z.object({ cells: z.array(z.unknown()).default([]) })).default([]),
});

/**
 * Asks one API server for the approved requests that have no certificate yet.
 * No field selector matches these requests, and there may be thousands of unapproved ones, because kubelets keep creating requests as
 * long as none is approved. So this function reads the Table format that kubectl prints, which has one short row per request.
 */
export async function listApprovedRequestsAt({ send }: ApiServer): Promise<ApprovedRequest[]> {
  const found: ApprovedRequest[] = [];
  let continueToken: string | undefined;
  do {
    const query = { includeObject: 'None', limit: pageSize, ...(continueToken && { continue: continueToken }) };
    // A 404 means that the API server does not serve certificates.k8s.io, so there is nothing to sign.
    const answer = await send({ method: 'GET', path: requestsPath, query, accept: tableAccept }).catch(ignoreNotFound);
    const page = readAnswer(tableSchema, answer ?? {});
    const columns = page.columnDefinitions.map(({ name }) => name);
    for (const { cells } of page.rows) {
      const cell = (name: string) => String(cells[columns.indexOf(name)]);
      const signer = cell('SignerName');
      if (cell('Condition') === 'Approved' && isBuiltInSigner(signer)) found.push({ name: cell('Name'), signer });
    }
    continueToken = page.metadata?.continue;
  } while (continueToken);
  return found;
}

/** An approved request that awaits its certificate, with its contents parsed. */
export interface UnsignedRequest {
  name: string;
  /** The API server rejects our status update if the request has changed since this version. */
  resourceVersion: string;
  conditions: z.infer<typeof condition>[];
  /** The parsed contents of the request, or why they could not be parsed. */
  contents: ParsedRequest;
}

type ParsedRequest =
  | { state: 'readable'; csr: string; publicKey: CsrContents['publicKey']; request: SigningRequest }
  | { state: 'unreadable'; because: string };

/** Reads a request from one API server and parses it. Returns undefined if the request is gone or no longer awaits a certificate. */
export async function readUnsignedRequestAt({ send }: ApiServer, name: string): Promise<UnsignedRequest | undefined> {
  const answer = await send({ method: 'GET', path: `${requestsPath}/${encodeURIComponent(name)}` }).catch(
    ignoreNotFound,
  );
  if (answer === undefined) return undefined;
  const object = readAnswer(requestSchema, answer);
  if (!awaitsCertificate(object)) return undefined;
  const { resourceVersion } = object.metadata;
  return { name, resourceVersion, conditions: object.status.conditions, contents: await parseRequest(object) };
}

async function parseRequest({
  spec: { request, signerName, usages, expirationSeconds },
}: RequestObject): Promise<ParsedRequest> {
  // The X.509 library takes a quarter of a second to load, and cke-client loads this file without ever reading a request.
  const { readCsr } = await import('./read-csr.ts');
  const csr = Buffer.from(request, 'base64').toString('utf8');
  try {
    const { publicKey, ...contents } = readCsr(csr);
    const lifetime = expirationSeconds === undefined ? {} : { expirationSeconds };
    return { state: 'readable', csr, publicKey, request: { signer: signerName, usages, ...contents, ...lifetime } };
  } catch (error) {
    return { state: 'unreadable', because: error instanceof Error ? error.message : 'unknown error' };
  }
}

/** The answer to a request: a certificate, or the condition Failed. Both are final. */
export type SigningAnswer = { certificate: string } | { failed: string };

/**
 * Writes the answer to the request's status, through one API server. Throws if that server refuses, e.g. with a conflict because another
 * signer was faster.
 */
export async function answerRequestAt(
  { send }: ApiServer,
  { name, resourceVersion, conditions }: UnsignedRequest,
  answer: SigningAnswer,
): Promise<void> {
  const status =
    'certificate' in answer
      ? { certificate: Buffer.from(answer.certificate).toString('base64') }
      : { conditions: [...conditions, failedCondition(answer.failed)] };
  await send({
    method: 'PATCH',
    path: `${requestsPath}/${encodeURIComponent(name)}/status`,
    contentType: mergePatch,
    body: { metadata: { resourceVersion }, status },
  });
}

/** The condition `Failed`, with the same `reason` that Kubernetes' own signer uses. */
const failedCondition = (message: string) => ({
  type: 'Failed',
  status: 'True',
  reason: 'SignerValidationFailure',
  message,
  lastUpdateTime: new Date().toISOString().replace(/\.\d+/, ''),
});
