import { expect, test } from 'vitest';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { commands } from '../../cluster/nodes/needs/unmet-requirement.ts';
import type { NodeView } from '../../cluster/view.ts';
import { checkLine, type CheckResult } from './checks.ts';
import { plain } from '../terminal/paint.ts';
import { kubeletChecks, networkChecks, runtimeChecks, supportCheck, doctorSummary } from './doctor.ts';

const now = Date.parse('2026-12-18T17:00:00Z');
const nodesRunning = (version: string): NodeView[] => [
  {
    name: 'cp-1',
    address: '10.0.0.11',
    role: 'control-plane',
    reachable: 'yes',
    ready: 'true',
    components: [{ component: 'kube-apiserver', state: 'running', upSeconds: 9, health: 'healthy', version }],
  },
];

test('a version past its end of support causes a warning with a fix, not a failure', () => {
  const result = supportCheck(nodesRunning('v1.34.4'), now);
  expect(result.state).toBe('ok');
  expect(checkLine(result, plain)).toBe(
    [
      '!    kubernetes          support of Kubernetes 1.34 ended 52 days ago, on 2026-10-27',
      '       fix    kubernetes_version: 1.35.12  # one minor at a time',
    ].join('\n'),
  );
  expect(doctorSummary([result])).toBe('All is well, except for 1 warning.');
});

test.each([
  ['v1.37.3', 'ok   kubernetes          1.37.3: support ends in 314 days'],
  [
    'v1.38.0',
    '!    kubernetes          Kubernetes 1.38.0 is newer than the latest version that this release was tested with (1.37.3)',
  ],
])('the support check when API servers run %s', (version, line) => {
  expect(checkLine(supportCheck(nodesRunning(version), now), plain)).toBe(line);
});

test('if no API server is observed, support is not checked and the verdict is still good', () => {
  const result = supportCheck([], now);
  expect(checkLine(result, plain)).toBe('-    kubernetes          not checked: no API server was observed');
  expect(doctorSummary([result])).toBe('All is well.');
});

test('if there are both failures and warnings, the verdict reports only the failures', () => {
  const bad: CheckResult = {
    check: 'vault',
    state: 'bad',
    complaint: { code: 'VaultSealed', message: 'sealed', remedy: 'retry' },
  };
  expect(doctorSummary([supportCheck(nodesRunning('v1.34.4'), now), bad])).toBe('1 check bad.');
});

test('old container runtimes cause a single warning with the command to upgrade them, and no failure', () => {
  const cure = commands('dnf upgrade containerd.io');
  const results = runtimeChecks([{ nodes: ['w-1', 'w-2'], runtime: 'containerd 1.7.24', system: 'Rocky', cure }]);
  expect(results.map((result) => checkLine(result, plain))).toEqual([
    [
      '!    container runtimes  Kubernetes 1.38 refuses the container runtime of 2 nodes: w-1, w-2',
      '       fix    cke-client nodes prepare cluster.yaml --upgrade-runtime',
    ].join('\n'),
  ]);
  expect(doctorSummary(results)).toBe('All is well, except for 1 warning.');
  expect(runtimeChecks([])).toEqual([]);
});

test.each([
  [{}, undefined],
  [{ defaults: 'defaults: 2' }, 'defaults: 3'],
  [{ options: 'options: {kubelet: {extra_binds: [{source: /a, destination: /b}]}}' }, 'extra_binds'],
])('doctor says how a kubelet gets to see its host: %o', (fields, cure) => {
  expect(kubeletChecks(accepted(document(fields)))).toMatchObject(
    cure === undefined ? [] : [{ state: 'ok', warning: { fix: expect.stringContaining(cure) as string } }],
  );
});

test('a pod network whose pod can’t start is a bad check', () => {
  const health = { network: 'calico', ready: 5, wanted: 5 } as const;
  const idle = { name: 'calico-node-1', since: '', state: 'pulling', because: 'not found' } as const;
  expect(networkChecks(health, 'prod')).toMatchObject([{ state: 'ok' }]);
  expect(networkChecks({ ...health, ready: 4, idle }, 'prod')).toMatchObject([{ state: 'bad' }]);
});
