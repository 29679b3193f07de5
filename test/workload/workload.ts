import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { openEtcdClient } from '../../activities/etcd/client.ts';
import { clientUrl } from '../../activities/etcd/gateways.ts';
import { createRequestSender } from '../../activities/kubernetes/request.ts';
import { initialValueOf, readOnce, runWorkloadClient, type Client } from './clients.ts';
import { configMapStore } from './config-map-store.ts';
import { createServerPicker } from './server-picker.ts';
import { etcdStore, type Store } from './etcd-store.ts';
import type { Operation } from './history.ts';

export interface WorkloadOptions {
  /** Addresses of all machines that are, were or become control planes. */
  readonly addresses: readonly string[];
  readonly etcd: ClientCredentials;
  readonly kubernetes: ClientCredentials;
  /** Prefix of each object's name, so that one workload's leftovers do not disturb the next workload. */
  readonly name: string;
  /** Multiplies the clients' pause between two changes. Defaults to 1. */
  readonly pauseFactor?: number;
}

export interface Workload {
  /** Stops all clients and reads every object once more from every server that answers. Throws if no server answers. */
  stop(): Promise<Operation[]>;
}

const timeoutMs = 3_000;
const retryLimitMilliseconds = 60_000;

/** Starts concurrent clients that change three kinds of objects: registers (etcd), logs (etcd) and counters (ConfigMaps). */
export async function startWorkload({
  addresses,
  etcd,
  kubernetes,
  name,
  pauseFactor = 1,
}: WorkloadOptions): Promise<Workload> {
  const etcdClients = addresses.map((address) =>
    openEtcdClient({ endpoint: clientUrl(address), credentials: etcd, timeoutMs }),
  );
  const [etcdStores, configMapStores] = [
    etcdClients.map(etcdStore),
    addresses.map((address) => configMapsAt(address, kubernetes)),
  ];
  const registers = { kind: 'register', objects: numbered(`${name}-register`, 3), stores: etcdStores } as const;
  const logs = { kind: 'log', objects: numbered(`${name}-log`, 3), stores: etcdStores } as const;
  const counters = { kind: 'register', objects: numbered(`${name}-counter`, 2), stores: configMapStores } as const;
  const groups = [registers, logs, counters];
  const history: Operation[] = [];
  const stopped = new AbortController();
  for (const group of groups) for (const object of group.objects) await create(object, group);
  const clients = groups.flatMap((group, index) => {
    const servers = createServerPicker<Store>(group.stores);
    return [1, 2].map((number): Client => ({
      ...group,
      name: `c${index}${number}`,
      servers,
      pauseMilliseconds: pauseFactor * (index === 1 ? 150 : 60),
    }));
  });
  const running = clients.map((client) => runWorkloadClient(client, history, stopped.signal));
  return {
    async stop() {
      stopped.abort();
      await Promise.all(running);
      try {
        for (const group of groups) for (const object of group.objects) await readEverywhere(object, group, history);
      } finally {
        for (const client of etcdClients) client.close();
      }
      return history;
    },
  };
}

interface ObjectGroup {
  readonly kind: Client['kind'];
  readonly objects: readonly string[];
  readonly stores: readonly Store[];
}

const numbered = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);

function configMapsAt(address: string, credentials: ClientCredentials): Store {
  return configMapStore(createRequestSender(`https://${address}:6443`, credentials));
}

/** Creates an object through the first server that answers. An existing object is fine: an earlier unanswered attempt created it. */
async function create(object: string, { kind, stores }: ObjectGroup): Promise<void> {
  await retryOnAnyStore(stores, async (store) => {
    if ((await store.read(object)) === undefined) await store.write(object, undefined, initialValueOf(kind));
  });
}

/** The final read: reads the object from every server that answers. */
async function readEverywhere(object: string, { kind, stores }: ObjectGroup, history: Operation[]): Promise<void> {
  await retryOnAnyStore(stores, (store) => readOnce({ kind }, { object, store, history }));
  await Promise.allSettled(stores.map((store) => readOnce({ kind }, { object, store, history })));
}

async function retryOnAnyStore(stores: readonly Store[], call: (store: Store) => Promise<unknown>): Promise<void> {
  const deadline = Date.now() + retryLimitMilliseconds;
  for (let failure: unknown; ; await sleep(500)) {
    for (const store of stores) {
      try {
        await call(store);
        return;
      } catch (error) {
        failure = error;
      }
    }
    if (Date.now() + 500 > deadline) throw failure;
  }
}
