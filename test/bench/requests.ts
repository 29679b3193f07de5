import { subscribe, unsubscribe } from 'node:diagnostics_channel';

/** The number of requests that this process sent during a measurement. */
export interface RequestCounts {
  /** HTTP/1 requests through `node:http` or `node:https`. */
  http: number;
  /** HTTP/2 streams, that is, gRPC calls. */
  grpc: number;
  /** Requests through `fetch`. */
  fetch: number;
}

const channels: [keyof RequestCounts, string][] = [
  ['http', 'http.client.request.start'],
  ['grpc', 'http2.client.stream.created'],
  ['fetch', 'undici:request:create'],
];

/** Counts requests through the diagnostics channels of Node.js, so the measured code needs no instrumentation. */
export async function countRequests(work: () => Promise<void>): Promise<RequestCounts> {
  const counted: RequestCounts = { http: 0, grpc: 0, fetch: 0 };
  const listeners = channels.map(([kind, channel]) => ({ channel, listen: () => void (counted[kind] += 1) }));
  for (const { channel, listen } of listeners) subscribe(channel, listen);
  try {
    await work();
  } finally {
    for (const { channel, listen } of listeners) unsubscribe(channel, listen);
  }
  return counted;
}
