import { describe, expect, test } from 'vitest';
import type { ApprovalState } from '../approvals/approval.ts';
import { converged, declare } from '../reconcile/testing/fleet.ts';
import { resized } from '../reconcile/testing/membership.ts';
import { patchMembers, unsynced } from '../reconcile/testing/situations.ts';
import { planReasons, steps } from '../reconcile/testing/decided.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';

/** What decide() sees when these members have stopped and no quorum is left; their directories are intact. */
function withoutQuorum(facts: Facts, stopped: string[]): Facts {
  const { observation } = facts;
  for (const name of stopped) {
    const seen = observation.nodes[name] ?? observation.departing?.[name]?.seen;
    if (seen?.state !== 'observed' || seen.containers.etcd === undefined) throw new Error(`${name} is not there`);
    seen.containers.etcd = { ...seen.containers.etcd, state: 'exited', exitCode: 137 };
    seen.etcdDirectory = 'intact';
  }
  observation.etcd = { state: 'unobservable', because: 'no member answers through a quorum' };
  observation.kubernetes = { state: 'unobservable', because: 'no API server' };
  return facts;
}

const memberSteps = (facts: Facts): string[] => steps(facts).filter((step) => step.includes('etcd-member'));

/** A cluster whose declared etcd version differs from the running one. */
function upgrading(approvalRequiredFor: Facts['declaration']['approvals']['required_for']): Facts {
  const facts = converged(declare());
  const { declaration } = facts;
  const images = { ...declaration.images, etcd: declaration.images.etcd.replace(/:v[\d.]+/, ':v3.6.99') };
  return {
    ...facts,
    declaration: { ...declaration, images, approvals: { ...declaration.approvals, required_for: approvalRequiredFor } },
  };
}

test('stopped members start with the wanted spec', () => {
  expect(memberSteps(withoutQuorum(upgrading([]), ['cp-2', 'cp-3']))).toHaveLength(2);
});

test('stopped members start with their old spec if the approval of an upgrade is pending or rejected', () => {
  const facts = withoutQuorum(upgrading(['version-upgrade']), ['cp-2', 'cp-3']);
  const rejected: NonNullable<Facts['approvals']> = {
    revision: 1,
    fingerprintOf: (subject) => JSON.stringify(subject),
    stateOf: () => ({ state: 'rejected', by: 'bob' }),
  };
  for (const input of [facts, { ...facts, approvals: rejected }])
    expect(decide(input).steps).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: 'restart-etcd-member', manner: 'start' }),
        expect.objectContaining({ kind: 'restart-etcd-member', manner: 'start' }),
      ]),
    );
});

describe('a stopped voter whose node is leaving', () => {
  function removalIs(answer: ApprovalState): Facts {
    const facts = unsynced('cp-5')(resized({ from: 5, to: 3 }));
    const { declaration, observation } = facts;
    const seen = observation.departing?.['cp-5']?.seen;
    if (seen?.state !== 'observed' || seen.containers.etcd === undefined) throw new Error('cp-5 is not there');
    seen.containers.etcd = { ...seen.containers.etcd, state: 'exited', exitCode: 137 };
    seen.etcdDirectory = 'intact';
    return {
      ...facts,
      declaration: { ...declaration, approvals: { ...declaration.approvals, required_for: ['control-plane-removal'] } },
      approvals: { revision: 1, fingerprintOf: (subject) => JSON.stringify(subject), stateOf: () => answer },
    };
  }

  test.each<ApprovalState>([{ state: 'open' }, { state: 'rejected', by: 'bob' }])(
    'is started again while the request for its removal is $state',
    (answer) => expect(memberSteps(removalIs(answer))).toEqual(['restart-etcd-member cp-5']),
  );

  test('is removed, and not started, once its removal is approved', () => {
    expect(memberSteps(removalIs({ state: 'approved' }))).toEqual(['remove-etcd-member cp-5']);
  });

  test('is started while a paused control plane delays its approved removal', () => {
    const facts = removalIs({ state: 'approved' });
    facts.observation.records.leases = { 'cp-1': { holder: 'bob', because: 'new disk', at: facts.observation.at } };
    expect(memberSteps(facts)).toEqual(['restart-etcd-member cp-5']);
  });

  test('gets no new container if its own is gone: the new one could run an etcd version that is not approved yet', () => {
    const facts = removalIs({ state: 'open' });
    const seen = facts.observation.departing?.['cp-5']?.seen;
    if (seen?.state === 'observed') delete seen.containers.etcd;
    expect(memberSteps(facts)).toEqual([]);
  });

  test('stays down if its data are corrupt', () => {
    expect(memberSteps(patchMembers(['cp-5'], { alarms: ['CORRUPT'] })(removalIs({ state: 'open' })))).toEqual([]);
  });
});

test('a stopped API server starts with its old spec while the upgrade awaits approval', () => {
  const facts = converged(declare());
  const { declaration, observation } = facts;
  const images = {
    ...declaration.images,
    'kube-apiserver': declaration.images['kube-apiserver'].replace(/\d+$/, '99'),
  };
  const approvals = { ...declaration.approvals, required_for: ['version-upgrade' as const] };
  const seen = observation.nodes['cp-2'];
  if (seen?.state !== 'observed' || seen.containers['kube-apiserver'] === undefined) throw new Error('not there');
  seen.containers['kube-apiserver'] = { ...seen.containers['kube-apiserver'], state: 'exited' };
  const plan = decide({ ...facts, declaration: { ...declaration, images, approvals } });
  expect(plan.steps).toContainEqual(
    expect.objectContaining({
      kind: 'start-component',
      component: 'kube-apiserver',
      targets: [expect.objectContaining({ node: 'cp-2' })],
    }),
  );
});

/** The member on cp-1 crashes with the wanted spec. The other members still have the old spec. */
function crashingCanary(facts: Facts): Facts {
  const upToDate = containerOf(converged(facts.declaration), 'cp-1');
  Object.assign(containerOf(facts, 'cp-1'), { ...upToDate, state: 'restarting', restarts: 9 });
  return facts;
}

function containerOf({ observation }: Facts, name: string) {
  const seen = observation.nodes[name] ?? observation.departing?.[name]?.seen;
  const etcd = seen?.state === 'observed' ? seen.containers.etcd : undefined;
  if (etcd === undefined) throw new Error('not there');
  return etcd;
}

test('a stopped member keeps its old spec if the new spec crashes on another node', () => {
  const facts = crashingCanary(withoutQuorum(upgrading([]), ['cp-2']));
  expect(decide(facts).steps).toContainEqual(
    expect.objectContaining({ manner: 'start', target: expect.objectContaining({ node: 'cp-2' }) }),
  );
});

test.each([
  ['that Docker is about to restart is left to Docker', 1, []],
  ['that keeps crashing with the old spec still gets the new spec', 3, ['restart-etcd-member cp-2']],
])('the new spec crashes on another node: a member %s', (_, restarts, expected) => {
  const facts = crashingCanary(withoutQuorum(upgrading([]), ['cp-2']));
  Object.assign(containerOf(facts, 'cp-2'), { state: 'restarting', restarts });
  expect(memberSteps(facts)).toEqual(expected);
});

test('without a quorum, voters whose nodes are leaving are started too, but only if their data directory is intact', () => {
  const facts = withoutQuorum(resized({ from: 3, to: 3, leaves: ['cp-2', 'cp-3'] }), ['cp-2', 'cp-3']);
  expect(memberSteps(facts)).toHaveLength(2);
  const seen = facts.observation.departing?.['cp-3']?.seen;
  if (seen?.state !== 'observed') throw new Error('not there');
  seen.etcdDirectory = 'absent';
  expect(memberSteps(facts)).toHaveLength(1);
  expect(planReasons(facts)).toContain('no member answers through a quorum');
});

test.each<[string, (facts: Facts) => void]>([
  [
    'still has its bootstrap flags',
    (facts) => Object.assign(containerOf(facts, 'cp-2'), { spec: '--initial-cluster=cp-2=' }),
  ],
  [
    'has no container any more',
    ({ observation }) => {
      const seen = observation.departing?.['cp-2']?.seen;
      if (seen?.state === 'observed') delete seen.containers.etcd;
    },
  ],
])('a leaving member that %s is recreated without bootstrap flags', (_, change) => {
  const facts = withoutQuorum(resized({ from: 3, to: 3, leaves: ['cp-2'] }), ['cp-2', 'cp-3']);
  change(facts);
  expect(decide(facts).steps).toContainEqual(
    expect.objectContaining({ manner: 'settle', target: expect.objectContaining({ node: 'cp-2' }) }),
  );
});

test('a container with bootstrap flags is recreated, never just started: without data it would create a new cluster (W-06)', () => {
  for (const required of [[], ['version-upgrade' as const]]) {
    const facts = withoutQuorum(upgrading(required), ['cp-2', 'cp-3']);
    for (const name of ['cp-2', 'cp-3']) Object.assign(containerOf(facts, name), { spec: '--initial-cluster=cp-2=' });
    expect(decide(facts).steps).not.toContainEqual(expect.objectContaining({ manner: 'start' }));
  }
});
