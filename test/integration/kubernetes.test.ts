import { get } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { corePath } from '../../activities/kubernetes/core.ts';
import { pathOf } from '../../activities/kubernetes/discovery.ts';
import { readLiveObject } from '../../activities/kubernetes/objects.ts';
import { createServerPool } from '../../activities/kubernetes/servers.ts';
import type { NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import type { Json } from '../../cluster/declaration/service-options.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { OwnedAttributes } from '../../cluster/observation.ts';
import { builtInObjects } from '../../cluster/resources/built-in/built-in-objects.ts';
import { objectKey, type KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { declaration, issueAdmin, startApiServer, type TestApiServer } from '../fixtures/api-server.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

const kubernetes = createKubernetes();
const nothingOwned: OwnedAttributes = { labels: [], annotations: [], taints: [] };
const unusedAddress = '127.9.9.9';
let etcd: TestEtcd;
let first: TestApiServer;
let second: TestApiServer;
let credentials: ClientCredentials;

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  credentials = await issueAdmin(etcd);
  first = await startApiServer(etcd);
  second = await startApiServer(etcd);
});
afterAll(async () => {
  await Promise.all([first?.stop(), second?.stop()]);
  await etcd?.down();
});

const servers = (addresses = [first.address, second.address]) => ({ cluster: 'demo', addresses, credentials });

async function observed() {
  const seen = await kubernetes.observe({ declaration, addresses: servers().addresses, credentials });
  if (seen.state !== 'observed') throw new Error(seen.because);
  return seen;
}

async function ckeErrorOf(call: Promise<unknown>): Promise<CkeError> {
  const error: unknown = await call.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  if (error instanceof CkeError) return error;
  throw new Error(`expected a CkeError, got ${String(error)}`);
}

describe('the readiness probe of an API server', () => {
  test('a running server is healthy', async () => {
    expect(await kubernetes.probe({ ...servers(), address: first.address })).toEqual({ state: 'healthy' });
  });

  test('a closed port counts as unhealthy', async () => {
    const health = await kubernetes.probe({ ...servers(), address: unusedAddress });
    expect(health).toEqual({ state: 'unhealthy', because: 'nothing listens on port 6443 yet' });
  });

  test('a server that does not respond counts as unknown', async () => {
    second.signal('SIGSTOP');
    const health = await kubernetes.probe({ ...servers(), address: second.address });
    second.signal('SIGCONT');
    expect(health).toEqual({ state: 'unknown', because: 'port 6443: no answer in time' });
  });

  test('a server that always answers late counts as healthy from its second probe on', async () => {
    const client = createKubernetes();
    const probeDuringStall = () => {
      first.signal('SIGSTOP');
      const resumed = sleep(2_500).then(() => first.signal('SIGCONT'));
      return Promise.all([client.probe({ ...servers(), address: first.address }), resumed]);
    };
    expect((await probeDuringStall())[0].state).toBe('unknown');
    await client.probe({ ...servers(), address: first.address });
    await sleep(500);
    expect((await probeDuringStall())[0].state).toBe('healthy');
  });

  test.each([
    ['/readyz?exclude=kms-providers', 200],
    ['/livez', 200],
    ['/version', 401],
    ['/api/v1/nodes', 401],
  ])('a client without a certificate requests %s and gets %i', async (path, status) => {
    const answer = await new Promise((resolve, reject) => {
      const options = { ca: credentials.ca, agent: false };
      get(`https://${first.address}:6443${path}`, options, (response) => resolve(response.resume().statusCode)).on(
        'error',
        reject,
      );
    });
    expect(answer).toBe(status);
  });
});

const strategicMergePatch = 'application/strategic-merge-patch+json';
const endpointSlicePath = (namespace: string, name: string) =>
  pathOf({ apiVersion: 'discovery.k8s.io/v1', plural: 'endpointslices', namespace, name });

describe('built-in objects', () => {
  const wanted = builtInObjects({ declaration, upstreams: declaration.dns_servers });

  test('are reported as missing until they are applied', async () => {
    expect((await observed()).outdatedObjects).toEqual(
      wanted.map((object) => ({ key: objectKey(object), because: 'it is missing' })),
    );
    for (const object of wanted) await kubernetes.apply({ ...servers(), object });
    expect((await observed()).outdatedObjects).toEqual([]);
  });

  test('if the API server refuses to create DNS pods, its message is reported', async () => {
    const message = 'admission webhook "pods.example.com" denied the request';
    const involvedObject = { kind: 'ReplicaSet', namespace: 'kube-system', name: 'cluster-dns-5d9' };
    await createServerPool().call(servers(), 'an event', ({ send }) =>
      send({
        method: 'POST',
        path: corePath('events', { namespace: 'kube-system' }),
        body: { metadata: { name: 'refused' }, involvedObject, type: 'Warning', reason: 'FailedCreate', message },
      }),
    );
    const { dns } = await observed();
    expect(dns?.cluster).toMatchObject({ idle: { name: 'cluster-dns', state: 'missing', because: message } });
    expect(dns?.nodes, 'no node is Ready').not.toHaveProperty('idle');
  });

  test('a role that lists too few resources, e.g. from an older release, is reported as outdated until it is applied again', async () => {
    const [role] = wanted;
    if (role === undefined) throw new Error('no role');
    const rules = [{ apiGroups: [''], resources: ['nodes/log'], verbs: ['get'] }];
    await kubernetes.apply({ ...servers(), object: { ...role, rules } });
    const [outdated] = (await observed()).outdatedObjects;
    expect(outdated?.because).toBe('rules[0].resources has 1 entries instead of 8');
    await kubernetes.apply({ ...servers(), object: role });
    expect((await observed()).outdatedObjects).toEqual([]);
  });

  test('an edit to a field that we own is reported with the editor’s name; fields owned by others are left alone', async () => {
    const deployment = wanted.find(({ kind }) => kind === 'Deployment');
    if (deployment === undefined) throw new Error('no Deployment');
    const edit = (labels: Record<string, string>, spec: Json) =>
      createServerPool().call(servers(), 'an edit by hand', ({ send }) => {
        const { apiVersion, metadata } = deployment;
        const path = pathOf({ apiVersion, plural: 'deployments', ...metadata });
        const query = { fieldManager: 'editor' };
        return send({
          method: 'PATCH',
          path,
          query,
          contentType: strategicMergePatch,
          body: { metadata: { labels }, spec },
        });
      });
    const theirs = { template: { spec: { containers: [{ name: 'theirs', image: 'theirs:1' }] } } };
    await edit({ theirs: 'yes' }, theirs);
    expect((await observed()).outdatedObjects).toEqual([]);
    await edit({}, { replicas: 5 });
    expect((await observed()).outdatedObjects).toEqual([
      { key: objectKey(deployment), because: 'spec.replicas is 5 instead of 1 (set by editor)' },
    ]);
    await kubernetes.apply({ ...servers(), object: deployment });
    expect((await observed()).outdatedObjects).toEqual([]);
    const live = await createServerPool().read(servers(), 'a look', (server) => readLiveObject(server, deployment));
    expect(live).toMatchObject({ metadata: { labels: { theirs: 'yes' } }, spec: { replicas: 1 } });
  });

  test('an object that the API refuses causes an error that is not retried', async () => {
    const object: KubernetesObject = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'NotAName', namespace: 'default' },
    };
    const { complaint } = await ckeErrorOf(kubernetes.apply({ ...servers(), object }));
    expect(complaint).toMatchObject({ code: 'KubernetesRefused', remedy: 'never' });
    expect(complaint.got).toContain('NotAName');
  });
});

describe('endpoints of the API servers', () => {
  test('are observed as they were set', async () => {
    await kubernetes.setApiEndpoints({ ...servers(), ready: ['10.0.0.12', '10.0.0.11'], notReady: ['10.0.0.13'] });
    expect((await observed()).apiEndpoints).toEqual({ ready: ['10.0.0.11', '10.0.0.12'], notReady: ['10.0.0.13'] });
    const draining = { ready: ['10.0.0.11'], notReady: ['10.0.0.12'], draining: ['10.0.0.12'] };
    await kubernetes.setApiEndpoints({ ...servers(), ...draining });
    expect((await observed()).apiEndpoints).toEqual(draining);
    await kubernetes.setApiEndpoints({ ...servers(), ready: ['10.0.0.11'], notReady: [] });
    expect((await observed()).apiEndpoints).toEqual({ ready: ['10.0.0.11'], notReady: [] });
  });

  test('an address that appears only in the EndpointSlice counts as not ready', async () => {
    await createServerPool().call(servers(), 'a change by hand', ({ send }) =>
      send({
        method: 'PATCH',
        path: endpointSlicePath('default', 'kubernetes'),
        query: { fieldManager: 'somebody' },
        contentType: strategicMergePatch,
        body: { endpoints: [{ addresses: ['10.0.0.11'] }, { addresses: ['10.0.0.99'] }] },
      }),
    );
    expect((await observed()).apiEndpoints).toEqual({ ready: ['10.0.0.11'], notReady: ['10.0.0.99'] });
  });
});

describe('endpoints of etcd', () => {
  test('are empty at first and then observed as they were set; a manual change is detected', async () => {
    expect((await observed()).etcdEndpoints).toEqual({ ready: [], notReady: [] });
    const wanted = { ready: ['10.0.0.11', '10.0.0.12'], notReady: ['10.0.0.13'] };
    await kubernetes.setEtcdEndpoints({ ...servers(), ...wanted });
    expect((await observed()).etcdEndpoints).toEqual(wanted);
    await createServerPool().call(servers(), 'a deletion by hand', ({ send }) =>
      send({ method: 'DELETE', path: endpointSlicePath('kube-system', 'cke-etcd') }),
    );
    expect((await observed()).etcdEndpoints).toEqual({ ready: [], notReady: [] });
  });
});

const liveNode = async () => (await observed()).nodes.find(({ name }) => name === 'worker-9');

function node(fields: Partial<NodeDeclaration>): NodeDeclaration {
  const [cp] = declaration.nodes;
  if (cp === undefined) throw new Error('no node');
  return { ...cp, name: 'worker-9', control_plane: false, ...fields };
}

describe('attributes of a node', () => {
  beforeAll(() =>
    createServerPool().call(servers(), 'registering a node', ({ send }) =>
      send({
        method: 'POST',
        path: corePath('nodes'),
        body: {
          apiVersion: 'v1',
          kind: 'Node',
          metadata: { name: 'worker-9', labels: { theirs: 'yes' } },
          spec: { taints: [{ key: 'theirs', effect: 'NoExecute' }] },
        },
      }),
    ),
  );

  test('our attributes are added and removed, other attributes stay, and ownership is recorded before the change', async () => {
    const wanted = node({
      labels: { ours: '1' },
      annotations: { note: 'x' },
      taints: [{ key: 'gpu', value: '', effect: 'NoSchedule' }],
    });
    let labelsWhenOwnershipRecorded: Record<string, string> | undefined;
    const recordOwned = async () => {
      labelsWhenOwnershipRecorded = (await liveNode())?.labels;
    };
    const owned = await kubernetes.updateNodeAttributes({
      ...servers(),
      declaration,
      node: wanted,
      owned: nothingOwned,
      recordOwned,
    });
    expect(labelsWhenOwnershipRecorded).not.toHaveProperty('ours');
    expect(owned).toEqual({ labels: ['ours'], annotations: ['note'], taints: ['gpu:NoSchedule'] });
    expect(await liveNode()).toMatchObject({ labels: { ours: '1', theirs: 'yes' }, annotations: { note: 'x' } });
    expect((await liveNode())?.taints.map(({ key }) => key)).toEqual(expect.arrayContaining(['theirs', 'gpu']));
    const none = await kubernetes.updateNodeAttributes({
      ...servers(),
      declaration,
      node: node({}),
      owned,
      recordOwned,
    });
    expect(none).toEqual(nothingOwned);
    expect((await liveNode())?.labels).not.toHaveProperty('ours');
    expect((await liveNode())?.taints.map(({ key }) => key)).toContain('theirs');
    expect((await liveNode())?.taints.map(({ key }) => key)).not.toContain('gpu');
  });

  test('concurrent changes by somebody else are not lost', async () => {
    let writes = 0;
    const pool = createServerPool();
    const recordOwned = async () => {
      if (writes++ > 2) return;
      await pool.call(servers(), 'a change by hand', ({ send }) =>
        send({
          method: 'PATCH',
          path: corePath('nodes', { name: 'worker-9' }),
          contentType: strategicMergePatch,
          body: { metadata: { labels: { [`hand-${writes}`]: '1' } } },
        }),
      );
    };
    await kubernetes.updateNodeAttributes({
      ...servers(),
      declaration,
      node: node({ labels: { ours: '2' } }),
      owned: nothingOwned,
      recordOwned,
    });
    expect(writes).toBe(4);
    expect((await liveNode())?.labels).toMatchObject({
      ours: '2',
      'hand-1': '1',
      'hand-2': '1',
      'hand-3': '1',
      theirs: 'yes',
    });
  });

  test('updating an unregistered node causes an error that can be retried', async () => {
    const absent = node({ name: 'worker-10', labels: { a: '1' } });
    const call = kubernetes.updateNodeAttributes({
      ...servers(),
      declaration,
      node: absent,
      owned: nothingOwned,
      recordOwned: async () => {},
    });
    expect((await ckeErrorOf(call)).complaint).toMatchObject({ code: 'KubernetesRefused', remedy: 'retry' });
  });
});

describe('choosing an API server', () => {
  test('the next server is used if the first does not answer', async () => {
    const addresses = [unusedAddress, second.address];
    expect((await kubernetes.observe({ declaration, addresses, credentials })).state).toBe('observed');
  });

  test('a server that presents a certificate from another CA is not used', async () => {
    const { credentials: foreign } = await foreignCredentials();
    const seen = await kubernetes.observe({
      declaration: { ...declaration, name: 'other' },
      addresses: [first.address],
      credentials: { ...credentials, ca: foreign.ca },
    });
    expect(seen.state === 'unobservable' && seen.because).toMatch(/certificate/i);
  });

  test('if no server is available, the error says so and contains no secret', async () => {
    const [object] = builtInObjects({ declaration, upstreams: [] });
    if (object === undefined) throw new Error('no object');
    const error = await ckeErrorOf(kubernetes.apply({ ...servers([unusedAddress]), object }));
    expect(error.complaint).toMatchObject({ code: 'KubernetesUnavailable', remedy: 'retry' });
    expect(JSON.stringify(error.complaint)).not.toContain('PRIVATE KEY');
  });
});

async function foreignCredentials() {
  const other = await startTestEtcd(1);
  try {
    return { credentials: other.credentials };
  } finally {
    await other.down();
  }
}
