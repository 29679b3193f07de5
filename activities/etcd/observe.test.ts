import { describe, expect, test } from 'vitest';
import type { EtcdGateway, MemberList } from './gateway.ts';
import type { EtcdGateways } from './gateways.ts';
import { observeMembers } from './observe.ts';
import { createProber } from './probe.ts';

/** The answer of the member on 10.0.0.N, whose id is N. */
interface MemberResponse {
  clusterId?: string;
  /** The ids in the member list that this member returns. */
  memberIds: number[];
}

const member = (number: number): MemberList['members'][number] => ({
  id: String(number),
  name: `m${number}`,
  peerUrls: [`https://10.0.0.${number}:2380`],
  clientUrls: [`https://10.0.0.${number}:2379`],
  role: 'voter',
});

const status = (number: number, clusterId: string) => ({
  clusterId,
  memberId: String(number),
  leaderId: '1',
  term: '2',
  revision: '10',
  appliedIndex: '20',
  version: '3.6.16',
  role: 'voter' as const,
  alarms: [],
});

/** Observes three control planes that give these answers. */
function observeWith(responses: [MemberResponse, MemberResponse, MemberResponse], knownMembers?: string[]) {
  const gatewayOf = (endpoint: string): Partial<EtcdGateway> => {
    const number = Number(/10\.0\.0\.(\d+)/u.exec(endpoint)?.[1]);
    const { clusterId = '77', memberIds } = responses[number - 1] ?? { memberIds: [] };
    return {
      endpoint,
      status: async () => status(number, clusterId),
      members: async () => ({ clusterId, members: memberIds.map(member) }),
    };
  };
  const gateways = { at: (_target: unknown, endpoint: string) => gatewayOf(endpoint), keepOnly: () => undefined };
  const nodes = [1, 2, 3].map((number) => ({ name: `cp-${number}`, address: `10.0.0.${number}` }));
  const target = { cluster: 'demo', nodes, credentials: { ca: '', certificate: '', privateKey: '' }, knownMembers };
  return observeMembers({ gateways: gateways as unknown as EtcdGateways, prober: createProber() }, target);
}

const fullList = { memberIds: [1, 2, 3] };

describe('etcd counts as observed only if the members agree on one cluster (I-14)', () => {
  test('all members are in sync when they report the same cluster and member list', async () => {
    const seen = await observeWith([fullList, fullList, fullList]);
    expect(seen).toMatchObject({
      state: 'observed',
      members: [{ sync: 'synced' }, { sync: 'synced' }, { sync: 'synced' }],
    });
  });

  test('etcd is unobservable when one member reports a different member list', async () => {
    const seen = await observeWith([fullList, fullList, { memberIds: [1, 2, 3, 4] }]);
    expect(seen).toMatchObject({ state: 'unobservable', because: expect.stringContaining('and cp-3 lists') as string });
  });

  test('a member that forms its own cluster is out of sync, and the other two members count as the real cluster', async () => {
    const seen = await observeWith([fullList, fullList, { clusterId: '5', memberIds: [3] }]);
    expect(seen).toMatchObject({ state: 'observed', clusterId: '77' });
    expect(seen.state === 'observed' && seen.members[2]).toMatchObject({ sync: 'unsynced' });
  });

  test('etcd is unobservable when the only cluster that answers has none of our members', async () => {
    const foreign = { clusterId: '5', memberIds: [3] };
    const seen = await observeWith([foreign, foreign, foreign], ['1', '2']);
    expect(seen).toMatchObject({
      state: 'unobservable',
      because: expect.stringContaining('none of our members') as string,
    });
  });

  test('etcd is unobservable when two clusters have the same number of answering members', async () => {
    const ownCluster = (number: number) => ({ clusterId: String(number), memberIds: [number] });
    const seen = await observeWith([ownCluster(1), ownCluster(2), ownCluster(3)]);
    expect(seen).toMatchObject({ state: 'unobservable', because: expect.stringContaining('two clusters') as string });
  });
});
