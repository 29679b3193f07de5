import { expect, test } from 'vitest';
import { accepted, document } from '../../../cluster/declaration/testing/minimal.ts';
import { requireReadableData } from './data.ts';
import type { EtcdDeps } from './access.ts';
import { restartMember } from './restart.ts';

const etcdImage = (tag: string) => `quay.io/coreos/etcd:${tag}`;
const declaration = accepted(document({ x: `images: {etcd: '${etcdImage('v3.6.16')}'}` }));

const portsOf = (dataVersion: string | undefined) =>
  ({
    credentials: { etcd: async () => ({}) },
    store: { records: { all: async () => ({ etcd: { state: 'never' } }) } },
    etcd: {
      observe: async () => ({ state: 'observed' }),
      withDataVersions: async () => ({ state: 'observed', members: [{ node: 'cp-1', dataVersion }] }),
    },
  }) as unknown as EtcdDeps;

test.each<[question: string, runningTag: string, dataVersion: string | undefined, expectedError: string | undefined]>([
  ['its data has been downgraded to 3.6', 'v3.7.4', '3.6.0', undefined],
  ['its data is newer', 'v3.7.4', '3.7.0', 'data of etcd 3.7'],
  ['it does not report its data version', 'v3.7.4', undefined, 'the member does not report its data version'],
  ['this is an upgrade, which needs no check', 'v3.6.15', undefined, undefined],
])('may a member be restarted with etcd 3.6 when %s?', async (_question, runningTag, dataVersion, expectedError) => {
  const result = requireReadableData(portsOf(dataVersion), declaration, { node: 'cp-1', image: etcdImage(runningTag) });
  if (expectedError === undefined) await expect(result).resolves.toBeUndefined();
  else await expect(result).rejects.toMatchObject({ complaint: { code: 'QuorumAtRisk', got: expectedError } });
});

test('the data version of a running member is checked before the member is stopped', async () => {
  const labels = { 'cke.cluster': 'demo', 'cke.spec': JSON.stringify({ container: { image: etcdImage('v3.7.4') } }) };
  const memberNode = {
    declaration,
    docker: { inspect: async () => ({ id: 'etcd-id', state: 'running', labels }), hasImage: async () => true },
    files: { directoryState: async () => 'intact' },
    wanted: async () => ({ container: { image: etcdImage('v3.6.16') } }),
  };
  const record = { state: 'done', memberships: { 'cp-1': { state: 'settled', directory: 'm-1' } } };
  const { store, ...rest } = portsOf('3.7.0');
  const deps = {
    ...rest,
    nodeLookup: { ofMember: async () => memberNode },
    store: { records: { ...store.records, getEtcdRecord: async () => ({ record }) } },
  } as unknown as EtcdDeps;
  const restarted = restartMember(deps, {
    cluster: 'demo',
    revision: 1,
    epoch: 1,
    node: 'cp-1',
    containerId: 'etcd-id',
  });
  await expect(restarted).rejects.toThrow("the etcd member on cp-1 can't be downgraded to 3.6");
});
