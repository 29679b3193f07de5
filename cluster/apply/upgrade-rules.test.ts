import { expect, test } from 'vitest';
import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import type { EtcdView, NodeView } from '../view.ts';
import { declare } from '../reconcile/testing/fleet.ts';
import { validateChange } from '../declaration/rules/changes.ts';
import { judgeObservedUpgrade, allowSafeEtcdDowngrade, allowRevertOfUnusedVersion } from './upgrade-rules.ts';

const declarationWithVersion = (kubernetes_version: string): Declaration => ({ ...declare(), kubernetes_version });

function node(
  name: string,
  versions: Partial<Record<Component, string>>,
  reachable: NodeView['reachable'] = 'yes',
): NodeView {
  const components = Object.entries(versions).map(([component, version]) => ({
    component: component as Component,
    state: 'running' as const,
    upSeconds: 9,
    health: 'healthy',
    version,
  }));
  const role = name.startsWith('cp-') ? 'control-plane' : 'worker';
  return { name, address: '10.0.0.1', role, reachable, ready: 'true', components };
}

const apiServerOn = (name: string, version: string) => node(name, { 'kube-apiserver': version });
const unreachable = { because: 'no route' };
const voterOn = (name: string) => ({ node: name, id: name, role: 'voter', sync: 'synced', leader: 'follower' });
const twoVoters: EtcdView = { state: 'observed', members: [voterOn('cp-1'), voterOn('cp-2')] };

test('an API server that is being removed counts for version skew until it is gone, because it writes to the same etcd', () => {
  const view = { nodes: [apiServerOn('cp-1', 'v1.34.4')], leaving: [apiServerOn('cp-2', 'v1.33.13')], etcd: twoVoters };
  const problems = judgeObservedUpgrade({
    accepted: declarationWithVersion('1.34.4'),
    proposed: declarationWithVersion('1.35.0'),
    view,
  });
  expect(problems.map(({ hint }) => hint).join()).toContain('kube-apiserver on cp-2 runs v1.33.13');
});

test.each<[question: string, etcd: EtcdView, expectedProblem: RegExp]>([
  [
    'blocks an upgrade while it is an etcd voter, because its version is unknown',
    { state: 'observed', members: [voterOn('cp-1'), voterOn('cp-2')] },
    /cp-2 can’t be observed/,
  ],
  [
    'blocks an upgrade while its etcd membership is unknown',
    { state: 'unobservable', because: 'no quorum' },
    /cp-2 can’t be observed/,
  ],
  [
    'does not block an upgrade once it is no longer an etcd voter',
    { state: 'observed', members: [voterOn('cp-1')] },
    /^$/,
  ],
])('an unreachable control plane that is being removed %s', (_question, etcd, expectedProblem) => {
  const view = { nodes: [apiServerOn('cp-1', 'v1.34.4')], leaving: [node('cp-2', {}, unreachable)], etcd };
  const problems = judgeObservedUpgrade({
    accepted: declarationWithVersion('1.34.4'),
    proposed: declarationWithVersion('1.35.0'),
    view,
  });
  expect(problems.map(({ hint }) => hint).join()).toMatch(expectedProblem);
});

test.each<[question: string, to: string, secondMemberVersion: string, expectedProblem: RegExp | undefined]>([
  ['an upgrade is accepted when every member runs the previous minor version', 'v3.8.0', 'v3.7.1', undefined],
  [
    'an upgrade is refused while a member has not finished the previous upgrade',
    'v3.8.0',
    'v3.6.16',
    /etcd on cp-2 runs v3\.6\.16: it would be 2 minors/,
  ],
  ['a patch upgrade is accepted without a skew check', 'v3.7.1', 'v3.6.16', undefined],
])('etcd, S-05: %s', (_question, to, secondMemberVersion, expectedProblem) => {
  const images = (tag: string) => ({ ...declarationWithVersion('1.34.4').images, etcd: `quay.io/coreos/etcd:${tag}` });
  const problems = judgeObservedUpgrade({
    accepted: { ...declarationWithVersion('1.34.4'), images: images('v3.7.0') },
    proposed: { ...declarationWithVersion('1.34.4'), images: images(to) },
    view: { nodes: [node('cp-1', { etcd: 'v3.7.0' }), node('cp-2', { etcd: secondMemberVersion })], etcd: twoVoters },
  });
  if (expectedProblem === undefined) expect(problems).toEqual([]);
  else expect(problems.map(({ path, hint }) => `${path} ${hint}`).join()).toMatch(expectedProblem);
});

test.each<[question: string, to: string, nodes: NodeView[], expectedProblem: RegExp | undefined]>([
  [
    'an upgrade is accepted when every API server runs the previous minor version',
    '1.35.0',
    [apiServerOn('cp-1', 'v1.34.4'), apiServerOn('cp-2', 'v1.34.2')],
    undefined,
  ],
  [
    'an upgrade is refused while an API server has not finished the previous upgrade',
    '1.35.0',
    [apiServerOn('cp-1', 'v1.34.4'), apiServerOn('cp-2', 'v1.33.13')],
    /kube-apiserver on cp-2 runs v1\.33\.13: it would be 2 minors behind 1\.35, and at most 1 are allowed/,
  ],
  [
    'an upgrade is refused while a scheduler has not finished the previous upgrade',
    '1.35.0',
    [node('cp-1', { 'kube-apiserver': 'v1.34.4', 'kube-scheduler': 'v1.33.13' })],
    /kube-scheduler on cp-1 runs v1\.33\.13/,
  ],
  [
    'an upgrade is accepted if a kubelet would be two minor versions behind, because three are allowed',
    '1.35.0',
    [apiServerOn('cp-1', 'v1.34.4'), node('worker-1', { kubelet: 'v1.33.13' })],
    undefined,
  ],
  [
    'an upgrade is refused if a kubelet would be four minor versions behind',
    '1.35.0',
    [apiServerOn('cp-1', 'v1.34.4'), node('worker-1', { kubelet: 'v1.31.2' })],
    /kubelet on worker-1 runs v1\.31\.2: it would be 4 minors behind 1\.35/,
  ],
  [
    'an upgrade is refused while a control plane can’t be observed',
    '1.35.0',
    [apiServerOn('cp-1', 'v1.34.4'), node('cp-2', {}, unreachable)],
    /cp-2 can’t be observed/,
  ],
  [
    'an upgrade is accepted while a worker node can’t be observed',
    '1.35.0',
    [apiServerOn('cp-1', 'v1.34.4'), node('worker-1', {}, unreachable)],
    undefined,
  ],
  ['a patch upgrade is accepted without a skew check', '1.34.9', [node('cp-2', {}, unreachable)], undefined],
  [
    'an image whose tag is not a version number is not checked',
    '1.35.0',
    [node('cp-1', { 'kube-apiserver': 'latest' })],
    undefined,
  ],
])('%s', (_question, to, nodes, expectedProblem) => {
  const problems = judgeObservedUpgrade({
    accepted: declarationWithVersion('1.34.4'),
    proposed: declarationWithVersion(to),
    view: { nodes, etcd: twoVoters },
  });
  if (expectedProblem === undefined) expect(problems).toEqual([]);
  else expect(problems.map(({ path, hint }) => `${path} ${hint}`).join()).toMatch(expectedProblem);
});

const worker = (name: string, reported: Pick<NodeView, 'runtime' | 'system'>) => ({
  ...node(name, { kubelet: 'v1.37.3' }),
  ...reported,
});
const debian = { runtime: 'containerd://1.7.24', system: 'Debian GNU/Linux 13 (trixie)' };

test.each<
  [question: string, change: [from: string, to: string], nodes: NodeView[], expectedProblem: RegExp | undefined]
>([
  ['Kubernetes 1.37 is accepted with containerd 1.7', ['1.36.8', '1.37.3'], [worker('worker-1', debian)], undefined],
  [
    'Kubernetes 1.38 is refused with containerd 1.7; the hint names the nodes, their runtime and the upgrade command',
    ['1.37.3', '1.38.0'],
    [worker('worker-1', debian), worker('worker-2', debian)],
    /^\/kubernetes_version 2 nodes have containerd 1\.7\.24 on Debian.*: worker-1, worker-2\n.*apt-get.* containerd\.io\n.*--upgrade-runtime$/s,
  ],
  [
    'Kubernetes 1.38 is accepted with containerd 2.1',
    ['1.37.3', '1.38.0'],
    [worker('worker-1', { ...debian, runtime: 'containerd://2.1.5' })],
    undefined,
  ],
  [
    'the upgrade is refused if Kubernetes does not report the runtime of a node',
    ['1.37.3', '1.38.0'],
    [worker('worker-1', {})],
    /worker-1: Kubernetes does not report which container runtime/,
  ],
  ['a node that was never set up is ignored', ['1.37.3', '1.38.0'], [node('worker-1', {})], undefined],
  ['a node that the same change removes is ignored', ['1.37.3', '1.38.0'], [worker('worker-9', debian)], undefined],
  [
    'the runtime is not checked if the cluster already runs 1.38',
    ['1.38.0', '1.38.1'],
    [worker('worker-1', debian)],
    undefined,
  ],
])('the container runtime: %s', (_question, [from, to], nodes, expectedProblem) => {
  const problems = judgeObservedUpgrade({
    accepted: declarationWithVersion(from),
    proposed: declarationWithVersion(to),
    view: { nodes, etcd: twoVoters },
  });
  if (expectedProblem === undefined) expect(problems).toEqual([]);
  else expect(problems.map(({ path, hint }) => `${path} ${hint}`).join()).toMatch(expectedProblem);
});

const allowingCgroupV1 = (version: string): Declaration => {
  const config = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', failCgroupV1: false };
  const { options, ...rest } = declarationWithVersion(version);
  return { ...rest, options: { ...options, kubelet: { ...options.kubelet, config } } };
};

test.each<[question: string, proposed: Declaration, cgroupVersion: string, expectedProblem: RegExp | undefined]>([
  [
    'Kubernetes 1.35 is refused with cgroup v1',
    declarationWithVersion('1.35.12'),
    '1',
    /^\/kubernetes_version cgroup version 1 on worker-1: kubelet 1\.35 does not start there/,
  ],
  ['Kubernetes 1.35 is accepted with cgroup v1 if failCgroupV1 is false', allowingCgroupV1('1.35.12'), '1', undefined],
  ['Kubernetes 1.35 is accepted with cgroup v2', declarationWithVersion('1.35.12'), '2', undefined],
  ['Kubernetes 1.34 is still accepted with cgroup v1', declarationWithVersion('1.34.5'), '1', undefined],
])('the cgroups of a node: %s', (_question, proposed, cgroupVersion, expectedProblem) => {
  const nodes = [{ ...node('worker-1', { kubelet: 'v1.34.4' }), cgroupVersion }];
  const problems = judgeObservedUpgrade({
    accepted: declarationWithVersion('1.34.4'),
    proposed,
    view: { nodes, etcd: twoVoters },
  });
  if (expectedProblem === undefined) expect(problems).toEqual([]);
  else expect(problems.map(({ path, hint }) => `${path} ${hint}`).join()).toMatch(expectedProblem);
});

test.each<[question: string, nodes: NodeView[], remainingCodes: string[]]>([
  [
    'accepted if no component runs the newer version yet',
    [apiServerOn('cp-1', 'v1.34.4'), node('w-1', { kubelet: 'v1.34.4' })],
    [],
  ],
  [
    'refused if an API server already runs the newer version',
    [apiServerOn('cp-1', 'v1.34.9'), apiServerOn('cp-2', 'v1.34.4')],
    ['downgrade'],
  ],
  [
    'refused if a kubelet already runs the newer version',
    [apiServerOn('cp-1', 'v1.34.4'), node('w-1', { kubelet: 'v1.34.9' })],
    ['downgrade'],
  ],
  [
    'refused if a control plane is unreachable',
    [apiServerOn('cp-1', 'v1.34.4'), node('cp-2', {}, unreachable)],
    ['downgrade'],
  ],
  ['refused if the running version is unknown', [node('cp-1', { 'kube-apiserver': 'latest' })], ['downgrade']],
])('reverting a declared upgrade: %s', (_question, nodes, remainingCodes) => {
  const [accepted, proposed] = [declarationWithVersion('1.34.9'), declarationWithVersion('1.34.5')];
  const problems = allowRevertOfUnusedVersion(validateChange(accepted, proposed), {
    proposed,
    view: { nodes, etcd: twoVoters },
  });
  expect(problems.map(({ code }) => code)).toEqual(remainingCodes);
});

test.each<
  [
    question: string,
    to: string,
    dataVersions: (string | undefined)[],
    firstMemberVersion: string,
    remainingCodes: string[],
  ]
>([
  ['accepted when every member has downgraded its data', 'v3.6.16', ['3.6.0', '3.6.0'], 'v3.7.4', []],
  ['refused while a member is still downgrading its data', 'v3.6.16', ['3.6.0', '3.7.0'], 'v3.7.4', ['downgrade']],
  ['refused if a member does not report its data version', 'v3.6.16', ['3.6.0', undefined], 'v3.7.4', ['downgrade']],
  [
    'accepted if the first member to be upgraded has crashed, and another member still runs the old version',
    'v3.6.16',
    ['3.6.0', undefined],
    'v3.6.16',
    [],
  ],
  [
    'refused for a patch version, for which etcd has no downgrade procedure',
    'v3.7.1',
    ['3.7.0', '3.7.0'],
    'v3.7.4',
    ['downgrade'],
  ],
])('downgrading etcd, S-04: %s', (_question, to, dataVersions, firstMemberVersion, remainingCodes) => {
  const etcd = (tag: string) => ({
    ...declarationWithVersion('1.36.8'),
    images: { ...declare().images, etcd: `quay.io/etcd:${tag}` },
  });
  const [accepted, proposed] = [etcd('v3.7.4'), etcd(to)];
  const members = dataVersions.map((dataVersion, index) => ({
    ...voterOn(`cp-${index + 1}`),
    ...(dataVersion === undefined ? { sync: 'unknown' } : { dataVersion }),
  }));
  const nodes = [node('cp-1', { etcd: firstMemberVersion }), node('cp-2', { etcd: 'v3.7.4' })];
  const view = { nodes, etcd: { state: 'observed' as const, members } };
  const problems = allowSafeEtcdDowngrade(validateChange(accepted, proposed), { accepted, proposed, view });
  expect(problems.map(({ code }) => code)).toEqual(remainingCodes);
});
