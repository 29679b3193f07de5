import { Agent, request } from 'node:https';
import type { IncomingHttpHeaders } from 'node:http';
import type { Identity } from '../../support/api-client.ts';
import { fromJson } from '../../support/json.ts';

export interface ConformanceRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Includes the query string. */
  readonly path: string;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** A bearer token to use instead of the administrator's certificate. An empty string makes the request anonymous. */
  readonly token?: string;
  /** Ends a streaming response, such as a watch, as soon as this returns true for the text received so far. */
  readonly stopWhen?: (text: string) => boolean;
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

  constructor(req: ConformanceRequest, { status, text }: Answer) {
    super(`${req.method ?? 'GET'} ${req.path} is answered with ${status}: ${statusMessageOf(text)}`);
    this.status = status;
  }
}

/** A client for one API server. It authenticates as the cluster's administrator and keeps its connections alive. */
export interface Api {
  /** Returns the response, whatever its status. */
  request(req: ConformanceRequest): Promise<Answer>;
  /** Returns the parsed JSON of the response. @throws Refused */
  json<T>(req: ConformanceRequest): Promise<T>;
  close(): void;
}

export function openApi(address: string, { ca, cert, key }: Identity): Api {
  // The API server closes idle connections after 90 s, and a request sent at that moment would fail. So the client closes them first.
  const agentOptions = { keepAlive: true, timeout: 30_000 };
  const adminAgent = new Agent({ ca, cert, key, ...agentOptions, maxSockets: 32 });
  const agentWithoutCert = new Agent({ ca, ...agentOptions, maxSockets: 8 });
  const sendRequest = (req: ConformanceRequest) =>
    send(req.token === undefined ? adminAgent : agentWithoutCert, `https://${address}:6443`, req);
  return {
    request: sendRequest,
    json: async <T>(req: ConformanceRequest) => {
      const answer = await sendRequest(req);
      if (answer.status >= 300) throw new Refused(req, answer);
      return fromJson<T>(answer.text);
    },
    close: () => {
      adminAgent.destroy();
      agentWithoutCert.destroy();
    },
  };
}

function send(agent: Agent, server: string, req: ConformanceRequest): Promise<Answer> {
  const body = req.body === undefined ? undefined : JSON.stringify(req.body);
  const headers = {
    Accept: 'application/json',
    ...(body !== undefined && {
      'Content-Type': req.contentType ?? 'application/json',
      'Content-Length': String(Buffer.byteLength(body)),
    }),
    ...(req.token !== undefined && req.token !== '' && { Authorization: `Bearer ${req.token}` }),
    ...req.headers,
  };
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const outgoing = request(`${server}${req.path}`, { agent, method: req.method ?? 'GET', headers });
    outgoing.on('response', (incoming) => {
      const { statusCode: status = 0, headers: responseHeaders } = incoming;
      const text = () => Buffer.concat(chunks).toString();
      const done = () => resolve({ status, text: text(), headers: responseHeaders });
      incoming.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        if (req.stopWhen?.(text()) !== true) return;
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
