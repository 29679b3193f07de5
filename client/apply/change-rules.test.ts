import { expect, test, vi } from 'vitest';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import { viewCluster } from '../../cluster/view.ts';
import { changeProblems } from './change-rules.ts';
import type { Session } from '../session/session.ts';

const { declaration: proposed, observation } = converged();
const view = viewCluster({ declaration: proposed, revision: 2, observation });
let state: 'idle' | 'reconciling';
vi.mock('../session/ask-worker.ts', () => ({ askView: async () => view }));
vi.mock('../reconcile/requests.ts', () => ({ askStatus: async () => ({ state }) }));

const session = {
  store: () => ({ declarations: { clusters: async () => [] } }),
  temporal: async () => undefined,
} as unknown as Session;

test('an upgrade that no node runs yet can be reverted; during an operation the revert is refused, with a hint to pause', async () => {
  const accepted = { ...proposed, kubernetes_version: '1.37.99' };
  state = 'idle';
  expect(await changeProblems(session, { accepted, proposed })).toEqual([]);
  state = 'reconciling';
  expect(await changeProblems(session, { accepted, proposed })).toMatchObject([
    { path: '/kubernetes_version', code: 'downgrade', hint: expect.stringContaining('cke-client pause') },
  ]);
});

test('a declared version that is older than the running one can be raised to the running one, even across several minors', async () => {
  state = 'idle';
  const accepted = { ...proposed, kubernetes_version: '1.34.4' };
  expect(await changeProblems(session, { accepted, proposed })).toEqual([]);
  const later = { ...proposed, kubernetes_version: '1.39.0' };
  expect((await changeProblems(session, { accepted, proposed: later })).map(({ code }) => code)).toContain(
    'minor-skipped',
  );
});

test('all control planes can be replaced at once if they are named with --lost and etcd has no quorum', async () => {
  const lost = ['cp-1', 'cp-2', 'cp-3'];
  const nodes = proposed.nodes.map((node, index) =>
    lost.includes(node.name) ? { ...node, name: `new-${index}`, address: `192.0.2.${index + 1}` } : node,
  );
  const change = { accepted: proposed, proposed: { ...proposed, nodes } };
  view.etcd = { state: 'unobservable', because: 'no member can read through a quorum' };
  for (const node of view.nodes) if (lost.includes(node.name)) node.reachable = { because: 'no answer in 10 s' };
  expect(await changeProblems(session, { ...change, lost })).toEqual([]);
  expect((await changeProblems(session, change)).map(({ code }) => code)).toContain('control-plane-majority');
});
