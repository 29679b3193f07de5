import { request as httpRequest, type Agent, type IncomingMessage, type RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { readStreamWithLimit, type SizeLimit } from './read-stream.ts';

// The program's HTTP client. `openResponse` and `sendRequest` connect directly to the host in the URL: they use no proxy and follow no
// redirect, so credentials reach only that host. `download` is for servers outside the cluster, and may do both.

/** How far a request got. In the phase `connecting` nothing was sent; in the phase `waiting` the server may have executed the request. */
export type RequestPhase = 'connecting' | 'waiting';

/** A timeout for the whole request, including the response's body. Or a signal that ends the request, for a body that may never end. */
type Deadline = { timeoutMilliseconds: number } | { signal: AbortSignal; headersTimeoutMilliseconds?: number };

/** How a request reaches its server. By default it opens a connection of its own, and closes it afterwards. */
export interface Route extends Pick<RequestOptions, 'createConnection' | 'lookup'> {
  /** PEM texts: the only trusted CA (by default the system's CAs), and a client certificate with its key. */
  tls?: { ca?: string; certificate?: string; privateKey?: string };
  agent?: Agent;
  /**
   * The agent that sends the request again if the server closes an idle connection just as `agent` reuses it. Set this only if the request
   * may be executed twice.
   */
  resendAgent?: Agent;
  /** Timeout of the TCP and TLS handshakes of a new HTTPS connection. */
  connectTimeoutMilliseconds?: number;
  /** Called whenever an HTTPS request enters a phase. */
  onPhase?: (phase: RequestPhase) => void;
}

interface Message {
  /** By default GET. */
  method?: string;
  headers?: Record<string, string>;
  body?: string | undefined;
}

export type HttpRequest = Message & Route & Deadline;

/**
 * Sends a request and reads the whole response, whatever its status.
 * @throws the error that `tooLong` returns, or one of the errors of `openResponse`
 */
export async function sendRequest(
  url: URL | string,
  request: HttpRequest & SizeLimit,
): Promise<{ status: number; text: string }> {
  const response = await openResponse(url, request);
  return { status: response.statusCode ?? 0, text: (await readStreamWithLimit(response, request)).toString() };
}

/**
 * Sends a request, and returns the response as soon as its headers arrive. The caller must read, resume or destroy the response.
 * @throws an error for which `isTimeout` is true, or Node.js's error with a `code` such as ECONNREFUSED. Later, the response emits them.
 */
export async function openResponse(url: URL | string, request: HttpRequest): Promise<IncomingMessage> {
  const signal = 'signal' in request ? request.signal : AbortSignal.timeout(request.timeoutMilliseconds);
  return attempt(new URL(url), { ...request, signal });
}

/** Whether a request ended because its deadline passed or its signal was aborted. */
export const isTimeout = (error: unknown): boolean =>
  error instanceof Error && (error.name === 'TimeoutError' || error.name === 'AbortError');

function attempt(url: URL, request: Extract<HttpRequest, { signal: AbortSignal }>): Promise<IncomingMessage> {
  const { resendAgent, onPhase } = request;
  return new Promise((resolve, reject) => {
    let response: IncomingMessage | undefined;
    const outgoing = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, optionsOf(request));
    const limitTimeUntil = (emitter: NodeJS.EventEmitter, event: string, milliseconds: number | undefined) => {
      if (milliseconds === undefined) return;
      const timer = setTimeout(() => outgoing.destroy(timeoutError()), milliseconds);
      emitter.once(event, () => clearTimeout(timer));
      outgoing.once('close', () => clearTimeout(timer));
    };
    onPhase?.('connecting');
    limitTimeUntil(outgoing, 'response', request.headersTimeoutMilliseconds);
    outgoing.on('socket', (socket) => {
      if (outgoing.reusedSocket) return onPhase?.('waiting');
      limitTimeUntil(socket, 'secureConnect', request.connectTimeoutMilliseconds);
      if (onPhase !== undefined) socket.once('secureConnect', () => onPhase('waiting'));
    });
    outgoing.on('response', (incoming) => resolve((response = incoming)));
    outgoing.on('error', (error: NodeJS.ErrnoException) => {
      const isStale = outgoing.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
      if (response !== undefined) response.destroy(error);
      else if (isStale && resendAgent !== undefined) resolve(attempt(url, { ...request, agent: resendAgent }));
      else reject(error);
    });
    outgoing.end(request.body);
  });
}

const timeoutError = () => Object.assign(new Error('no answer in time'), { name: 'TimeoutError' });

function optionsOf(request: Message & Route & { signal: AbortSignal }) {
  const { method, headers, body, tls, agent, createConnection, lookup, signal } = request;
  return {
    method,
    // Without a Content-Length the body of a DELETE would be parsed as the next request.
    headers: { ...headers, ...(body !== undefined && { 'Content-Length': Buffer.byteLength(body) }) },
    // Never Node.js's global agent, which uses a proxy if NODE_USE_ENV_PROXY is set.
    ...(createConnection === undefined ? { agent: agent ?? false } : { createConnection }),
    ...(tls && { ca: tls.ca, cert: tls.certificate, key: tls.privateKey }),
    ...(lookup && { lookup }),
    signal,
  };
}

interface Download extends Message, SizeLimit {
  /** Timeout of the whole request, including redirects and the response's body. */
  timeoutMilliseconds: number;
  /** `manual` returns a redirect as the response. By default redirects are followed. */
  redirect?: 'follow' | 'manual';
}

/** A response of `download`. The body is read only if the status is 2xx, and is empty otherwise. */
export type Downloaded = Pick<Response, 'ok' | 'status' | 'headers'> & { body: Buffer };

/**
 * Sends a request to a server outside the cluster, with Node.js's `fetch`. So the request uses HTTPS_PROXY, HTTP_PROXY and NO_PROXY if
 * NODE_USE_ENV_PROXY is set, and trusts the CAs in NODE_EXTRA_CA_CERTS. The size limit applies to the decompressed body.
 * @throws the error that `tooLong` returns, an error for which `isTimeout` is true, or the connection's error
 */
export async function download(url: string, request: Download): Promise<Downloaded> {
  const { method = 'GET', headers = {}, body = null, redirect = 'follow', timeoutMilliseconds } = request;
  try {
    const signal = AbortSignal.timeout(timeoutMilliseconds);
    const response = await fetch(url, { method, headers, body, redirect, signal });
    const { ok, status } = response;
    const bytes = await readStreamWithLimit(ok ? (response.body ?? []) : [], request);
    return { ok, status, headers: response.headers, body: bytes };
  } catch (error) {
    // `fetch` says only "fetch failed", and puts the reason into `cause`.
    throw error instanceof TypeError && error.cause instanceof Error ? error.cause : error;
  }
}
