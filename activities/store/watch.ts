import { setTimeout as sleep } from 'node:timers/promises';
import type { Watcher } from 'etcd3';
import type { StoreConnection } from './connection.ts';
import { clusterKeys } from './keys.ts';

export interface IntentChange {
  /** What changed. `unknown` means that the watch was interrupted, so anything may have changed. */
  what: 'declaration' | 'pause' | 'resources' | 'unknown';
  /** The reason as shown to people, e.g. `the declaration changed`. */
  because: string;
}

export interface WatchIntentOptions {
  cluster: string;
  onChange: (change: IntentChange) => void;
  /** Aborting this signal ends the watch. */
  signal: AbortSignal;
}

/**
 * Watches for changes to a cluster's declaration, pause state and resource definitions. If an endpoint of the management etcd fails, the
 * watch moves to the next endpoint. Resolves when `signal` is aborted.
 */
export async function watchIntent(
  connection: StoreConnection,
  { cluster, onChange, signal }: WatchIntentOptions,
): Promise<void> {
  const keys = clusterKeys(cluster);
  const changeByKey = new Map<string, IntentChange>([
    [keys.latestDeclaration, { what: 'declaration', because: 'the declaration changed' }],
    [keys.pause, { what: 'pause', because: 'the pause changed' }],
    [keys.resourcesChanged, { what: 'resources', because: 'resources changed' }],
  ]);
  const onKey = (key: string): void => {
    const change = changeByKey.get(key);
    if (change) onChange(change);
  };
  for (let interruptions = 0; !signal.aborted; interruptions++) {
    const onConnected = (): void => {
      if (interruptions > 0) onChange({ what: 'unknown', because: 'the watch of the management etcd was interrupted' });
    };
    await followWatchStream(connection, { prefix: keys.intent, onKey, onConnected, signal });
    if (!signal.aborted) await sleep(1_000, undefined, { signal }).catch(() => undefined);
  }
}

interface WatchStreamOptions {
  prefix: string;
  onKey: (key: string) => void;
  onConnected: () => void;
  signal: AbortSignal;
}

/** Follows one watch stream on one endpoint, until the stream breaks or `signal` is aborted. */
async function followWatchStream(
  connection: StoreConnection,
  { prefix, onKey, onConnected, signal }: WatchStreamOptions,
): Promise<void> {
  const { client, endpoint } = connection.openStreamClient();
  const watcher: Watcher = client.watch().prefix(prefix).watcher();
  const finished = new AbortController();
  const ended = new Promise<'aborted' | 'broken'>((resolve) => {
    signal.addEventListener('abort', () => resolve('aborted'), { signal: finished.signal });
    if (signal.aborted) resolve('aborted');
    watcher.on('disconnected', () => resolve('broken'));
    watcher.on('error', () => resolve('broken'));
  });
  watcher.on('connected', onConnected);
  watcher.on('put', ({ key }) => onKey(key.toString()));
  watcher.on('delete', ({ key }) => onKey(key.toString()));
  const endReason = await ended;
  finished.abort();
  if (endReason === 'broken') connection.reportFailure(endpoint);
  // The watcher is cancelled first, because otherwise the library would keep trying to reconnect the closed client.
  await Promise.race([watcher.cancel().catch(() => undefined), sleep(1_000)]);
  client.close();
}
