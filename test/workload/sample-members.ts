import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { openEtcdGateway, type MemberList } from '../../activities/etcd/gateway.ts';
import { clientUrl } from '../../activities/etcd/gateways.ts';
import type { MemberSample } from './members.ts';

export interface Machine {
  readonly address: string;
  /** When the machine's etcd started, according to the container engine. Undefined if etcd is not running or the machine has no power. */
  etcdRunsSince(): Promise<string | undefined>;
  /** Whether the test itself, rather than this program, took the machine out of service. */
  isExcused(): boolean;
}

const intervalMs = 1_000;
const timeoutMs = 2_000;

/** Samples the state of etcd once a second until stopped. Each sample queries the container engines first, then every running member. */
export function sampleMembers(machines: readonly Machine[], credentials: ClientCredentials) {
  const probes = machines.map((machine) => ({
    machine,
    gateway: openEtcdGateway({ endpoint: clientUrl(machine.address), credentials, timeoutMs }),
  }));
  const samples: MemberSample[] = [];
  const stopped = new AbortController();
  const takeSample = async () => {
    const at = performance.now();
    const excused = machines.filter((machine) => machine.isExcused()).map(({ address }) => address);
    const startTimes = await Promise.all(
      machines.map(async (one) => [one.address, await one.etcdRunsSince()] as const),
    );
    const running = probes.filter(({ machine }) =>
      startTimes.some(([address, startedAt]) => address === machine.address && startedAt),
    );
    const lists = await Promise.allSettled(running.map(({ gateway }) => gateway.members()));
    const list = lists.find((one) => one.status === 'fulfilled')?.value;
    const statuses = await Promise.allSettled(running.map(({ gateway }) => gateway.status()));
    samples.push({
      at,
      ...(list && { members: membersOf(list) }),
      runningSince: Object.fromEntries(
        startTimes.flatMap(([address, startedAt]) => (startedAt === undefined ? [] : [[address, startedAt]])),
      ),
      answering: running.flatMap(({ machine }, index) =>
        statuses[index]?.status === 'fulfilled' ? [machine.address] : [],
      ),
      excused,
    });
  };
  const sampling = (async () => {
    while (!stopped.signal.aborted) {
      const next = performance.now() + intervalMs;
      await takeSample();
      await sleep(Math.max(0, next - performance.now()));
    }
  })();
  return {
    async stop(): Promise<MemberSample[]> {
      stopped.abort();
      await sampling;
      for (const { gateway } of probes) gateway.close();
      return samples;
    },
  };
}

function membersOf({ members }: MemberList): NonNullable<MemberSample['members']> {
  return members.map(({ id, peerUrls, role }) => ({ id, address: new URL(peerUrls[0] ?? '').hostname, role }));
}
