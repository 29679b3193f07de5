import { setTimeout as sleep } from 'node:timers/promises';
import { openEtcdClient } from '../../activities/etcd/client.ts';
import { clientUrl } from '../../activities/etcd/gateways.ts';
import { applyDeclaration } from '../../lab/demo/cluster.ts';
import { startRiversClients, type RiversRequest } from '../workload/rivers-clients.ts';
import { activitiesText, roundsText } from './bootstrap.ts';
import { clientCredentialsOf } from './observer.ts';
import { operationsSince, type OperationHistory } from './operation-history.ts';
import type { BenchLab } from './bench-lab.ts';

export interface ApplyMeasurement {
  /** How long the apply took. */
  durationMs: number;
  operations: OperationHistory[];
  requests: RiversRequest[];
  /** When each write of a continuously writing etcd client was acknowledged, in milliseconds since 1970. */
  writes: number[];
}

/** Applies a declaration while a client on each node calls the API servers through rivers, and another client writes to etcd. */
export async function applyWithClients(site: BenchLab, declaration: string): Promise<ApplyMeasurement> {
  const { lab, progress, client, cluster } = site;
  const credentials = await clientCredentialsOf(site);
  const clients = startRiversClients(lab.nodes(), credentials.kubernetes);
  const writer = startEtcdWriter(site, credentials.etcd);
  const since = Date.now();
  const { milliseconds: durationMs } = await applyDeclaration(lab, progress, declaration);
  const [requests, writes] = [clients.stop(), await writer.stop()];
  const operations = await operationsSince(client, cluster, since);
  process.stdout.write(`${roundsText(operations)}\n${activitiesText(operations)}\n`);
  return { durationMs, operations, requests, writes };
}

/** Three counts as text: all requests, retried requests, and requests that failed in the end. */
export function requestCountsText(requests: readonly RiversRequest[]): string {
  const retried = requests.filter(({ failures }) => failures.length > 0).length;
  return `${requests.length}, ${retried}, ${requests.filter(({ outcome }) => outcome === 'failed').length}`;
}

/** Milliseconds between consecutive acknowledged writes. */
export function gapsBetweenWrites(writes: readonly number[]): number[] {
  return writes.slice(1).map((at, index) => at - (writes[index] ?? at));
}

type Credentials = Awaited<ReturnType<typeof clientCredentialsOf>>['etcd'];

/** Writes to etcd continuously. Like an API server, the client knows every member and switches to the next when a write fails. */
function startEtcdWriter({ lab }: BenchLab, credentials: Credentials) {
  const members = lab.nodes().filter(({ name }) => name.startsWith('cp-'));
  const etcdClients = members.map(({ address }) =>
    openEtcdClient({ endpoint: clientUrl(address), credentials, timeoutMs: 500 }),
  );
  const stopped = new AbortController();
  const writes: number[] = [];
  const writeLoop = (async () => {
    for (let memberIndex = 0, count = 0; !stopped.signal.aborted;) {
      try {
        await etcdClients[memberIndex % etcdClients.length]?.put('bench/write').value(String(count++));
        writes.push(performance.timeOrigin + performance.now());
        await sleep(5);
      } catch {
        memberIndex += 1;
      }
    }
  })();
  return {
    async stop() {
      stopped.abort();
      await writeLoop;
      for (const etcdClient of etcdClients) etcdClient.close();
      return writes;
    },
  };
}
