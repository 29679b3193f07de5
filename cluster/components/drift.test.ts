import { expect, test } from 'vitest';
import { canonicalJson } from '../canonical.ts';
import { defaultKubernetesVersion } from '../declaration/versions/minors.ts';
import { accepted, document, nodes, options } from '../declaration/testing/minimal.ts';
import type { Component } from './component.ts';
import { componentSpec } from './component-spec.ts';
import { explainDrift } from './drift.ts';

function specOf(component: Component, fields: Record<string, string>) {
  const declaration = accepted(document(fields));
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  return componentSpec({ declaration, node, component });
}

const kubeletConfig = (fields: string) =>
  options('kubelet', `config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, ${fields}}`);
const cp = (index: number) => `address: 10.0.0.1${index}, hostname: cp-${index}, user: cke, control_plane: true`;

const longGates = 'CoherentCacheReads=true,MutatingPolicyAdmission=true';

const rows: [string, Component, Record<string, string>, Record<string, string>, string | undefined][] = [
  ['nothing', 'kubelet', {}, {}, undefined],
  [
    'the worker nodes (rivers is not affected)',
    'rivers',
    nodes(cp(1)),
    nodes(cp(1), 'address: 10.0.0.30, user: cke'),
    undefined,
  ],
  [
    'an argument’s value',
    'kube-scheduler',
    options('kube-scheduler', 'extra_args: ["--v=2"]'),
    options('kube-scheduler', 'extra_args: ["--v=4"]'),
    'args: --v=2 → --v=4',
  ],
  [
    'the end of a long argument',
    'kube-apiserver',
    options('kube-api', `extra_args: ["--feature-gates=${longGates},WatchList=false"]`),
    options('kube-api', `extra_args: ["--feature-gates=${longGates},WatchList=true"]`),
    'args: --feature-gates=Cohe…Admission=true,WatchList=false → --feature-gates=Cohe…Admission=true,WatchList=true',
  ],
  [
    'the SELinux label of a mount',
    'kube-scheduler',
    options('kube-scheduler', 'extra_binds: [{source: /a, destination: /a, read_only: true}]'),
    options('kube-scheduler', 'extra_binds: [{source: /a, destination: /a, read_only: true, selinux_label: z}]'),
    'mounts: /a ro created → /a ro created selinux_label=z',
  ],
  [
    'the arguments (one added)',
    'kube-scheduler',
    {},
    options('kube-scheduler', 'extra_args: ["--v=4"]'),
    'args: --v=4 added',
  ],
  [
    'the arguments (one removed)',
    'kube-scheduler',
    options('kube-scheduler', 'extra_args: ["--v=4"]'),
    {},
    'args: --v=4 removed',
  ],
  [
    'the image',
    'kubelet',
    {},
    { images: 'images: {kubelet: "registry.example/kubelet:v1.37.9"}' },
    `image: ghcr.io/siderolabs/kubelet:v${defaultKubernetesVersion} → registry.example/kubelet:v1.37.9`,
  ],
  [
    'a field of the configuration',
    'kubelet',
    kubeletConfig('maxPods: 110'),
    kubeletConfig('maxPods: 50'),
    'file /etc/kubernetes/kubelet/config.yml: maxPods 110 → 50',
  ],
  [
    'an environment variable (its value is not shown)',
    'kubelet',
    {},
    options('kubelet', 'extra_env: {HTTPS_PROXY: "http://proxy:3128"}'),
    'env: HTTPS_PROXY changed',
  ],
  [
    'a bind mount',
    'kubelet',
    {},
    options('kubelet', 'extra_binds: [{source: /data, destination: /data}]'),
    // The mount `/data rw created` was added. `created` means that Docker creates the source directory if it is missing.
    'mounts: /data rw created added',
  ],
  [
    'the control planes (the upstreams of rivers)',
    'rivers',
    nodes(cp(1)),
    nodes(cp(1), cp(2), cp(3)),
    'file /etc/rivers/rivers/haproxy.cfg: server cp-2 10.0.0.12:6443 tcp-ut 5000ms added, server cp-3 10.0.0.13:6443 tcp-ut 5000ms added, server cp-2_unchecked 10.0…',
  ],
  [
    'the lifetime of certificates',
    'kube-proxy',
    {},
    { certificates: 'certificates: {lifetime_hours: 800}' },
    undefined,
  ],
];

test.each(rows)('the drift explanation, if any, for a change of %s', (_, component, before, after, expected) => {
  const label = canonicalJson(specOf(component, before));
  expect(explainDrift(specOf(component, after), label)).toBe(expected);
});

test('a kube-proxy container from an earlier release of this program is recreated because its root filesystem is read-only', () => {
  const wanted = specOf('kube-proxy', {});
  const { root_filesystem: _, ...container } = wanted.container;
  expect(explainDrift(wanted, canonicalJson({ ...wanted, container }))).toBe('root_filesystem: read-only → writable');
});

test('a change of renew_before_hours is not drift', () => {
  const label = canonicalJson(
    specOf('kubelet', { certificates: 'certificates: {lifetime_hours: 800, renew_before_hours: 300}' }),
  );
  const wanted = specOf('kubelet', { certificates: 'certificates: {lifetime_hours: 800, renew_before_hours: 400}' });
  expect(explainDrift(wanted, label)).toBeUndefined();
});

test.each([
  ['no spec label', undefined],
  ['a spec label that is not JSON', 'etcd'],
  ['a spec label whose JSON is not a spec', '{"container":{}}'],
])('a container with %s has drifted', (_, label) => {
  expect(explainDrift(specOf('kubelet', {}), label)).toMatch(/specification/);
});

test('the explanation of many differences is at most 160 characters long', () => {
  const many = options(
    'kubelet',
    `extra_args: [${Array.from({ length: 9 }, (_, n) => `"--flag-number-${n}=${'x'.repeat(9)}"`).join(', ')}]`,
  );
  const explanation = explainDrift(specOf('kubelet', many), canonicalJson(specOf('kubelet', {})));
  expect(explanation?.length).toBeLessThanOrEqual(160);
  expect(explanation).toContain('more');
});
