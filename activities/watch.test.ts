import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import type { Alarms } from './alarms.ts';
import { watchActivities } from './watch.ts';

test('a CertificateSigningRequest that awaits its certificate wakes the cluster', async () => {
  const environment = new MockActivityEnvironment();
  const woken = Promise.withResolvers<string[]>();
  const because = 'CertificateSigningRequest alice awaits its certificate';
  const activities = watchActivities({
    store: {
      records: {} as never,
      watch: ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve())),
    },
    declarations: { get: () => Promise.reject(new Error('nothing is declared yet')) },
    nodes: {} as never,
    quiet: {} as never,
    followRequests: async ({ alarms }: { alarms: Alarms }) => alarms.raise({ key: because, because }),
    takeLooks: async () => undefined,
    wake: async (...told) => woken.resolve(told),
  });
  const over = environment.run(() => activities.watchCluster({ cluster: 'prod', begun: 'at first' }));
  expect(await woken.promise).toEqual(['prod', because]);
  environment.cancel();
  await over;
});
