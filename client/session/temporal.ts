import { connect } from 'node:net';
import { status } from '@grpc/grpc-js';
import {
  Client,
  Connection,
  defaultGrpcRetryOptions,
  isGrpcServiceError,
  makeGrpcRetryInterceptor,
  ServiceError,
} from '@temporalio/client';
import { modulePath } from '../../activities/manager/module-path.ts';
import { openPayloadCodec } from '../../activities/manager/payloads/open.ts';
import { temporalTls } from '../../activities/manager/pem-files.ts';
import type { Settings } from '../../activities/manager/settings.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { CkeError } from '../../cluster/errors.ts';
import { taskQueue } from '../../workflows/contracts.ts';

const CONNECT_TIMEOUT_MS = 3000;
/** The default timeout of a call. It must exceed the 20 s for which Temporal holds a long poll. */
const CALL_TIMEOUT_MS = 25_000;

const failureConverterPath = modulePath('../../workflows/manager/failure-converter', import.meta.url);

/**
 * Connects to Temporal's frontend. Payloads are encrypted and decrypted with the namespace's keys, read from `vault`. Workflow histories
 * attribute this client's actions to `identity`.
 * @throws CkeError TemporalUnavailable with the underlying network error
 */
export async function connectTemporal(
  settings: Settings,
  vault: Pick<Vault, 'payloadKeys'>,
  identity?: string,
): Promise<Client> {
  const { address, namespace, tls } = settings.temporal;
  const probeError = await probe(address);
  if (probeError !== undefined) throw unreachable(address, probeError);
  const options = {
    address,
    connectTimeout: CONNECT_TIMEOUT_MS,
    interceptors: [retryWithDeadline],
    ...(tls && { tls: temporalTls(tls) }),
  };
  const connection = await Connection.connect(options).catch((error: unknown) => {
    if (isPermissionDenied(error)) throw error;
    throw unreachable(address, error instanceof Error ? error.message : 'no reason given');
  });
  // Reject queries to workflows that are no longer running.
  const workflow = { queryRejectCondition: 'NOT_OPEN' } as const;
  const dataConverter = { payloadCodecs: [openPayloadCodec({ settings, vault })], failureConverterPath };
  return new Client({ connection, namespace, workflow, dataConverter, ...(identity !== undefined && { identity }) });
}

const isPermissionDenied = (error: unknown): boolean =>
  error instanceof ServiceError && isGrpcServiceError(error.cause) && error.cause.code === status.PERMISSION_DENIED;

const retry = makeGrpcRetryInterceptor(defaultGrpcRetryOptions());

/** The SDK's own retries, plus a deadline. Without a deadline, the SDK waits forever for a server that does not answer. */
const retryWithDeadline: typeof retry = (options, next) =>
  retry({ ...options, deadline: options.deadline ?? Date.now() + CALL_TIMEOUT_MS }, next);

/**
 * Tries a TCP connection to `address`. Returns why the connection failed, or undefined if it succeeded. The probe is needed because the
 * SDK reports every connection failure as an exceeded deadline.
 */
export async function probe(address: string): Promise<string | undefined> {
  const separator = address.lastIndexOf(':');
  const host = address.slice(0, separator).replaceAll(/[[\]]/gu, '');
  return await new Promise((resolve) => {
    const socket = connect({ host, port: Number(address.slice(separator + 1)) });
    const done = (outcome: string | undefined) => {
      socket.destroy();
      resolve(outcome);
    };
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => done(`no answer within ${CONNECT_TIMEOUT_MS / 1000} s`));
    socket.once('connect', () => done(undefined));
    socket.once('error', (error: NodeJS.ErrnoException) => done(reasonFor(error)));
  });
}

function reasonFor(error: NodeJS.ErrnoException): string {
  const reasons: Record<string, string> = {
    ECONNREFUSED: 'connection refused: nothing listens there',
    ENOTFOUND: 'the name does not resolve',
    EAI_AGAIN: 'the name does not resolve (no DNS answer)',
    EHOSTUNREACH: 'no route to the host',
    ENETUNREACH: 'no route to the network',
  };
  return reasons[error.code ?? ''] ?? error.code ?? error.message;
}

function unreachable(address: string, got: string): CkeError {
  return new CkeError({
    code: 'TemporalUnavailable',
    message: `Temporal at ${address} cannot be reached`,
    got,
    fix: 'start Temporal (docker compose up --detach temporal), or correct temporal.address and temporal.tls in the settings; then repeat the command',
    remedy: 'retry',
  });
}

/** Identities of the Temporal workers that polled for workflow tasks recently. Crashed workers stay listed for up to five minutes. */
export async function workersOf(client: Client): Promise<string[]> {
  const { pollers } = await client.workflowService.describeTaskQueue({
    namespace: client.options.namespace,
    taskQueue: { name: taskQueue },
    taskQueueType: 1,
  });
  return (pollers ?? []).map(({ identity }) => identity ?? 'unnamed');
}

/** @throws CkeError TemporalUnavailable if no worker has polled recently. Without a worker, a new workflow would never begin. */
export async function requireWorker(client: Client): Promise<void> {
  if ((await workersOf(client)).length > 0) return;
  throw noWorker();
}

export function noWorker(): CkeError {
  return new CkeError({
    code: 'TemporalUnavailable',
    message: 'no Temporal worker is responding',
    got: `no worker responds on Temporal's task queue ${taskQueue}`,
    want: 'a running worker, on a machine that is not overloaded',
    fix: 'start the Temporal worker (docker compose up --detach worker); then cke-client status shows whether the request has started; if it has not, repeat the command',
    remedy: 'retry',
  });
}
