import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request, type AgentOptions, type RequestOptions } from 'node:https';

/**
 * kube-apiserver closes a connection after 90 s without a request. Our idle connections close before that, but last until the next
 * periodic reconcile, which comes after 60 s unless the declaration says otherwise.
 */
const idleMilliseconds = 85_000;

/** Keeps connections to API servers. */
export const keepConnections = (options: AgentOptions): Agent =>
  new Agent({ keepAlive: true, keepAliveMsecs: 10_000, timeout: idleMilliseconds, ...options });

/**
 * Sends a request to an API server, and returns the answer as soon as it begins. The request must be idempotent: when the server closes a
 * kept connection at the same moment, the request is sent again.
 */
export function answerTo(url: URL | string, options: RequestOptions, content?: Buffer): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    let answer: IncomingMessage | undefined;
    const outgoing = request(url, options, (response) => {
      answer = response;
      resolve(response);
    });
    outgoing.on('error', (error) => {
      if (answer !== undefined) answer.destroy(error);
      else if (wasClosed(outgoing, error)) resolve(answerTo(url, options, content));
      else reject(error);
    });
    outgoing.end(content);
  });
}

const wasClosed = ({ reusedSocket }: ClientRequest, { code }: NodeJS.ErrnoException): boolean =>
  reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE');
