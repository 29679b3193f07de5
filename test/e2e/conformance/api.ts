import { Agent, request } from 'node:https';
import type { IncomingHttpHeaders } from 'node:http';
import type { Identity } from '../api-client.ts';
import { fromJson } from '../json.ts';

export interface CheckRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Includes the query string. */
  readonly path: string;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** A bearer token to use instead of the administrator's certificate. An empty string makes the request anonymous. */
  readonly token?: string;
  /** Ends a streaming response, such as a watch, as soon as this returns true for the text received so far. */
  readonly enough?: (text: string) => boolean;
}

export interface Answer {
  readonly status: number;
  readonly text: string;
  readonly headers: IncomingHttpHeaders;
}

/** An error response, with the API server's message. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly status: number;

  constructor(asked: CheckRequest, { status, text }: Answer) {
    super(`${asked.method ?? 'GET'} ${asked.path} is answered with ${status}: ${statusMessageOf(text)}`);
    this.status = status;
  }
}

/** A client for one API server. It authenticates as the cluster's administrator and keeps its connections alive. */
export interface Api {
  /** Returns the response, whatever its status. */
  ask(asked: CheckRequest): Promise<Answer>;
  /** Returns the parsed JSON of the response. @throws Refused */
  json<T>(asked: CheckRequest): Promise<T>;
  close(): void;
}

export function openApi(address: string, { ca, cert, key }: Identity): Api {
  // Close idle connections before the API server does (after 90 s): a request sent just as it closes one would fail.
  const kept = { keepAlive: true, timeout: 30_000 };
  const known = new Agent({ ca, cert, key, ...kept, maxSockets: 32 });
  const nobody = new Agent({ ca, ...kept, maxSockets: 8 });
  const ask = (asked: CheckRequest) =>
    send(asked.token === undefined ? known : nobody, `https://${address}:6443`, asked);
  return {
    ask,
    json: async <T>(asked: CheckRequest) => {
      const answer = await ask(asked);
      if (answer.status >= 300) throw new Refused(asked, answer);
      return fromJson<T>(answer.text);
    },
    close: () => {
      known.destroy();
      nobody.destroy();
    },
  };
}

function send(agent: Agent, server: string, asked: CheckRequest): Promise<Answer> {
  const body = asked.body === undefined ? undefined : JSON.stringify(asked.body);
  const headers = {
    Accept: 'application/json',
    ...(body !== undefined && {
      'Content-Type': asked.contentType ?? 'application/json',
      'Content-Length': String(Buffer.byteLength(body)),
    }),
    ...(asked.token !== undefined && asked.token !== '' && { Authorization: `Bearer ${asked.token}` }),
    ...asked.headers,
  };
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const outgoing = request(`${server}${asked.path}`, { agent, method: asked.method ?? 'GET', headers });
    outgoing.on('response', (incoming) => {
      const { statusCode: status = 0, headers: told } = incoming;
      const text = () => Buffer.concat(chunks).toString();
      const done = () => resolve({ status, text: text(), headers: told });
      incoming.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        if (asked.enough?.(text()) !== true) return;
        done();
        outgoing.destroy();
      });
      incoming.on('end', done);
      incoming.on('error', reject);
    });
    outgoing.on('error', reject);
    outgoing.end(body);
  });
}

function statusMessageOf(text: string): string {
  try {
    return fromJson<{ message?: string }>(text).message ?? text;
  } catch {
    return text;
  }
}
