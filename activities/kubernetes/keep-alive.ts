import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request, type AgentOptions, type RequestOptions } from 'node:https';

/**
 * kube-apiserver closes a connection after 90 s without a request, so we close idle connections slightly earlier. A connection still
 * stays open from one periodic reconcile to the next (60 s by default).
 */
const idleMilliseconds = 85_000;

/** Creates an HTTPS agent that keeps its connections to API servers open for reuse. */
export const createKeepAliveAgent = (options: AgentOptions): Agent =>
  new Agent({ keepAlive: true, keepAliveMsecs: 10_000, timeout: idleMilliseconds, ...options });

/**
 * Sends a request to an API server, and returns the response as soon as its headers arrive. The request must be idempotent, because it is
 * sent again if the server closes an idle connection just as we reuse it.
 */
export function sendIdempotentRequest(
  url: URL | string,
  options: RequestOptions,
  body?: Buffer,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    let receivedResponse: IncomingMessage | undefined;
    const outgoing = request(url, options, (response) => {
      receivedResponse = response;
      resolve(response);
    });
    outgoing.on('error', (error) => {
      if (receivedResponse !== undefined) receivedResponse.destroy(error);
      else if (isStaleSocketError(outgoing, error)) resolve(sendIdempotentRequest(url, options, body));
      else reject(error);
    });
    outgoing.end(body);
  });
}

const isStaleSocketError = ({ reusedSocket }: ClientRequest, { code }: NodeJS.ErrnoException): boolean =>
  reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE');
