import { expect, test } from 'vitest';
import { accepted, document, nodes, withKms } from '../../declaration/testing/minimal.ts';
import { type NodeRequirements, requirementsOf, requirementsToPrepareFor } from './requirements.ts';

const config = 'apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration';
const declaration = accepted(
  document({
    version: 'kubernetes_version: 1.35.0',
    defaults: 'defaults: 1',
    ...nodes(
      'address: 10.0.0.11, user: cke, control_plane: true',
      'address: 10.0.0.21, user: cke',
      'address: 10.0.0.22, user: cke, pool: other',
    ),
    pools: `pools:
  - name: other
    kubelet:
      config: {${config}, failSwapOn: false, failCgroupV1: false}
      cri_endpoint: unix:///run/crio/crio.sock
      cni_conf_file: {name: a.conf, content: '{"name":"a","type": "bridge"}'}`,
  }),
);

test('a node’s requirements follow from the settings of its pool', () => {
  const [, worker, poolMember] = declaration.nodes.map((node) => requirementsOf(declaration, node));
  expect(worker).toMatchObject({
    swap: 'refused',
    cgroup: 'only version 2',
    criSocket: '/run/containerd/containerd.sock',
  });
  expect(poolMember).toMatchObject({ swap: 'tolerated', cgroup: 'any version', criSocket: '/run/crio/crio.sock' });
});

test('a firewall must let this program reach the components’ health ports', () => {
  const [controlPlane, worker] = declaration.nodes.map((node) => requirementsOf(declaration, node).healthPorts);
  expect(controlPlane?.toSorted()).toEqual([10248, 10249, 10257, 10259]);
  expect(worker?.toSorted()).toEqual([10248, 10249]);
});

test.each([
  ['a node whose cni_conf_file uses the bridge plugin', 2, true, true],
  ['a node whose pod network comes from an add-on, such as Flannel', 1, false, true],
])(
  'br_netfilter for %s: does "apply" require it, and does "nodes prepare" load it?',
  (_which, index, applyRequiresIt, prepareLoadsIt) => {
    const node = declaration.nodes[index]!;
    const needsBrNetfilter = ({ settings }: NodeRequirements) =>
      settings.some(({ module }) => module === 'br_netfilter');
    expect(
      [requirementsOf, requirementsToPrepareFor].map((getRequirements) =>
        needsBrNetfilter(getRequirements(declaration, node)),
      ),
    ).toEqual([applyRequiresIt, prepareLoadsIt]);
  },
);

test('a firewall need not open health ports that listen on the loopback interface', () => {
  const withDefaults2 = accepted(document({ defaults: 'defaults: 2', ...withKms }));
  const healthPorts = withDefaults2.nodes.map((node) => requirementsOf(withDefaults2, node).healthPorts);
  expect(healthPorts).toEqual([[], []]);
});

test.each([
  ['the default', {}, ['unbound']],
  ['with the exporter', { exporter: 'dns_exporter: true' }, ['unbound', 'unbound-exporter']],
  ['from a mirror', { images: 'images: {registry_mirror: mirror.example.com/k8s}' }, ['unbound']],
  ['the user’s own', { images: "images: {unbound: 'example.com/unbound:1.25'}" }, []],
])('which images exist only for amd64? %s', (_which, fields, names) => {
  const one = accepted(document(fields));
  expect(requirementsOf(one, one.nodes[0]!).amd64Images).toEqual(names);
});

test('"nodes prepare" wants the mirror’s pause image and an open packet filter; "apply" does not', () => {
  const one = accepted(document({ images: 'images: {registry_mirror: mirror.example.com}' }));
  const [toApply, toPrepare] = [requirementsOf, requirementsToPrepareFor].map((of) => of(one, one.nodes[0]!));
  expect([toApply?.pauseImage, toApply?.packetFilter]).toEqual([undefined, undefined]);
  expect(toPrepare).toMatchObject({
    pauseImage: { image: one.images.pause, needsLogin: false },
    packetFilter: { forwarding: 'must be open' },
  });
});
