import { expect, test } from 'vitest';
import { accepted, document, fleet } from '../../declaration/testing/minimal.ts';
import { objectKey } from '../kubernetes-object.ts';
import { builtInObjects } from './built-in-objects.ts';
import { corefile } from './corefile.ts';
import { builtInLabels } from './labels.ts';
import { unboundConf } from './unbound-conf.ts';

const declaration = accepted(document(fleet(3, 2)));
const objects = builtInObjects({ declaration, upstreams: [] });

test('each built-in object has a unique key, and workloads come last', () => {
  expect(objects.map(objectKey)).toEqual([
    'ClusterRole/system:kube-apiserver-to-kubelet',
    'ClusterRoleBinding/system:kube-apiserver',
    'ClusterRoleBinding/cke:administrators',
    'Service/kube-system/cke-etcd',
    'ServiceAccount/kube-system/cke-cluster-dns',
    'ClusterRole/system:cluster-dns',
    'ClusterRoleBinding/system:cluster-dns',
    'ConfigMap/kube-system/cluster-dns',
    'Service/kube-system/cluster-dns',
    'PodDisruptionBudget/kube-system/cluster-dns-pdb',
    'ConfigMap/kube-system/node-dns',
    'Deployment/kube-system/cluster-dns',
    'DaemonSet/kube-system/node-dns',
  ]);
});

test('the group used in kubeconfigs is bound to cluster-admin with "defaults: 2", but not with "defaults: 1"', () => {
  const bindingWith = (defaults: number) => {
    const withDefaults = accepted(document({ ...fleet(1), defaults: `defaults: ${defaults}` }));
    return builtInObjects({ declaration: withDefaults, upstreams: [] }).find(
      ({ metadata }) => metadata.name === 'cke:administrators',
    );
  };
  expect(bindingWith(1)).toBeUndefined();
  expect(bindingWith(2)).toMatchObject({
    kind: 'ClusterRoleBinding',
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'Group', name: 'cke:administrators' }],
  });
});

test('each built-in object has the label that is used to list built-in objects', () => {
  for (const { metadata } of objects) expect(metadata.labels).toMatchObject(builtInLabels);
});

test('changing the upstream DNS server changes both DNS ConfigMaps, but no pod spec', () => {
  const other = builtInObjects({ declaration, upstreams: ['10.9.9.9'] });
  const changed = other.filter((one, index) => JSON.stringify(one) !== JSON.stringify(objects[index]));
  expect(changed.map(objectKey)).toEqual(['ConfigMap/kube-system/cluster-dns', 'ConfigMap/kube-system/node-dns']);
});

test('dns_exporter adds a container that declares no port, so that an old and a new pod can share a node during a rollout', () => {
  const withExporter = accepted(document({ ...fleet(3, 2), dns: 'dns_exporter: true' }));
  const exporterObjects = builtInObjects({ declaration: withExporter, upstreams: [] });
  const daemonSetJson = (all: typeof objects) => JSON.stringify(all.find(({ kind }) => kind === 'DaemonSet'));
  expect(daemonSetJson(objects)).not.toContain('exporter');
  expect(daemonSetJson(exporterObjects)).toContain(
    '"args":["-unbound.host=unix:///run/unbound/control.sock","-web.reuse-port=true"]',
  );
  expect(daemonSetJson(exporterObjects)).not.toContain('ports');
});

test('CoreDNS gets NET_BIND_SERVICE, because its binary has that file capability and cannot be executed without it', () => {
  const coredns = objects.find(({ kind }) => kind === 'Deployment');
  expect(JSON.stringify(coredns)).toContain('"capabilities":{"add":["NET_BIND_SERVICE"],"drop":["ALL"]}');
});

test('when CoreDNS fails, its last log lines become its termination message', () => {
  const coredns = objects.find(({ kind }) => kind === 'Deployment');
  expect(JSON.stringify(coredns)).toContain('"terminationMessagePolicy":"FallbackToLogsOnError"');
});

test('the exporter runs as the owner of the control socket of Unbound', () => {
  const withExporter = accepted(document({ ...fleet(3, 2), dns: 'dns_exporter: true' }));
  const daemonSet = builtInObjects({ declaration: withExporter, upstreams: [] }).find(
    ({ kind }) => kind === 'DaemonSet',
  );
  expect(JSON.stringify(daemonSet)).toContain('"runAsGroup":0,"runAsUser":0');
});

test('a single-node cluster has one CoreDNS replica, because a second could not be scheduled', () => {
  const single = builtInObjects({ declaration: accepted(document(fleet(1))), upstreams: [] });
  expect(single.find(({ kind }) => kind === 'Deployment')).toMatchObject({ spec: { replicas: 1 } });
  expect(objects.find(({ kind }) => kind === 'Deployment')).toMatchObject({ spec: { replicas: 2 } });
});

test.each([
  {
    upstreams: ['10.9.9.9', '10.9.9.8'],
    coredns: /forward \. 10\.9\.9\.9 10\.9\.9\.8$/m,
    unbound: /name: "\."\n  forward-addr: 10\.9\.9\.9\n  forward-addr: 10\.9\.9\.8$/m,
  },
  { upstreams: [], coredns: /^(?![^]*forward)/, unbound: /^include: "\/run\/unbound\/node-upstreams\.conf"$/m },
])('forwarding of queries for external names when the upstreams are $upstreams', ({ upstreams, coredns, unbound }) => {
  expect(corefile({ declaration, upstreams })).toMatch(coredns);
  expect(unboundConf({ declaration, upstreams })).toMatch(unbound);
});

test('the DNS servers use the kubelet’s clusterDomain', () => {
  const withDomain = accepted(
    document({
      ...fleet(1),
      x: 'options: {kubelet: {config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, clusterDomain: k.example.com}}}',
    }),
  );
  expect(corefile({ declaration: withDomain, upstreams: [] })).toContain(
    'kubernetes k.example.com in-addr.arpa ip6.arpa {',
  );
  expect(unboundConf({ declaration: withDomain, upstreams: [] })).toContain(
    'name: "k.example.com"\n  stub-addr: 10.96.0.10',
  );
});
