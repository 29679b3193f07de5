import { openEtcdClient } from '../../activities/etcd/client.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { createEtcdClusters, type EtcdClusters } from '../../activities/etcd/clusters.ts';
import { EtcdCallError, openEtcdGateway } from '../../activities/etcd/gateway.ts';
import type { EtcdMember, EtcdObservation } from '../../cluster/observation.ts';
import { currentVersions } from '../../lab/versions.ts';
import { etcdTargetOf, startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

let etcd: TestEtcd;
let clusters: EtcdClusters;
const observe = () => clusters.observe(etcdTargetOf(etcd));
const memberOn = (seen: EtcdObservation, node: string): Partial<EtcdMember> =>
  (seen.state === 'observed' && seen.members.find((member) => member.node === node)) || {};
const membersOf = (seen: EtcdObservation): EtcdMember[] => (seen.state === 'observed' ? seen.members : []);
const syncStates = (seen: EtcdObservation) =>
  membersOf(seen)
    .map(({ node, sync }) => `${node} ${sync}`)
    .toSorted();
/** A long timeout, because the machine may be busy. */
const longTimeout = { timeout: 60_000 };
const waitForAllSynced = async () =>
  expect.poll(async () => syncStates(await observe()), longTimeout).toEqual(['m1 synced', 'm2 synced', 'm3 synced']);

beforeAll(async () => {
  etcd = await startTestEtcd(3);
  clusters = createEtcdClusters({ timeoutMs: 1_500 });
});
afterAll(async () => {
  clusters?.close();
  await etcd?.down();
});

describe('observing an etcd cluster', () => {
  afterEach(async () => {
    for (const member of etcd.members) member.thaw();
    await Promise.all(etcd.members.filter(({ running }) => !running).map((member) => member.start()));
    await waitForAllSynced();
  });

  test('a healthy cluster has three synced voters and one leader, and repeated observations are fast', async () => {
    const seen = await observe();
    expect(seen).toMatchObject({ state: 'observed', authentication: 'disabled' });
    expect(membersOf(seen)).toHaveLength(3);
    for (const member of membersOf(seen)) {
      expect(member).toMatchObject({ role: 'voter', sync: 'synced', version: currentVersions.etcd, alarms: [] });
      expect(member.id).toMatch(/^\d{15,20}$/u);
    }
    expect(
      membersOf(seen)
        .map(({ leader }) => leader)
        .toSorted(),
    ).toEqual(['follower', 'follower', 'leader']);
    const begun = performance.now();
    for (let n = 0; n < 20; n++) await observe();
    const averageMs = (performance.now() - begun) / 20;
    console.log(`average time to observe three members: ${averageMs.toFixed(1)} ms`);
    expect(averageMs).toBeLessThan(2_000);
  });

  test('each member reports the etcd version that can read its data', async () => {
    const minor = currentVersions.etcd.replace(/\d+$/u, '0');
    const versions = async () =>
      membersOf(await clusters.withDataVersions(etcdTargetOf(etcd), await observe())).map(
        ({ dataVersion }) => dataVersion,
      );
    // The members agree on the data version a few seconds after they first start.
    await expect.poll(versions, { timeout: 20_000 }).toEqual([minor, minor, minor]);
  });

  test('a stopped member is reported as out of sync, with the reason', async () => {
    await etcd.member('m2').end('SIGTERM');
    // If m2 was the leader, the other members first elect a new leader.
    await expect
      .poll(async () => syncStates(await observe()), longTimeout)
      .toEqual(['m1 synced', 'm2 unsynced', 'm3 synced']);
    expect(memberOn(await observe(), 'm2')).toMatchObject({
      sync: 'unsynced',
      because: expect.stringContaining('nothing listens'),
    });
  });

  test('a frozen member is reported as unknown, and the observation finishes in time', async () => {
    const frozen = membersOf(await observe()).find(({ leader }) => leader === 'follower')?.node ?? '';
    etcd.member(frozen).freeze();
    const begun = performance.now();
    const seen = await observe();
    expect(performance.now() - begun).toBeLessThan(4_000);
    expect(memberOn(seen, frozen)).toMatchObject({ sync: 'unknown', because: expect.stringContaining('in time') });
    expect(syncStates(seen).filter((line) => line.endsWith(' synced'))).toHaveLength(2);
  });

  test('an observation finishes in time while the leader is frozen, and later observations show the new leader', async () => {
    const frozen = membersOf(await observe()).find(({ leader }) => leader === 'leader')?.node ?? '';
    etcd.member(frozen).freeze();
    const begun = performance.now();
    await observe();
    expect(performance.now() - begun).toBeLessThan(4_000);
    const leader = async () => membersOf(await observe()).find((member) => member.leader === 'leader')?.node;
    await expect.poll(leader, { timeout: 10_000 }).toMatch(new RegExp(`^(?!${frozen})m\\d$`, 'u'));
    expect(memberOn(await observe(), frozen)).toMatchObject({ sync: 'unknown' });
  });

  test('a cluster without a quorum is unobservable, with a reason for each node', async () => {
    await etcd.member('m1').end('SIGKILL');
    await etcd.member('m2').end('SIGKILL');
    const seen = await observe();
    expect(seen).toMatchObject({
      state: 'unobservable',
      because: expect.stringMatching(/m1: nothing listens.*m2: nothing listens.*m3: /u),
    });
  });
});

const failureKindOf = async (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: unknown) => (error instanceof EtcdCallError ? error.failure.kind : String(error)),
  );

test('a failed call is classified correctly from the real server’s error message', async () => {
  const gateway = openEtcdGateway({
    endpoint: etcd.member('m1').clientUrl,
    credentials: etcd.credentials,
    timeoutMs: 5_000,
  });
  const seen = membersOf(await observe());
  const follower = seen.find(({ leader, node }) => leader === 'follower' && node !== 'm1')?.id ?? '';
  expect(await failureKindOf(gateway.remove('12345')), 'member not found').toBe('maybe-applied');
  expect(await failureKindOf(gateway.promote(follower)), 'can only promote a learner').toBe('maybe-applied');
  const addDuplicateUrl = () => failureKindOf(gateway.addLearner(etcd.member('m2').peerUrl));
  expect(await addDuplicateUrl(), 'etcd says “unhealthy cluster” (just after a start) or “peer URL exists”').toMatch(
    /^(wait|maybe-applied)$/u,
  );
  await expect.poll(addDuplicateUrl, { timeout: 15_000, interval: 500 }).toBe('maybe-applied');
  expect(await failureKindOf(gateway.moveLeader('12345')), 'bad transferee or not the leader').toMatch(
    /^(refused|wait)$/u,
  );
  expect(await failureKindOf(gateway.auth((auth) => auth.authEnable())), 'no root user').toBe('refused');
  const unreachable = openEtcdGateway({
    endpoint: 'https://127.0.0.1:1',
    credentials: etcd.credentials,
    timeoutMs: 1_000,
  });
  expect(await failureKindOf(unreachable.status())).toBe('unavailable');
  unreachable.close();
  gateway.close();
});

test('leadership moves to the requested member, and repeating the request is harmless', async () => {
  const to = membersOf(await observe()).find(({ leader }) => leader === 'follower')?.id ?? '';
  await clusters.moveLeader({ ...etcdTargetOf(etcd), to });
  expect(membersOf(await observe()).find(({ leader }) => leader === 'leader')?.id).toBe(to);
  await clusters.moveLeader({ ...etcdTargetOf(etcd), to });
  await expect(clusters.moveLeader({ ...etcdTargetOf(etcd), to: '1' })).rejects.toThrow('etcd has no member 1');
});

describe('a member that lost its disk and was started without the --initial-cluster flags', () => {
  test('is recognised as belonging to another cluster, whether the other members are running or not', async () => {
    const knownIds = membersOf(await observe()).map(({ id }) => id);
    await etcd.member('m2').end('SIGTERM');
    etcd.member('m2').wipe();
    await etcd.member('m2').start();
    const seen = await observe();
    expect(memberOn(seen, 'm2')).toMatchObject({
      sync: 'unsynced',
      because: expect.stringContaining('another cluster'),
    });
    expect(memberOn(seen, 'm1')).toMatchObject({ sync: 'synced' });
    await etcd.member('m1').end('SIGTERM');
    await etcd.member('m3').end('SIGTERM');
    const alone = await clusters.observe({ ...etcdTargetOf(etcd), knownMembers: knownIds });
    expect(alone).toMatchObject({ state: 'unobservable', because: expect.stringContaining('none of our members') });
    await Promise.all([etcd.member('m1').start(), etcd.member('m3').start()]);
    await etcd.member('m2').end('SIGKILL');
    etcd.member('m2').wipe();
  });

  test('is removed, added again as a learner and promoted; each call is harmless when repeated', async () => {
    const target = etcdTargetOf(etcd);
    const m2 = etcd.member('m2');
    await expect.poll(async () => (await observe()).state, { timeout: 15_000 }).toBe('observed');
    const failedId = memberOn(await observe(), 'm2').id ?? '';
    const removal = { ...target, memberId: failedId, failedSeconds: 600, graceSeconds: 600 } as const;
    const add = { ...target, peerUrl: m2.peerUrl, wantedSize: 3, stableSeconds: 10 };
    await expect(clusters.addLearner(add), 'add before remove').rejects.toThrow('has a member with the peer URL');
    await expect(clusters.removeFailedVoter({ ...removal, cause: 'none' })).rejects.toThrow('alone is no reason');
    await clusters.removeFailedVoter({ ...removal, cause: 'directory-lost' });
    await clusters.removeFailedVoter({ ...removal, cause: 'directory-lost' });
    await sleep(2_100);
    const tryAddLearner = () => clusters.addLearner(add).catch(String);
    await expect.poll(tryAddLearner, { timeout: 15_000, interval: 500 }).toMatch(/^\d+$/u);
    const learner = await tryAddLearner();
    expect(await clusters.addLearner(add), 'a repeated call returns the existing learner').toBe(learner);
    expect(memberOn(await observe(), 'm2')).toMatchObject({
      role: 'learner',
      sync: 'unsynced',
      because: expect.stringContaining('never started'),
    });
    const promotion = { ...target, memberId: learner, directory: 'matches', caughtUpSeconds: 2 } as const;
    await expect(clusters.promote(promotion)).rejects.toThrow('never started');
    await m2.launch(etcd.initialFlags([etcd.member('m1'), etcd.member('m3'), m2], 'existing'));
    await expect.poll(async () => memberOn(await observe(), 'm2').sync, { timeout: 15_000 }).toBe('synced');
    await clusters.promote(promotion);
    await clusters.promote(promotion);
    await waitForAllSynced();
    expect(membersOf(await observe()).map(({ role }) => role)).toEqual(['voter', 'voter', 'voter']);
  });
});

test('a healthy voter is removed only if there are more voters than wanted and it is not the leader', async () => {
  const target = etcdTargetOf(etcd);
  const surplus = etcd.newMember();
  const follower = membersOf(await observe()).find(({ leader }) => leader === 'follower');
  const removal = { ...target, memberId: follower?.id ?? '', wantedSize: 3, stableSeconds: 10 };
  await expect(clusters.removeHealthyVoter(removal)).rejects.toThrow('there are 3 voters and 3 are wanted');
  const fourMemberTarget = { ...etcdTargetOf(etcd), peerUrl: surplus.peerUrl, wantedSize: 3, stableSeconds: 10 };
  await expect
    .poll(() => clusters.addLearner(fourMemberTarget).catch(String), { timeout: 15_000, interval: 500 })
    .toMatch(/^\d+$/u);
  await surplus.launch(etcd.initialFlags(etcd.members, 'existing'));
  const observeFourMembers = () => clusters.observe(fourMemberTarget);
  await expect
    .poll(async () => memberOn(await observeFourMembers(), surplus.name).sync, { timeout: 15_000 })
    .toBe('synced');
  const memberId = memberOn(await observeFourMembers(), surplus.name).id ?? '';
  await clusters.promote({ ...fourMemberTarget, memberId, directory: 'matches', caughtUpSeconds: 2 });
  await expect
    .poll(
      async () => syncStates(await observeFourMembers()).filter((line) => line.endsWith(' synced')).length,
      longTimeout,
    )
    .toBe(4);
  await clusters.moveLeader({ ...fourMemberTarget, to: memberId });
  await expect(clusters.removeHealthyVoter({ ...removal, ...fourMemberTarget, memberId })).rejects.toThrow(
    'leadership must be moved to another member first',
  );
  await clusters.moveLeader({ ...fourMemberTarget, to: follower?.id ?? '' });
  await clusters.removeHealthyVoter({ ...removal, ...fourMemberTarget, memberId });
  await surplus.end('SIGTERM');
  etcd.members.pop();
  await waitForAllSynced();
});

const connectAs = async (name: string) => {
  await etcd.authority.issue({ name, commonName: name, addresses: [] });
  return openEtcdGateway({
    endpoint: etcd.member('m1').clientUrl,
    credentials: etcd.authority.credentials(name),
    timeoutMs: 3_000,
  });
};

describe('authentication', () => {
  test('can be enabled after an interrupted attempt, can be enabled twice, and is observed as enabled', async () => {
    const root = await connectAs('root');
    await root.auth((auth) => auth.userAdd({ name: 'kube-apiserver', options: { no_password: true } }));
    await root.auth((auth) => auth.roleAdd({ name: 'kube-apiserver' }));
    await clusters.enableAuthentication(etcdTargetOf(etcd));
    await clusters.enableAuthentication(etcdTargetOf(etcd));
    expect(await observe()).toMatchObject({ authentication: 'enabled' });
    await waitForAllSynced();
    const { roles } = await root.auth((auth) => auth.userGet({ name: 'kube-apiserver' }));
    expect(roles.toSorted()).toEqual(['kube-apiserver', 'root']);
    root.close();
  });

  test('an application’s etcd user can access only its own keys, even after an interrupted attempt to create the user', async () => {
    const root = await connectAs('root');
    await root.auth((auth) => auth.roleAdd({ name: 'app' }));
    root.close();
    const wanted = { user: 'app', role: 'app', prefix: '/app/' };
    await clusters.ensureUser({ ...etcdTargetOf(etcd), wanted });
    await clusters.ensureUser({ ...etcdTargetOf(etcd), wanted });
    await etcd.authority.issue({ name: 'app', commonName: 'app', addresses: [] });
    const { clientUrl: endpoint } = etcd.member('m1');
    const client = openEtcdClient({ endpoint, credentials: etcd.authority.credentials('app'), timeoutMs: 3_000 });
    await client.put('/app/x').value('1').exec();
    await clusters.ensureUser({ ...etcdTargetOf(etcd), wanted: { ...wanted, prefix: '/more/' } });
    await client.put('/more/x').value('2').exec();
    expect(await client.get('/app/x').string()).toBe('1');
    for (const key of ['/app', '/app0', '/registry/secrets/a'])
      await expect(client.get(key).string(), key).rejects.toThrow('permission denied');
    client.close();
    const registryUser = { ...wanted, prefix: '/registry/' };
    await expect(clusters.ensureUser({ ...etcdTargetOf(etcd), wanted: registryUser })).rejects.toThrow(
      'keys of Kubernetes',
    );
  });

  test('a certificate with an unknown user name is rejected, and the failure is classified as refused', async () => {
    const stranger = await connectAs('stranger');
    await expect(stranger.auth((auth) => auth.userList())).rejects.toThrow('user name not found');
    expect(await failureKindOf(stranger.auth((auth) => auth.userList()))).toBe('refused');
    stranger.close();
  });
});
