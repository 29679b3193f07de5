import { once } from 'node:events';
import { createServer as createPlain } from 'node:http';
import type { IncomingMessage, Server as PlainServer, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { Server, ServerOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { fromJson } from './json.ts';
import { lab } from './harness.ts';

/** The host's address on the lab's network. Nodes and pods can reach a server that listens on it. */
export const labHostAddress = (): string => lab.node('cp-1').address.replace(/\d+$/u, '1');

interface Reply {
  readonly status: number;
  readonly body: unknown;
}

/** Computes the reply to a request. `body` is the request's parsed JSON, or undefined if the request has no body. */
export type ReplyHandler = (request: IncomingMessage, body: unknown) => Reply;

export interface OutsideServer {
  readonly port: number;
  stop(): Promise<void>;
}

/** Starts an HTTP server outside the cluster. It uses TLS if `tls` is given. */
export async function startServerOnLabHost(handler: ReplyHandler, tls?: ServerOptions): Promise<OutsideServer> {
  const listener = (request: IncomingMessage, response: ServerResponse) => void reply(handler, request, response);
  const server: Server | PlainServer = tls === undefined ? createPlain(listener) : createServer(tls, listener);
  server.listen(0, labHostAddress());
  await once(server, 'listening');
  const address = server.address();
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    stop: async () => {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

async function reply(handler: ReplyHandler, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const sent = await text(request);
  const { status, body } = handler(request, sent === '' ? undefined : fromJson<unknown>(sent));
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
}
