import { setTimeout as sleep } from 'node:timers/promises';
import { openEtcdClient } from '../../../activities/etcd/client.ts';
import { clientUrl } from '../../../activities/etcd/gateways.ts';
import { clientCredentials } from '../support/servers.ts';
import { lab } from '../support/harness.ts';

export interface EtcdLoad {
  /** Requests that failed on every retry, with their errors. */
  readonly failed: string[];
  /** Stops the client and returns how many values were written and read back. */
  stop(): Promise<number>;
}

/** How many times a request is tried before it counts as failed. Tries are half a second apart, each on the next member. */
const tries = 20;

/** Acts like an application that uses etcd: writes a value, reads it from another member, and retries if a member does not respond. */
export async function retryingEtcdClient(names: readonly string[]): Promise<EtcdLoad> {
  const { etcd: credentials } = await clientCredentials();
  const clients = names.map((name) =>
    openEtcdClient({ endpoint: clientUrl(lab.node(name).address), credentials, timeoutMs: 3_000 }),
  );
  const abortController = new AbortController();
  const failed: string[] = [];
  let valueCount = 0;
  const callWithRetries = async (what: string, firstClientIndex: number, call: (index: number) => Promise<unknown>) => {
    const errors = new Set<string>();
    for (let attempt = 0; attempt < tries && !abortController.signal.aborted; attempt += 1) {
      try {
        await call((firstClientIndex + attempt) % clients.length);
        return;
      } catch (error) {
        errors.add(error instanceof Error ? error.message : String(error));
      }
      await sleep(500);
    }
    if (!abortController.signal.aborted) failed.push(`${what}: ${[...errors].join(', ')}`);
  };
  const loop = (async () => {
    for (; !abortController.signal.aborted; valueCount += 1) {
      const value = String(valueCount);
      await callWithRetries(`write ${value}`, valueCount, async (index) =>
        clients[index]?.put('soak/value').value(value).exec(),
      );
      await callWithRetries(`read ${value}`, valueCount + 1, async (index) => {
        const found = await clients[index]?.get('soak/value').string();
        if (found !== value) throw new Error(`read ${String(found)} after ${value} was written`);
      });
      await sleep(200);
    }
  })();
  return {
    failed,
    async stop() {
      abortController.abort();
      await loop;
      for (const client of clients) client.close();
      return valueCount;
    },
  };
}
