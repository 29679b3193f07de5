import { expect, test } from 'vitest';
import { commands } from '../../cluster/nodes/needs/unmet-requirement.ts';
import type { Plan } from '../../cluster/plan.ts';
import { supportOf } from '../../cluster/upgrades/support.ts';
import { planExitCode, planText } from './plan.ts';

const textOptions = { next: 'cke-client apply cluster.yaml' };
const emptyPlan: Plan = { phase: 'converged', steps: [], blockers: [], waits: [] };
const schedulerPlan: Plan = {
  phase: 'components',
  steps: [
    {
      kind: 'run-component',
      component: 'kube-scheduler',
      disruption: 'restart',
      targets: [
        { node: 'cp-1', because: 'extra_args changed' },
        { node: 'cp-2', because: 'extra_args changed' },
        { node: 'cp-3', because: 'it is missing' },
      ],
    },
  ],
  blockers: [
    {
      gate: 'node-unreachable',
      code: 'NodeUnreachable',
      node: 'w-1',
      because: 'w-1 does not answer',
      fix: 'power it on',
    },
  ],
  waits: [],
};

test('a plan with nothing to do says so: exit code 0', () => {
  expect(planText(emptyPlan, textOptions)).toBe('Nothing to do: the cluster is as declared.');
  expect(planExitCode(emptyPlan)).toBe(0);
});

test('a plan that changes only add-ons lists them: exit code 2', () => {
  const addons = [
    { name: 'metrics-server', added: 8, changed: 0, removed: 0 },
    { name: 'flannel', added: 0, changed: 1, removed: 2 },
  ];
  expect(planText({ ...emptyPlan, addons }, textOptions)).toBe(
    [
      'Add-ons, once the declaration is applied:',
      '  metrics-server: 8 objects added',
      '  flannel: 1 object changed, 2 objects removed',
      'Next: cke-client apply cluster.yaml',
    ].join('\n'),
  );
  expect(planExitCode({ ...emptyPlan, addons })).toBe(2);
});

test('each step is shown with its nodes, reason and disruption: exit code 2', () => {
  expect(planText(schedulerPlan, textOptions)).toBe(
    [
      'DISRUPTION  RISK  STEP                NODES       REASON',
      'restart     -     run kube-scheduler  cp-1, cp-2  extra_args changed',
      '                                      cp-3        it is missing',
      '',
      'Blockers:',
      '  w-1 does not answer (NodeUnreachable)',
      '    fix  power it on',
      '1 step to do, 1 blocker.',
      'Phase components. Later phases follow when this one is done.',
      'Next: cke-client apply cluster.yaml',
    ].join('\n'),
  );
  expect(planExitCode(schedulerPlan)).toBe(2);
});

test('the end of support is shown with its fix, and newer versions on one line; the exit code is not affected', () => {
  const support = supportOf({ major: 1, minor: 34, patch: 2 }, Date.parse('2026-12-18T17:00:00Z'));
  expect(planText({ ...schedulerPlan, support }, textOptions)).toContain(
    [
      'Phase components. Later phases follow when this one is done.',
      'support of Kubernetes 1.34 ended 52 days ago, on 2026-10-27',
      '    fix  kubernetes_version: 1.35.12  # one minor at a time',
      'Newer versions: 1.34.4, 1.35.12, 1.36.8, 1.37.3 (upgrade one minor version at a time; later patch versions work too)',
      'Next: cke-client apply cluster.yaml',
    ].join('\n'),
  );
  const idle = { ...emptyPlan, support };
  expect(planExitCode(idle)).toBe(0);
});

test('on the newest version, the plan does not mention versions', () => {
  const support = supportOf({ major: 1, minor: 37, patch: 3 }, Date.parse('2026-12-18T17:00:00Z'));
  expect(planText({ ...emptyPlan, support }, textOptions)).toBe('Nothing to do: the cluster is as declared.');
});

test('a plan with blockers and no steps: exit code 3', () => {
  const stuck = { ...schedulerPlan, steps: [] };
  expect(planText(stuck, textOptions)).toContain('No step is possible now: 1 blocker, 0 waits.');
  expect(planExitCode(stuck)).toBe(3);
});

test('pending approvals and the steps of later rounds are shown with risk and disruption: exit code 2', () => {
  const needsApproval: Parameters<typeof planText>[0] = {
    ...emptyPlan,
    phase: 'waiting',
    pending: [
      {
        kind: 'upgrade',
        target: 'etcd',
        from: 'v3.6.15',
        to: 'v3.6.16',
        revision: 3,
        fingerprint: '3f9c2a71d04be85c6a10',
        risk: 'version-upgrade',
        because: 'etcd goes from v3.6.15 to v3.6.16',
        nodes: ['cp-1'],
      },
    ],
    forecast: {
      rounds: [
        {
          phase: 'etcd-maintenance',
          steps: [{ title: 'restart the etcd member on cp-2', disruption: 'restart', risk: 'version-upgrade' }],
        },
      ],
      ends: 'then the cluster is as declared',
    },
  };
  expect(planText(needsApproval, textOptions)).toBe(
    [
      'Needs approval, once the declaration is applied:',
      '  upgrade: etcd, v3.6.15 → v3.6.16 (version-upgrade): etcd goes from v3.6.15 to v3.6.16',
      '1 step for a person to approve.',
      'Then, if all goes well:',
      '   2. etcd-maintenance  restart the etcd member on cp-2 [restart, version-upgrade]',
      '      then the cluster is as declared',
      'Phase waiting. Later phases follow when this one is done.',
      'Next: cke-client apply cluster.yaml',
    ].join('\n'),
  );
  expect(planExitCode(needsApproval)).toBe(2);
});

test('old container runtimes are listed, but do not count as a change: exit code 0', () => {
  const old = {
    nodes: ['w-1'],
    runtime: 'containerd 1.7.24',
    system: 'Rocky Linux 9.6 (Blue Onyx)',
    cure: commands('dnf upgrade containerd.io'),
  };
  const plan = { ...emptyPlan, oldRuntimes: [old] };
  expect(planText(plan, textOptions)).toBe(
    [
      'Container runtimes that Kubernetes 1.38 refuses:',
      '  w-1 has containerd 1.7.24 on Rocky Linux 9.6 (Blue Onyx)',
      '    # dnf upgrade containerd.io',
      '  to drain and upgrade the nodes one at a time: cke-client nodes prepare cluster.yaml --upgrade-runtime',
      'Nothing to do: the cluster is as declared.',
    ].join('\n'),
  );
  expect(planExitCode(plan)).toBe(0);
});
