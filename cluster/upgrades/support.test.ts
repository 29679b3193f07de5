import { expect, test } from 'vitest';
import { runningVersion, supportOf } from './support.ts';
import type { ComponentView, NodeView } from '../view.ts';

const versionOf = (text: string) => {
  const [major = 0, minor = 0, patch = 0] = text.split('.').map(Number);
  return { major, minor, patch };
};
const timeOnDay = (day: string) => Date.parse(`${day}T17:00:00Z`);

test.each([
  ['1.33.13', '2026-12-18', 'support of Kubernetes 1.33 ended 173 days ago, on 2026-06-28'],
  ['1.34.4', '2026-10-28', 'support of Kubernetes 1.34 ended 1 day ago, on 2026-10-27'],
  ['1.34.4', '2026-10-27', 'support of Kubernetes 1.34 ends today, on 2026-10-27'],
  ['1.35.12', '2026-12-30', 'support of Kubernetes 1.35 ends in 60 days, on 2027-02-28'],
  ['1.35.12', '2026-12-29', undefined],
  ['1.37.3', '2026-12-18', undefined],
  [
    '1.38.0',
    '2026-12-18',
    'Kubernetes 1.38.0 is newer than the latest version that this release was tested with (1.37.3)',
  ],
])('the support warning for %s on %s is: %s', (version, day, because) => {
  expect(supportOf(versionOf(version), timeOnDay(day)).warning?.because).toBe(because);
});

test.each([
  ['1.33.2', 'kubernetes_version: 1.34.4  # one minor at a time'],
  ['1.34.9', 'kubernetes_version: 1.35.12  # one minor at a time'],
  ['1.37.3', 'install a newer release of the manager: this one was tested up to Kubernetes 1.37.3'],
])('when %s is out of support, the suggested fix is: %s', (version, fix) => {
  expect(supportOf(versionOf(version), timeOnDay('2028-01-01')).warning?.fix).toBe(fix);
});

test.each([
  ['1.34.2', ['1.34.4', '1.35.12', '1.36.8', '1.37.3']],
  ['1.36.9', ['1.37.3']],
  ['1.37.3', []],
  ['1.38.0', []],
])('which tested versions are newer than %s?', (version, newer) => {
  expect(supportOf(versionOf(version), timeOnDay('2026-12-18')).newer).toEqual(newer);
});

test('the result has supportedUntil and daysLeft; daysLeft is absent if the end of support is unknown', () => {
  expect(supportOf(versionOf('1.36.8'), timeOnDay('2026-12-18'))).toEqual({
    version: '1.36.8',
    supportedUntil: '2027-06-28',
    daysLeft: 192,
    newer: ['1.37.3'],
  });
  expect(supportOf(versionOf('1.38.0'), timeOnDay('2026-12-18'))).not.toHaveProperty('daysLeft');
});

const apiServer = (overrides: Partial<ComponentView>): ComponentView => ({
  component: 'kube-apiserver',
  state: 'running',
  upSeconds: 9,
  health: 'healthy',
  ...overrides,
});
const node = (overrides: Partial<NodeView>): NodeView => ({
  name: 'cp-1',
  address: '10.0.0.11',
  role: 'control-plane',
  reachable: 'yes',
  ready: 'true',
  components: [],
  ...overrides,
});

test.each([
  ['the older version, in the middle of an upgrade', ['v1.35.12', 'v1.34.4', 'v1.35.12'], '1.34.4'],
  ['unknown, if no API server is observed', [], undefined],
])('which version runs? %s', (_, tags, version) => {
  const nodes = [...tags.map((tag) => node({ components: [apiServer({ version: tag })] })), node({})];
  expect(runningVersion({ nodes })).toEqual(version && versionOf(version));
});

test('if the API server’s image has no tag, the version comes from the control plane’s kubelet, not from a worker node’s', () => {
  const nodes = [
    node({ kubeletVersion: 'v1.34.4', components: [apiServer({})] }),
    node({ kubeletVersion: 'v1.33.13', role: 'worker' }),
  ];
  expect(runningVersion({ nodes })).toEqual(versionOf('1.34.4'));
});

test('a stopped API server does not count as a running version', () => {
  const nodes = [node({ components: [apiServer({ state: 'exited', version: 'v1.33.13' })] })];
  expect(runningVersion({ nodes })).toBeUndefined();
});
