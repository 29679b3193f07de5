import { afterEach, beforeEach, expect, test } from 'vitest';
import { openEtcdClient } from '../../activities/etcd/client.ts';
import { createEtcdClusters, type EtcdClusters } from '../../activities/etcd/clusters.ts';
import { failureCause } from '../../cluster/etcd/membership/removal.ts';
import type { EtcdMember } from '../../cluster/observation.ts';
import { etcdTargetOf, startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

/** The CORRUPT alarm type in etcd's protocol. The client library's enum does not include it. */
const corruptAlarm: number = 2;

let etcd: TestEtcd;
let clusters: EtcdClusters;
// A new etcd is started for each attempt, so that a retry of the test also begins with a healthy cluster.
beforeEach(async () => {
  etcd = await startTestEtcd(3);
  clusters = createEtcdClusters({ timeoutMs: 1_500 });
});
afterEach(async () => {
  clusters?.close();
  await etcd?.down();
});

async function members(): Promise<EtcdMember[]> {
  const seen = await clusters.observe(etcdTargetOf(etcd));
  if (seen.state !== 'observed') throw new Error(seen.because);
  return seen.members;
}

test('only the corrupt member is unsynced; it is removed only with cause "corrupt"; writes resume once the alarm is cleared', async () => {
  await expect
    .poll(async () => (await members()).map(({ sync }) => sync), { timeout: 20_000 })
    .not.toContain('unknown');
  const corruptMember = (await members()).find(({ leader }) => leader === 'follower');
  const { clientUrl } = etcd.members.find(({ name }) => name !== corruptMember?.node) ?? etcd.member('m1');
  const client = openEtcdClient({ endpoint: clientUrl, credentials: etcd.credentials, timeoutMs: 2_000 });
  const alarm = { memberID: corruptMember?.id ?? '', alarm: corruptAlarm };
  await client.maintenance.alarm({ action: 'Activate', ...alarm });
  await expect(client.put('a').value('b').exec()).rejects.toThrow('corrupt');

  const seen = await members();
  const { id = '', alarms = [] } = seen.find(({ node }) => node === corruptMember?.node) ?? {};
  expect(seen.map(({ sync }) => sync).toSorted()).toEqual(['synced', 'synced', 'unsynced']);
  const removal = { ...etcdTargetOf(etcd), memberId: id, failedSeconds: 20, graceSeconds: 10 };
  await expect(clusters.removeFailedVoter({ ...removal, cause: 'not-declared' })).rejects.toThrow('are corrupt');
  const remove = () => clusters.removeFailedVoter({ ...removal, cause: failureCause({ alarms }, 'not-declared') });
  // etcd refuses membership changes until its members have been connected for five seconds.
  await expect.poll(() => remove().then(() => 'removed', String), { timeout: 15_000, interval: 1_000 }).toBe('removed');
  expect((await members()).map(({ sync }) => sync)).toEqual(['synced', 'synced']);

  await client.maintenance.alarm({ action: 'Deactivate', ...alarm });
  await client.put('a').value('b').exec();
  expect(await client.get('a').string()).toBe('b');
  client.close();
});
