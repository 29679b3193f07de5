import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { apiServiceAddress, clusterDomain } from '../cluster-addresses.ts';
import { defaultKubernetesVersion } from '../versions/minors.ts';
import { nodeNamed, workerNodesOf, controlPlaneNames } from '../nodes.ts';
import { parseDeclaration } from './parse.ts';
import { accepted, document, nodes, options, refused, worker } from '../testing/minimal.ts';

const example = (name: string) => readFileSync(new URL(`../../../examples/${name}.yaml`, import.meta.url));

describe('the examples', () => {
  test.each(['demo', 'production'])('%s.yaml is valid and gives no warning', (name) => {
    expect(parseDeclaration(example(name))).toMatchObject({ outcome: 'accepted', warnings: [] });
  });

  test('the demo has three control planes and two worker nodes', () => {
    const demo = accepted(example('demo').toString());
    expect(controlPlaneNames(demo)).toEqual(['cp-1', 'cp-2', 'cp-3']);
    expect(workerNodesOf(demo).map(({ name }) => name)).toEqual(['worker-1', 'worker-2']);
  });
});

describe('default values', () => {
  const declaration = accepted(document());

  test('default names, ports and addresses are derived from other fields', () => {
    const plain = accepted(
      document({ ...nodes('address: 10.0.0.5, user: a, control_plane: true'), x: 'ssh: {port: 2222}' }),
    );
    expect(plain.nodes[0]).toMatchObject({ name: '10.0.0.5', ssh: { port: 2222 }, labels: {}, taints: [] });
    expect(nodeNamed(declaration, 'cp-1')?.address).toBe('10.0.0.11');
    expect(apiServiceAddress(declaration)).toBe('10.96.0.1');
    expect(declaration.cluster_dns_address).toBe('10.96.0.10');
    expect(clusterDomain(declaration)).toBe('cluster.local');
    expect(declaration.constraints.control_plane_count).toBe(1);
  });

  test('the default images depend on the Kubernetes version', () => {
    const { images } = accepted(document({ x: 'kubernetes_version: 1.34.5' }));
    expect(images['kube-apiserver']).toBe('registry.k8s.io/kube-apiserver:v1.34.5');
    expect(images.kubelet).toBe('ghcr.io/siderolabs/kubelet:v1.34.5');
    expect(images.etcd).toBe('quay.io/coreos/etcd:v3.6.16');
    expect(declaration.images.kubelet).toBe(`ghcr.io/siderolabs/kubelet:v${defaultKubernetesVersion}`);
  });

  test('a mirror replaces the registry of default images, but not of an image that is set explicitly', () => {
    const digest = `sha256:${'0'.repeat(64)}`;
    const { images } = accepted(
      document({ x: `images: {registry_mirror: '10.0.0.9:5000/k8s', coredns: 'example.com/dns:1@${digest}'}` }),
    );
    expect(images['kube-proxy']).toBe(`10.0.0.9:5000/k8s/kube-proxy:v${defaultKubernetesVersion}`);
    expect(images.rivers).toBe('10.0.0.9:5000/k8s/library/haproxy:3.0.25');
    expect(images.coredns).toBe(`example.com/dns:1@${digest}`);
  });

  test('a short certificate lifetime lowers the default of renew_before_hours', () => {
    expect(accepted(document({ x: 'certificates: {lifetime_hours: 24}' })).certificates.renew_before_hours).toBe(8);
  });

  test('a declaration survives a JSON round trip, because it is transmitted as JSON', () => {
    expect(JSON.parse(JSON.stringify(declaration))).toEqual(declaration);
  });
});

describe('input that is accepted without a warning', () => {
  // prettier-ignore
  const cases = [
    { title: 'merge keys and anchors', source: document(nodes('<<: &n {user: cke}, address: 10.0.0.1, control_plane: true', '<<: *n, address: 10.0.0.2')) },
    { title: 'null in place of a list, which Cybozu’s CKE accepts too', source: document({ x: 'dns_servers:\noptions:\n  kubelet:\n    extra_args:\n' }) },
    { title: 'kube-proxy with nftables', source: document(options('kube-proxy', 'config: {apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration, mode: nftables}')) },
    { title: 'a boolean flag without value', source: document(options('kube-api', 'extra_args: [--profiling, -v=2]')) },
    { title: 'the flags that Cybozu’s CKE has for rivers', source: document(options('rivers', 'extra_args: [--check-interval=5s]')) },
    { title: 'the role labels of Cybozu’s CKE', source: document(worker("address: 10.0.0.2, user: cke, labels: {cke.cybozu.com/role: worker, node-role.kubernetes.io/worker: ''}")) },
    { title: 'JSON', source: JSON.stringify({ name: 'j', service_subnet: '10.96.0.0/16', nodes: [{ address: '10.0.0.1', user: 'a', control_plane: true }] }) },
    { title: 'a public host key line', source: document(worker('address: 10.0.0.2, user: cke, ssh: {host_key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGZjZ2hqa2xtbm9wcXJzdHV2d3h5ejAxMjM0NTY3ODk}')) },
    { title: 'etcd’s volume name and heartbeat interval', source: document(options('etcd', 'volume_name: data, extra_args: [--heartbeat-interval=200, --election-timeout=2000]')) },
    { title: 'IPv6', source: document({ ...nodes("address: 'fd00::1', user: a, control_plane: true"), service_subnet: "service_subnet: 'fd01::/112'" }) },
  ];

  test.each(cases)('$title', ({ source }) => {
    expect(parseDeclaration(source)).toMatchObject({ outcome: 'accepted', warnings: [] });
  });
});

describe('the problem report for an invalid document', () => {
  const secret = 'hvs.CAESIJlU9JMYEhOPYv4igdhm9PnZDrab';

  test('names all problems at once, in the order of the file, with their lines', () => {
    const problems = refused(
      'name: A_B\nnodez: 1\nservice_subnet: 10.0.0.0/30\nnodes:\n  - {address: 1.2.3, user: -x}\n',
    );
    expect(problems.map(({ line, path }) => `${line} ${path}`)).toEqual([
      '1 /name',
      '2 /nodez',
      '3 /service_subnet',
      '4 /nodes',
      '5 /nodes/0/address',
      '5 /nodes/0/user',
    ]);
  });

  test.each([
    ['as a value', document({ x: `kubernetes_version: ${secret}` })],
    ['as a key', document({ x: `${secret}: 1` })],
    ['in a list', document(options('kubelet', `extra_args: ['--x=${secret}']`))],
    ['in a field named like a secret', document({ x: `vault_token: ${secret}` })],
    ['as an environment variable', document(options('kubelet', `extra_env: {MY_TOKEN: ${secret}}`))],
    ['in broken YAML', `name: [${secret}\n`],
    ['as alias', `name: *${secret}\n`],
    ['in a tag', `name: !${secret} x\n`],
  ])('never echoes a secret that appears %s', (_, source) => {
    expect(JSON.stringify(refused(source))).not.toContain(secret.slice(4, 20));
  });

  test('stops after a hundred problems and says how many there are', () => {
    const problems = refused(
      document({ x: Array.from({ length: 150 }, (_, index) => `unknown${index}: 1`).join('\n') }),
    );
    expect(problems).toHaveLength(101);
    expect(problems.at(-1)?.got).toBe('50 more problems');
  });
});
