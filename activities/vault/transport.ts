import { Agent } from 'node:https';
import { isTimeout, sendRequest, type RequestPhase } from '../http.ts';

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

/**
 * Creates an HTTPS client for node-vault. It does not follow redirects, and ignores proxies and environment variables. It always verifies
 * certificates, and aborts a request at its deadline. node-vault's built-in client is not used, because it sends the token to the target
 * of a redirect and has no timeout.
 */
export function createTransport({ tls: files, timeoutMilliseconds, connectTimeoutMilliseconds }: TransportOptions) {
  const tls = { rejectUnauthorized: true, minVersion: 'TLSv1.2', ...files } as const;
  const keepAliveAgent = new Agent({ ...tls, keepAlive: true, maxSockets: 16, timeout: 60_000 });
  const singleUseAgent = new Agent({ ...tls, keepAlive: false });
  return async ({ method, uri, headers, json }: TransportRequest): Promise<TransportAnswer> => {
    const url = new URL(uri);
    const body = json === undefined || json === true ? undefined : JSON.stringify(json);
    let phase: RequestPhase = 'connecting';
    const { status, text } = await sendRequest(url, {
      method,
      headers: {
        ...headers,
        'X-Vault-Request': 'true',
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
      },
      body,
      agent: keepAliveAgent,
      // In rare cases Vault has executed the request before it reset the connection. Sending it again is as safe as a retry of the activity.
      resendAgent: singleUseAgent,
      onPhase: (entered) => (phase = entered),
      timeoutMilliseconds,
      connectTimeoutMilliseconds,
      maxBytes: maxAnswerBytes,
      tooLong,
    }).catch((error: unknown) => {
      throw new TransportFailure(phase, codeOf(error));
    });
    // Vault answers 202 when it continues in the background, but node-vault treats 202 as an error. So 202 is reported as 200.
    return { statusCode: status === 202 ? 200 : status, body: parse(text), request: { path: url.pathname } };
  };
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
  if (isTimeout(error)) return 'deadline';
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'unknown';
}
