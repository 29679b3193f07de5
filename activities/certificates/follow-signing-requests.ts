import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { Alarms } from '../reconcile/alarms.ts';
import { readAnswer } from '../answer.ts';
import type { ClientCredentials } from '../access/own-credentials.ts';
import { openResponse } from '../http.ts';
import { readJsonLines } from '../nodes/docker/json-lines.ts';
import type { ApiServers } from '../kubernetes/servers.ts';
import { awaitsCertificate, requestSchema, requestsPath } from './signing-requests.ts';

export interface FollowSigningRequestsOptions {
  /** Called for each connection, since CAs and control planes change. */
  servers: () => Promise<ApiServers>;
  alarms: Pick<Alarms, 'raise'>;
  signal: AbortSignal;
}

/** Time limit for an API server to accept the connection and begin its response. */
const openMilliseconds = 5_000;

/** API servers send a bookmark event every minute, so a watch that is silent for over two minutes is treated as broken. */
const idleMilliseconds = 130_000;

const firstPauseMilliseconds = 1_000;
const maxPauseMilliseconds = 30_000;

/**
 * Raises an alarm, which triggers a reconcile, when an approved CertificateSigningRequest has no certificate yet. Watches one API server,
 * and switches to another when the watch breaks. Each new watch first lists all existing requests, so no request is missed. Runs until
 * `signal` is aborted.
 */
export async function followSigningRequests({ servers, alarms, signal }: FollowSigningRequestsOptions): Promise<void> {
  const onEvent = (line: unknown) => {
    const object = requestIn(line);
    if (object === undefined || !awaitsCertificate(object)) return;
    const because = `CertificateSigningRequest ${object.metadata.name} awaits its certificate`;
    alarms.raise({ key: because, because });
  };
  let pause = firstPauseMilliseconds;
  for (let attempt = 0; !signal.aborted; attempt += 1) {
    try {
      const { addresses, credentials } = await servers();
      const address = addresses[attempt % addresses.length];
      if (address !== undefined) {
        const stream = await openWatch({ address, credentials, signal });
        pause = firstPauseMilliseconds;
        await readJsonLines(stream, { idleTimeoutMilliseconds: idleMilliseconds, onLine: onEvent });
      }
    } catch {
      // No API server exists yet, or this one is down. The next observation finds any requests that are approved during the outage.
      pause = Math.min(maxPauseMilliseconds, pause * 2);
    }
    await sleep(pause, undefined, { signal }).catch(() => undefined);
  }
}

const eventSchema = z.object({ object: requestSchema });

/** Undefined for a bookmark or an unreadable request. Neither must end the watch of the other requests. */
function requestIn(event: unknown): z.infer<typeof requestSchema> | undefined {
  try {
    return readAnswer(eventSchema, event).object;
  } catch {
    return undefined;
  }
}

interface WatchTarget {
  address: string;
  credentials: ClientCredentials;
  signal: AbortSignal;
}

async function openWatch({ address, credentials, signal }: WatchTarget): Promise<IncomingMessage> {
  const response = await openResponse(
    `https://${endpoint(address, ports.apiServer)}${requestsPath}?watch=true&allowWatchBookmarks=true`,
    { tls: credentials, headers: { 'User-Agent': 'cke' }, signal, headersTimeoutMilliseconds: openMilliseconds },
  );
  if (response.statusCode === 200) return response;
  response.destroy();
  throw new Error(`the API server answers with ${response.statusCode}`);
}
