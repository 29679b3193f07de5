import type { Agent } from 'node:https';
import { endpoint, ports, readyPath } from '../../cluster/components/endpoint.ts';
import type { Health } from '../../cluster/observation.ts';
import type { ClientCredentials } from '../access/own-credentials.ts';
import { isTimeout, openResponse } from '../http.ts';
import { awaitWithTimeout, DeadlineExceeded } from '../nodes/deadlines.ts';
import { idempotentRoute } from './keep-alive.ts';

/** Timeout of the probe. A healthy API server needs a few milliseconds, and a longer timeout would delay every observation. */
const deadlineMilliseconds = 1_500;

/** Timeout for an API server that has proved to be slow. */
const slowDeadlineMilliseconds = 10_000;

/** How long an API server counts as slow after it has answered late, unless it fails to answer at all. */
const slowForMilliseconds = 10 * 60_000;

/** For each client, by address: until when an API server counts as slow, on the clock of `performance.now`. */
const slowServers = new WeakMap<Agent, Map<string, number>>();

interface ProbeInput {
  address: string;
  credentials: ClientCredentials;
  agent: Agent;
}

/**
 * Probes the readiness of an API server. Never throws.
 * The URL path is the one that the rivers proxy checks, but the probe sends a client certificate because anonymous requests may be
 * disabled. That path excludes the `kms-providers` check. An API server that is not ready may still be waiting for its KMS plugin, so the
 * probe then requests that check separately.
 */
export async function probeApiServer(probe: ProbeInput): Promise<Health> {
  const answer = await probePath(probe, readyPath);
  if (answer.state === 'unanswered') return answer.health;
  const shouldProbeKmsPlugin = answer.status !== 200 && answer.body.includes('kms-providers excluded');
  const kmsProblem = shouldProbeKmsPlugin
    ? whyKmsPluginNotReady(await probePath(probe, '/readyz/kms-providers'))
    : undefined;
  if (kmsProblem === undefined) return healthOfAnswer(answer.status, answer.body);
  return { state: 'unhealthy', because: `it waits for its KMS plugin: ${kmsProblem}` };
}

type ProbeResult = { state: 'answered'; status: number; body: string } | { state: 'unanswered'; health: Health };

/**
 * A request that misses the deadline continues in the background. If its answer arrives after all, the server is slow and not dead, and
 * later probes wait for it.
 */
async function probePath(probe: ProbeInput, path: string): Promise<ProbeResult> {
  const { address, agent } = probe;
  const slowUntil = slowServers.get(agent) ?? new Map<string, number>();
  slowServers.set(agent, slowUntil);
  const began = performance.now();
  const result = requestPath(probe, path).then((answer) => {
    const now = performance.now();
    if (answer.state === 'unanswered') slowUntil.delete(address);
    else if (now - began > deadlineMilliseconds) slowUntil.set(address, now + slowForMilliseconds);
    return answer;
  });
  if (began < (slowUntil.get(address) ?? 0)) return result;
  return awaitWithTimeout(deadlineMilliseconds, result).catch((error: unknown): ProbeResult => {
    if (!(error instanceof DeadlineExceeded)) throw error;
    return { state: 'unanswered', health: timedOut };
  });
}

const timedOut: Health = { state: 'unknown', because: `port ${ports.apiServer}: no answer in time` };

async function requestPath({ address, credentials, agent }: ProbeInput, path: string): Promise<ProbeResult> {
  const request = { ...idempotentRoute(agent), tls: credentials, timeoutMilliseconds: slowDeadlineMilliseconds };
  try {
    const response = await openResponse(`https://${endpoint(address, ports.apiServer)}${path}`, request);
    let body = '';
    for await (const chunk of response.setEncoding('utf8')) if (body.length < 10_000) body += chunk as string;
    return { state: 'answered', status: response.statusCode ?? 0, body };
  } catch (error) {
    return { state: 'unanswered', health: healthOfError(error as Error) };
  }
}

/**
 * Returns why the KMS plugin is not ready, or undefined if it is ready. Uses Vault's own message (`* Vault is sealed`) if there is one. A
 * timeout is also blamed on Vault, because the plugin retries Vault for some time before it answers.
 */
function whyKmsPluginNotReady(answer: ProbeResult): string | undefined {
  if (answer.state === 'unanswered') return pluginTimedOut;
  if (answer.status !== 500) return undefined;
  const lines = answer.body.split('\n').map((line) => line.trim());
  const vaultMessages = lines.filter((line) => line.startsWith('* ')).map((line) => line.slice(2));
  if (vaultMessages.length > 0) return vaultMessages.join(', ').slice(0, 200);
  const first = (lines[0] ?? '').replace(/^internal server error: /, '');
  return /cancel|deadline/i.test(first) ? pluginTimedOut : first.slice(0, 200);
}

const pluginTimedOut = 'the plugin did not answer in time; it may be waiting for Vault';

function healthOfAnswer(status: number, body: string): Health {
  if (status === 200) return { state: 'healthy' };
  const failing = body
    .split('\n')
    .filter((line) => line.startsWith('[-]'))
    .map((line) => line.slice(3).split(' ')[0] ?? '');
  const detail = failing.length === 0 ? '' : `: ${failing.slice(0, 5).join(', ')}`;
  return { state: 'unhealthy', because: `/readyz answers ${status}${detail}` };
}

/** A refused connection proves that nothing listens; a timeout proves nothing. */
function healthOfError(error: Error & { code?: string }): Health {
  if (error.code === 'ECONNREFUSED')
    return { state: 'unhealthy', because: `nothing listens on port ${ports.apiServer} yet` };
  if (isTimeout(error)) return timedOut;
  return { state: 'unknown', because: `port ${ports.apiServer}: ${error.code ?? error.message}` };
}
