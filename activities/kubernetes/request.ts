import type { Agent } from 'node:https';
import { parseJsonAnswer, UnreadableAnswer } from '../answer.ts';
import type { ClientCredentials } from '../access/own-credentials.ts';
import { sendRequest } from '../http.ts';
import { createKeepAliveAgent, idempotentRoute } from './keep-alive.ts';

export interface ApiRequest {
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  path: string;
  query?: Readonly<Record<string, string>>;
  accept?: string;
  contentType?: string;
  body?: unknown;
}

/**
 * Returns the JSON of a successful answer. Throws ApiRefusal for an error status, UnreadableAnswer if the answer is not JSON, and another
 * error if no answer arrives.
 */
export type SendRequest = (request: ApiRequest) => Promise<unknown>;

/** Thrown when an API server responds with an error status. */
export class ApiRefusal extends Error {
  /** HTTP status. */
  readonly code: number;
  /** The response body, usually a `Status` object as JSON. */
  readonly body: string;

  constructor(code: number, body: string) {
    super(`the API server answers with ${code}`);
    this.code = code;
    this.body = body;
  }
}

/** Timeout of one request, after which the caller tries another API server. Simple requests take a few milliseconds. */
const deadlineMilliseconds = 5_000;

/** Size limit of a response. It is large enough for any list response in a cluster of a thousand nodes. */
const maxResponseBytes = 256 * 1024 * 1024;
const tooLong = () => new UnreadableAnswer(`it exceeds ${maxResponseBytes} bytes`);

/** Creates a client for one API server. The client reuses connections, sets a deadline for each request, and follows no redirects. */
export function createRequestSender(baseUrl: string, { ca, certificate, privateKey }: ClientCredentials): SendRequest {
  const agent = createKeepAliveAgent({ ca, cert: certificate, key: privateKey, minVersion: 'TLSv1.2', maxSockets: 16 });
  return async (request) => {
    const { status, text } = await exchange(agent, baseUrl, request);
    if (status >= 300) throw new ApiRefusal(status, text);
    return parseJsonAnswer(text);
  };
}

function exchange(
  agent: Agent,
  baseUrl: string,
  { method, path, query = {}, accept = 'application/json', contentType = 'application/json', body }: ApiRequest,
): Promise<{ status: number; text: string }> {
  const url = new URL(path, baseUrl);
  url.search = new URLSearchParams(query).toString();
  return sendRequest(url, {
    ...idempotentRoute(agent),
    method,
    headers: { 'User-Agent': 'cke', Accept: accept, ...(body !== undefined && { 'Content-Type': contentType }) },
    body: body === undefined ? undefined : JSON.stringify(body),
    timeoutMilliseconds: deadlineMilliseconds,
    maxBytes: maxResponseBytes,
    tooLong,
  });
}
