import { describe, expect, test } from 'vitest';
import type { DnsHealth, UnreadyPod, PodCounts } from './built-in/pod-health.ts';
import { flannelAnnotation } from './built-in/labels.ts';
import { decide } from '../reconcile/decide.ts';
import { forecast } from '../forecast/forecast.ts';
import { converged } from '../reconcile/testing/fleet.ts';

const serving: PodCounts = { ready: 2, wanted: 2 };
const pod = (change: Partial<UnreadyPod> = {}): UnreadyPod => ({
  name: 'cluster-dns-1',
  node: 'worker-1',
  since: '2025-12-31T23:50:00Z',
  state: 'crashing',
  because: 'exec: "/coredns": operation not permitted',
  ...change,
});

function factsWith(dns: Partial<DnsHealth>, nodesReady: 'true' | 'false' = 'true') {
  const facts = converged();
  const { kubernetes } = facts.observation;
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  kubernetes.dns = { cluster: serving, nodes: serving, ...dns };
  kubernetes.nodes = kubernetes.nodes.map((node) => ({
    ...node,
    ready: nodesReady,
    readyMessage: 'cni plugin not initialized',
  }));
  return { facts, kubernetes };
}

const planWith = (...given: Parameters<typeof factsWith>) => decide(factsWith(...given).facts);

test('one ready CoreDNS pod is enough', () => {
  expect(planWith({ cluster: { ready: 1, wanted: 2 } }).phase).toBe('converged');
});

test('the plan waits while no CoreDNS pod is ready yet', () => {
  const unready = pod({ since: '2025-12-31T23:59:30Z', state: 'creating', because: 'its container is being created' });
  expect(planWith({ cluster: { ready: 0, wanted: 2, idle: unready } })).toMatchObject({
    phase: 'waiting',
    blockers: [],
    waits: [{ on: 'cluster DNS', because: 'pod cluster-dns-1 on worker-1: its container is being created' }],
  });
});

test('the plan waits while no CoreDNS pod exists yet', () => {
  const unready: UnreadyPod = {
    name: 'cluster-dns',
    since: '2025-12-31T23:59:59Z',
    state: 'missing',
    because: 'not yet',
  };
  expect(planWith({ cluster: { ready: 0, wanted: 2, idle: unready } })).toMatchObject({
    waits: [{ because: 'a pod of cluster-dns is missing: not yet', until: 'started' }],
    blockers: [],
  });
});

test.each([
  [
    'admission webhook "pods.example.com" denied the request: no',
    /^exclude kube-system from webhook pods\.example\.com/,
  ],
  ['pods "node-dns-x" is forbidden: exceeded quota: all', /^raise the ResourceQuota of kube-system/],
])('the blocker gives the reason and a fix when node-dns pods are refused: %s', (because, fix) => {
  const unready: UnreadyPod = { name: 'node-dns', since: '2025-12-31T23:50:00Z', state: 'missing', because };
  const [blocker] = planWith({ nodes: { ready: 0, wanted: 6, idle: unready } }).blockers;
  expect(blocker?.because).toContain(because);
  expect(blocker?.fix).toMatch(fix);
  expect(blocker?.fix).toMatch(/kubectl --namespace kube-system rollout restart daemonset node-dns$/);
});

const missingCniBinaryError =
  'plugin type="bridge" failed (add): failed to find plugin "bridge" in path [/opt/cni/bin]';

test.each<[string, Partial<UnreadyPod>, RegExp]>([
  ['keeps crashing', {}, /^kubectl --namespace kube-system logs cluster-dns-1 --all-containers --previous$/],
  [
    'has no image',
    { state: 'pulling', because: 'x509' },
    /^make the registry reachable from worker-1, or correct images.coredns/,
  ],
  ['runs and is not ready', { state: 'running' }, /^kubectl --namespace kube-system logs cluster-dns-1/],
  [
    'lacks a CNI plug-in binary',
    { state: 'creating', because: missingCniBinaryError },
    /^on worker-1: docker run .*cni-plugins/,
  ],
])('a CoreDNS pod that %s for ten minutes is a blocker, with the reason and a fix', (_, change, fix) => {
  const unready = pod(change);
  const { phase, waits, blockers } = planWith({ cluster: { ready: 0, wanted: 2, idle: unready } });
  expect({ phase, waits }).toEqual({ phase: 'waiting', waits: [] });
  expect(blockers).toMatchObject([{ gate: 'dns-not-serving', code: 'NotHealthy' }]);
  expect(blockers[0]?.because).toBe(`cluster DNS is not working: pod cluster-dns-1 on worker-1: ${unready.because}`);
  expect(blockers[0]?.fix).toMatch(fix);
});

test('an outdated DNS Deployment is updated before a blocker is reported, and the forecast is that the cluster converges', () => {
  const { facts, kubernetes } = factsWith({ cluster: { ready: 0, wanted: 2, idle: pod() } });
  kubernetes.outdatedObjects = [{ key: 'Deployment/kube-system/cluster-dns', because: 'capabilities' }];
  expect(decide(facts)).toMatchObject({ steps: [{ kind: 'apply-objects' }], blockers: [] });
  expect(forecast(facts).ends).toBe('then the cluster is as declared');
});

test('a node without a working DNS cache is a blocker, because its pods can’t resolve names', () => {
  const { phase, blockers } = planWith({ nodes: { ready: 5, wanted: 6, idle: pod({ name: 'node-dns-1' }) } });
  expect(phase).toBe('waiting');
  expect(blockers[0]?.because).toMatch(/^the DNS cache is not working on some nodes: pod node-dns-1 on worker-1/);
});

test('the cluster is converged if the DNS cache is missing only on a node that is down', () => {
  expect(planWith({ nodes: { ready: 5, wanted: 6 } }).phase).toBe('converged');
});

test('if a third-party CNI binary is missing, the fix points to the network plug-in', () => {
  const unready = pod({ state: 'creating', because: missingCniBinaryError.replaceAll('"bridge"', '"calico"') });
  expect(planWith({ cluster: { ready: 0, wanted: 2, idle: unready } }).blockers[0]?.fix).toMatch(
    /network plug-in on worker-1/,
  );
});

test('when no node is Ready, the nodes are reported and DNS is not', () => {
  const { blockers } = planWith({ cluster: { ready: 0, wanted: 2, idle: pod() } }, 'false');
  expect(new Set(blockers.map(({ gate }) => gate))).toEqual(new Set(['node-not-ready']));
});

describe('the pod network', () => {
  const flannelPod = pod({ name: 'flannel-1', state: 'pulling', because: 'not found' });
  const planWithNetwork = (idle: UnreadyPod, nodesReady: 'true' | 'false' = 'true', readySince?: string) => {
    const { facts, kubernetes } = factsWith({ cluster: { ready: 0, wanted: 2, idle: pod() } }, nodesReady);
    kubernetes.network = { network: 'flannel', ready: 4, wanted: 5, idle };
    if (readySince) kubernetes.nodes = kubernetes.nodes.map((node) => ({ ...node, readySince }));
    return decide(facts);
  };

  test('blocks while a pod can’t start, and DNS is not reported beside it', () => {
    expect(planWithNetwork(flannelPod).blockers).toMatchObject([
      { gate: 'network-not-serving', code: 'NotHealthy', fix: expect.stringContaining('images.flannel') as string },
    ]);
  });

  test('is reported although no node is Ready without it', () => {
    expect(planWithNetwork(flannelPod, 'false').blockers.map(({ gate }) => gate)).toContain('network-not-serving');
  });

  test('is waited for on a node that has just come back', () => {
    expect(planWithNetwork(flannelPod, 'true', '2025-12-31T23:59:30Z')).toMatchObject({
      blockers: [],
      waits: [{ on: 'the pod network', until: 'started' }],
    });
  });

  test('gets more time while its image is on the way', () => {
    const since = '2025-12-31T23:55:00Z';
    expect(planWithNetwork({ ...flannelPod, since, state: 'downloading' }).blockers).toEqual([]);
    expect(planWithNetwork({ ...flannelPod, since, state: 'creating' }).blockers).toHaveLength(1);
  });
});

test('Flannel’s CNI configuration is installed only on nodes where flanneld has run, and the forecast expects that on all', () => {
  const { facts, kubernetes } = factsWith({});
  facts.declaration = { ...facts.declaration, network: 'flannel' };
  const [first] = kubernetes.nodes;
  if (first !== undefined) first.annotations[flannelAnnotation] = 'true';
  expect(decide(facts).steps).toMatchObject([{ kind: 'install-cni-configuration', targets: [{ node: first?.name }] }]);
  kubernetes.outdatedObjects = [{ key: 'DaemonSet/kube-system/flannel', because: 'it is missing' }];
  const forecastText = JSON.stringify(forecast(facts));
  expect(forecastText).toContain('install the CNI configuration on cp-2, cp-3, worker-1');
});

test('flanneld is restarted on a node that has registered again', () => {
  const { facts, kubernetes } = factsWith({});
  kubernetes.network = { network: 'flannel', ready: 5, wanted: 5, unannounced: ['worker-1'] };
  expect(decide(facts).steps).toMatchObject([{ kind: 'restart-flannel', targets: [{ node: 'worker-1' }] }]);
});
