import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { watchActivities, type WatchDeps } from './watch.ts';

function startWatch(deps: Partial<WatchDeps>) {
  const environment = new MockActivityEnvironment();
  const activities = watchActivities({
    store: {
      records: {} as never,
      watch: ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve())),
    },
    declarations: { get: () => Promise.reject(new Error('nothing is declared yet')) },
    nodes: {} as never,
    quiet: {} as never,
    watchSigningRequests: async () => undefined,
    pollClusterQueue: async () => undefined,
    stopping: new AbortController().signal,
    wake: async () => undefined,
    ...deps,
  });
  return { environment, ended: environment.run(() => activities.watchCluster({ cluster: 'prod', begun: 'at first' })) };
}

test('a CertificateSigningRequest that awaits its certificate wakes the cluster’s workflow', async () => {
  const woken = Promise.withResolvers<string[]>();
  const because = 'CertificateSigningRequest alice awaits its certificate';
  const { environment, ended } = startWatch({
    watchSigningRequests: async ({ alarms }) => alarms.raise({ key: because, because }),
    wake: async (cluster, reason) => woken.resolve([cluster, reason]),
  });
  expect(await woken.promise).toEqual(['prod', because]);
  environment.cancel();
  await ended;
});

test('the watch ends when its Temporal worker begins to shut down, without waiting to be cancelled', async () => {
  const shutdown = new AbortController();
  const { ended } = startWatch({ stopping: shutdown.signal });
  setImmediate(() => shutdown.abort());
  await expect(ended).resolves.toBeUndefined();
}, 30_000);
