import { afterAll, beforeAll, expect, test } from 'vitest';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { createServerPool, type ApiServers } from '../../activities/kubernetes/servers.ts';
import { findingsOf } from '../../cluster/resources/user/findings.ts';
import type { AppliedResource } from '../../cluster/resources/user/applied.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { groupOf, resourceKeyOfName, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { declaration, issueAdmin, startApiServer, type TestApiServer } from '../fixtures/api-server.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

const kubernetes = createKubernetes();
let etcd: TestEtcd;
let server: TestApiServer;
let servers: ApiServers;

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  const credentials = await issueAdmin(etcd);
  server = await startApiServer(etcd);
  servers = { cluster: 'demo', addresses: [server.address], credentials };
});
afterAll(async () => {
  await server?.stop();
  await etcd?.down();
});

const keyOf = ({ apiVersion, kind, metadata: { name } }: KubernetesObject) =>
  resourceKeyOfName({ group: groupOf(apiVersion), kind, name });

async function apply(object: KubernetesObject): Promise<[ResourceKey, AppliedResource]> {
  const result = await kubernetes.applyResource({ ...servers, object });
  if (result.outcome === 'refused') throw new Error(result.because);
  return [keyOf(object), { apiVersion: object.apiVersion, revision: '1', fields: result.fields }];
}

const deleteAsUser = (path: string) =>
  createServerPool().call(servers, 'deleting', ({ send }) => send({ method: 'DELETE', path }));

test('when the only object of a kind is deleted, it is missing, and the other kinds stay watched', async () => {
  const batch = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'batch' }, value: 10 };
  const role = (name: string) => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name },
  });
  const applied = new Map(await Promise.all([batch, role('kept'), role('deleted')].map(apply)));
  await deleteAsUser('/apis/scheduling.k8s.io/v1/priorityclasses/batch');
  await deleteAsUser('/apis/rbac.authorization.k8s.io/v1/clusterroles/deleted');
  const findings = async () => {
    const listed = await kubernetes.listResources({ ...servers, kinds: [batch, role('kept')] });
    const defined = new Map([...applied.keys()].map((key) => [key, '1']));
    const { outdated, unknown } = findingsOf({
      declaration,
      at: new Date().toISOString(),
      defined,
      applied,
      ...listed,
    });
    return { outdated: outdated.map(({ key }) => key), unknown };
  };
  expect(await findings()).toEqual({ outdated: [keyOf(batch), keyOf(role('deleted'))], unknown: [] });
  await apply(batch);
  expect(await findings()).toEqual({ outdated: [keyOf(role('deleted'))], unknown: [] });
});

test('a new CRD, which has no conditions at first, is applied, and its kind is listed while it has no objects', async () => {
  const schema = { openAPIV3Schema: { type: 'object' } };
  await apply({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { kind: 'Widget', plural: 'widgets' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  const kinds = [{ apiVersion: 'example.com/v1', kind: 'Widget' }];
  expect(await kubernetes.listResources({ ...servers, kinds })).toEqual({ live: new Map(), unknown: new Map() });
});
