import { connect } from 'node:net';
import { classifyEtcdError } from './failure.ts';
import { EtcdCallError } from './gateway.ts';
import type { EtcdGateway, MemberList, MemberStatus } from './gateway.ts';

/** The result of probing one etcd member. */
export type Probe =
  | {
      state: 'answered';
      status: MemberStatus;
      /** The member's linearizable member list, or why the read failed: there is no leader or no quorum, or the member is a learner. */
      memberList: { state: 'read'; list: MemberList } | { state: 'failed'; because: string };
    }
  /** The machine refused the connection: nothing listens there. */
  | { state: 'refused'; because: string }
  /** The member did not answer, or its answer was implausible. */
  | { state: 'silent'; because: string };

/**
 * Timeout of a TCP connect, in milliseconds. If a member did not answer its last probe, the prober tries a TCP connect before it calls
 * etcd. If the machine is still down, the connect fails much sooner than the call would.
 */
const connectTimeoutMs = 500;

/** Probes members, and remembers which ones did not answer. Never throws. */
export interface Prober {
  /** Requests the member's status and a linearizable member list. Only a member that is in sync can return that list. */
  probe(gateway: EtcdGateway): Promise<Probe>;
}

export function createProber(canConnect: (endpoint: string) => Promise<boolean> = answersTcp): Prober {
  const silent = new Set<string>();
  return {
    async probe(gateway) {
      const { endpoint } = gateway;
      if (silent.has(endpoint) && !(await canConnect(endpoint)))
        return { state: 'silent', because: `${endpoint} does not answer in time` };
      const answer = await probeMember(gateway);
      if (answer.state === 'silent') silent.add(endpoint);
      else silent.delete(endpoint);
      return answer;
    },
  };
}

/** Whether the machine answers on this port. A refused connection counts as an answer. */
function answersTcp(endpoint: string): Promise<boolean> {
  const { hostname, port } = new URL(endpoint);
  return new Promise((resolve) => {
    const socket = connect({ host: hostname.replace(/^\[|\]$/gu, ''), port: Number(port) });
    const end = (answer: boolean) => {
      socket.destroy();
      resolve(answer);
    };
    // If this process was busy, a reply may have arrived but not been read yet. setImmediate lets that reply win over the timeout.
    socket.setTimeout(connectTimeoutMs, () => setImmediate(() => end(false)));
    socket.on('connect', () => end(true)).on('error', () => end(true));
  });
}

async function probeMember(gateway: EtcdGateway): Promise<Probe> {
  const first = await probeOnce(gateway);
  // A broken connection says nothing about the member, so the probe is repeated on a new connection.
  return first.state === 'broken' ? treatBrokenAsSilent(await probeOnce(gateway)) : first;
}

async function probeOnce(gateway: EtcdGateway): Promise<Probe | { state: 'broken'; because: string }> {
  const [status, list] = await Promise.allSettled([gateway.status(), gateway.members()]);
  if (status.status === 'rejected') return classifyProbeError(gateway.endpoint, status.reason);
  const memberList =
    list.status === 'fulfilled'
      ? ({ state: 'read', list: list.value } as const)
      : ({ state: 'failed', because: reasonOf(list.reason) } as const);
  return { state: 'answered', status: status.value, memberList };
}

function classifyProbeError(
  endpoint: string,
  error: unknown,
): { state: 'refused' | 'silent' | 'broken'; because: string } {
  const { connection } = error instanceof EtcdCallError ? error.failure : classifyEtcdError(error);
  if (connection === 'refused') return { state: 'refused', because: `nothing listens on ${endpoint}` };
  return { state: connection === 'broken' ? 'broken' : 'silent', because: reasonOf(error) };
}

function treatBrokenAsSilent(probe: Probe | { state: 'broken'; because: string }): Probe {
  return probe.state === 'broken' ? { state: 'silent', because: probe.because } : probe;
}

function reasonOf(error: unknown): string {
  if (!(error instanceof EtcdCallError)) return String(error);
  return error.failure.connection === 'timed-out' ? `${error.endpoint} does not answer in time` : error.message;
}
