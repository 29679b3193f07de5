import { expect, test } from 'vitest';
import type { ClusterView, ComponentView } from '../../cluster/view.ts';
import { explanationOf, explanationText } from './why.ts';

const healthy: ComponentView = { component: 'kubelet', state: 'running', upSeconds: 90, health: 'healthy' };
const crashing: ComponentView = {
  component: 'kube-proxy',
  state: 'restarting',
  upSeconds: 0,
  health: 'unhealthy: it exits',
  restarts: 4,
  drift: 'extra_args: nothing → --no-such-flag',
  lastLog: ['Error: unknown flag: --no-such-flag'],
};
const view: ClusterView = {
  at: '2026-01-01T00:00:00Z',
  cluster: 'prod',
  revision: 3,
  nodes: [
    {
      name: 'w-1',
      address: '10.0.0.21',
      role: 'worker',
      reachable: 'yes',
      ready: 'true',
      components: [healthy, crashing],
    },
    { name: 'w-10', address: '10.0.0.30', role: 'worker', reachable: 'yes', ready: 'true', components: [healthy] },
  ],
  etcd: { state: 'unobservable', because: 'no control plane answers' },
  kubernetes: 'observed',
};
const report = {
  blockers: [{ gate: 'crash-loop', code: 'CrashLoop' as const, because: 'kube-proxy on w-1 keeps crashing' }],
  failed: [{ step: 'run kube-proxy on w-1', message: 'it crashed 4 times' }],
};

test('a crashing component is shown with its log and drift, and with the blockers and failures that name its node', () => {
  const text = explanationText(explanationOf('w-1', view, report));
  expect(text).toContain('COMPONENT   STATE       UP          RESTARTS  HEALTH               COMPARED');
  expect(text).toContain(
    'kube-proxy  restarting  -           4         unhealthy: it exits  extra_args: nothing → --no-such-flag',
  );
  expect(text).toContain('kube-proxy: its last 1 line\n  Error: unknown flag: --no-such-flag');
  expect(text).toContain('kube-proxy on w-1 keeps crashing (CrashLoop)');
  expect(text).toContain('run kube-proxy on w-1\n    it crashed 4 times');
});

test('problems of w-1 are not attributed to w-10, whose name has the same prefix', () => {
  const explanation = explanationOf('w-10', view, report);
  expect(explanation).toMatchObject({ blockers: [], failed: [] });
  expect(explanationText(explanation)).toContain('Everything on the node is as declared.');
});

test('a grouped blocker is also shown for a node that it does not name, if the blocked component is unhealthy there', () => {
  const because =
    'kube-proxy on w-3 is held back: kube-proxy on w-2 keeps crashing; the same on 40 others, such as w-4';
  const blocker = { gate: 'rollout', code: 'NotHealthy' as const, node: 'w-3', because, others: 40 };
  const groupedReport = { failed: [], blockers: [{ ...blocker, component: 'kube-proxy' as const }] };
  expect(explanationOf('w-1', view, groupedReport).blockers).toHaveLength(1);
  expect(explanationOf('w-10', view, groupedReport).blockers).toEqual([]);
});

test('for a mistyped node name, the closest name is suggested', () => {
  expect(() => explanationOf('w1', view, report)).toThrow('declares no node w1; did you mean w-1?');
});

test('a node can also be given by its address', () => {
  expect(explanationOf('10.0.0.30', view, undefined).node.name).toBe('w-10');
});

test('a node that is no longer declared, but not cleaned yet, is also explained', () => {
  const gone = { ...view.nodes[1]!, name: 'cp-9', address: '10.0.0.19', role: 'control-plane' as const };
  const explanation = explanationOf('cp-9', { ...view, leaving: [gone] }, undefined);
  expect(explanationText(explanation)).toContain(
    'The node was removed from the declaration, but is not cleaned up yet.',
  );
  expect(explanationText(explanation)).not.toContain('as declared.');
});
