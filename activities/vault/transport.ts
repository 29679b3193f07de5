import { Agent, request as httpsRequest } from 'node:https';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { readStreamWithLimit } from '../read-stream.ts';

/** The options that node-vault passes to its HTTP client, in the format of the request-promise library. */
export interface TransportRequest {
  method: string;
  uri: string;
  headers?: Record<string, string>;
  json?: unknown;
}

export interface TransportAnswer {
  statusCode: number;
  /** Parsed JSON; undefined when there is none. */
  body: unknown;
  request: { path: string };
}

/** How far a request got. In the phase `connecting` nothing was sent; in the phase `waiting` the server may have executed the request. */
export type RequestPhase = 'connecting' | 'waiting';

/** The error for a request without an answer. It contains neither the request nor the underlying error, since both contain the token. */
export class TransportFailure extends Error {
  readonly phase: RequestPhase;
  /** `ECONNREFUSED`, `UNABLE_TO_VERIFY_LEAF_SIGNATURE`, … or `deadline`. */
  readonly reason: string;

  constructor(phase: RequestPhase, reason: string) {
    super(`no answer from Vault while ${phase}: ${reason}`);
    this.name = 'TransportFailure';
    this.phase = phase;
    this.reason = reason;
  }
}

export interface TransportOptions {
  /** PEM texts: the only trusted CA (by default the system's CAs), and a client certificate with its key. */
  tls: { ca?: string; cert?: string; key?: string };
  /** Timeout of one whole request, in milliseconds. */
  timeoutMilliseconds: number;
  /** Timeout of the TCP and TLS handshakes of a new connection, in milliseconds. */
  connectTimeoutMilliseconds: number;
}

const maxAnswerBytes = 4 * 1024 * 1024;
const tooLong = () => new TransportFailure('waiting', 'answer too long');
const staleConnectionCodes = new Set(['ECONNRESET', 'EPIPE']);

/**
 * Creates an HTTPS client for node-vault. It does not follow redirects, and ignores proxies and environment variables. It always verifies
 * certificates, and aborts a request at its deadline. node-vault's built-in client is not used, because it sends the token to the target
 * of a redirect and has no timeout.
 */
export function createTransport({ tls: files, timeoutMilliseconds, connectTimeoutMilliseconds }: TransportOptions) {
  const tls = { rejectUnauthorized: true, minVersion: 'TLSv1.2', ...files } as const;
  const keepAliveAgent = new Agent({ ...tls, keepAlive: true, maxSockets: 16, timeout: 60_000 });
  const singleUseAgent = new Agent({ ...tls, keepAlive: false });
  return async (options: TransportRequest): Promise<TransportAnswer> => {
    try {
      return await exchange(options, { agent: keepAliveAgent, timeoutMilliseconds, connectTimeoutMilliseconds });
    } catch (error) {
      // The reused connection was reset, usually because the server had just closed it as idle. In rare cases Vault has executed the request
      // already. Sending it again is as safe as a retry of the activity.
      if (error instanceof StaleConnection)
        return await exchange(options, { agent: singleUseAgent, timeoutMilliseconds, connectTimeoutMilliseconds });
      throw error;
    }
  };
}

class StaleConnection extends TransportFailure {}

interface ExchangeOptions {
  agent: Agent;
  timeoutMilliseconds: number;
  connectTimeoutMilliseconds: number;
}

function exchange(
  options: TransportRequest,
  { agent, timeoutMilliseconds, connectTimeoutMilliseconds }: ExchangeOptions,
): Promise<TransportAnswer> {
  const url = new URL(options.uri);
  const payload =
    options.json === undefined || options.json === true ? undefined : Buffer.from(JSON.stringify(options.json));
  const headers = { ...options.headers, 'X-Vault-Request': 'true', ...bodyHeaders(payload) };
  return new Promise((resolve, reject) => {
    let phase: RequestPhase = 'connecting';
    let hasResponse = false;
    const timers: NodeJS.Timeout[] = [];
    const request = httpsRequest(url, { method: options.method, headers, agent });
    const clearTimers = () => timers.forEach((timer) => clearTimeout(timer));
    const fail = (reason: string) => {
      clearTimers();
      reject(hasResponse ? new TransportFailure(phase, reason) : failureOf(request, phase, reason));
      request.destroy();
    };
    timers.push(setTimeout(() => fail('deadline'), timeoutMilliseconds));
    onConnected(request, {
      connecting: () =>
        timers.push(setTimeout(() => phase === 'connecting' && fail('deadline'), connectTimeoutMilliseconds)),
      connected: () => (phase = 'waiting'),
    });
    request.on('error', (error) => fail(codeOf(error)));
    request.on('response', (response) => {
      hasResponse = true;
      readStreamWithLimit(response, { maxBytes: maxAnswerBytes, tooLong }).then(
        (bytes) => {
          clearTimers();
          resolve({ statusCode: statusOf(response), body: parse(bytes.toString()), request: { path: url.pathname } });
        },
        (error: unknown) => fail(codeOf(error)),
      );
    });
    request.end(payload);
  });
}

function bodyHeaders(payload: Buffer | undefined): Record<string, string> {
  return payload === undefined ? {} : { 'Content-Type': 'application/json', 'Content-Length': String(payload.length) };
}

function onConnected(request: ClientRequest, on: { connecting: () => void; connected: () => void }): void {
  request.on('socket', (socket) => {
    if (request.reusedSocket) return on.connected();
    on.connecting();
    socket.once('secureConnect', on.connected);
  });
}

function failureOf(request: ClientRequest, phase: RequestPhase, reason: string): TransportFailure {
  const stale = request.reusedSocket && staleConnectionCodes.has(reason);
  return stale ? new StaleConnection('connecting', reason) : new TransportFailure(phase, reason);
}

/** Vault answers 202 when it continues in the background, but node-vault treats 202 as an error. So 202 is reported as 200. */
function statusOf({ statusCode = 0 }: IncomingMessage): number {
  return statusCode === 202 ? 200 : statusCode;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function codeOf(error: unknown): string {
  if (error instanceof TransportFailure) return error.reason;
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'unknown';
}
