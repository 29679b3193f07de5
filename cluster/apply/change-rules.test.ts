import { describe, expect, test } from 'vitest';
import type { ClusterView, EtcdView } from '../view.ts';
import { lostMachinesProblems, controlPlaneRemovalProblems } from './change-rules.ts';
import { declare } from '../reconcile/testing/fleet.ts';

const withControlPlanes = (count: number, without: string[] = []) => {
  const all = declare({ controlPlanes: 5, workers: 1 });
  const wanted = all.nodes
    .filter(({ name, control_plane }) => control_plane && !without.includes(name))
    .slice(0, count);
  return { ...all, nodes: [...wanted, ...all.nodes.filter(({ control_plane }) => !control_plane)] };
};
const withRollingReplace = (declaration: ReturnType<typeof declare>) => ({
  ...declaration,
  update_strategy: { ...declaration.update_strategy, rolling_replace: true },
});
const etcdView = (names: string[], down: string[] = []): EtcdView => ({
  state: 'observed',
  members: names.map((node, index) => ({
    node,
    id: String(index),
    role: 'voter',
    sync: down.includes(node) ? 'unsynced' : 'synced',
    leader: 'follower',
  })),
});
const three = ['cp-1', 'cp-2', 'cp-3'];
const five = [...three, 'cp-4', 'cp-5'];

describe('whether the current state of etcd allows a change of control planes', () => {
  test.each<[question: string, change: Parameters<typeof controlPlaneRemovalProblems>[0], says: RegExp | undefined]>([
    [
      '5 → 3 is accepted when all members are in sync',
      { accepted: withControlPlanes(5), proposed: withControlPlanes(3), etcd: etcdView(five) },
      undefined,
    ],
    [
      '5 → 3 is refused while a remaining member is down',
      { accepted: withControlPlanes(5), proposed: withControlPlanes(3), etcd: etcdView(five, ['cp-1']) },
      /cp-4, cp-5 \(in sync\) would be removed while cp-1 is unsynced.*2 of the 3 remaining members.*a quorum needs 2/,
    ],
    [
      'replacing a healthy member is refused while another member is down',
      { accepted: withControlPlanes(3), proposed: withControlPlanes(3, ['cp-2']), etcd: etcdView(three, ['cp-1']) },
      /cp-2 \(in sync\) would be removed while cp-1 is unsynced.*1 of the 2.*a quorum needs 2/,
    ],
    [
      'replacing the member that is down is accepted',
      { accepted: withControlPlanes(3), proposed: withControlPlanes(3, ['cp-2']), etcd: etcdView(three, ['cp-2']) },
      undefined,
    ],
    [
      '3 → 1 is accepted when all members are in sync',
      { accepted: withControlPlanes(3), proposed: withControlPlanes(1), etcd: etcdView(three) },
      undefined,
    ],
    [
      'replacing a second control plane is refused before the first replacement has begun',
      {
        accepted: withControlPlanes(3, ['cp-1']),
        proposed: withControlPlanes(3, ['cp-1', 'cp-2']),
        etcd: etcdView(three),
      },
      /1 of 3 members of etcd would stay \(cp-1, cp-2 would leave\); only 1 would stay, but a quorum needs 2: wait until/,
    ],
    [
      'with rolling_replace, replacing a second control plane is accepted before the first replacement has begun',
      {
        accepted: withControlPlanes(3, ['cp-1']),
        proposed: withRollingReplace(withControlPlanes(3, ['cp-1', 'cp-2'])),
        etcd: etcdView(three),
      },
      undefined,
    ],
    [
      '3 → 1 is refused while a leaving member is down',
      { accepted: withControlPlanes(3), proposed: withControlPlanes(1), etcd: etcdView(three, ['cp-3']) },
      /2 of 3 members in sync.*bring cp-3 back/,
    ],
    [
      '5 → 3 is refused while etcd can’t be observed',
      {
        accepted: withControlPlanes(5),
        proposed: withControlPlanes(3),
        etcd: { state: 'unobservable', because: 'no member answers' },
      },
      /etcd can.t be observed/,
    ],
    [
      'removing a worker node is accepted while etcd can’t be observed',
      {
        accepted: withControlPlanes(3),
        proposed: {
          ...withControlPlanes(3),
          nodes: withControlPlanes(3).nodes.filter(({ control_plane }) => control_plane),
        },
        etcd: { state: 'unobservable', because: 'no member answers' },
      },
      undefined,
    ],
    [
      '3 → 5 is accepted while a member is down: the check happens later, when a member is added',
      { accepted: withControlPlanes(3), proposed: withControlPlanes(5), etcd: etcdView(three, ['cp-1']) },
      undefined,
    ],
  ])('%s', (_question, change, expected) => {
    const problems = controlPlaneRemovalProblems(change).map(({ got, hint }) => `${got}; ${hint}`);
    if (expected === undefined) expect(problems).toEqual([]);
    else expect(problems.join('\n')).toMatch(expected);
  });
});

describe('replacing all control planes at once after their machines are lost', () => {
  const [accepted, proposed] = [withControlPlanes(3), withControlPlanes(3, three)];
  const nodesOf = (reachableNames: string[]) =>
    three.map((name) => ({ name, reachable: reachableNames.includes(name) ? 'yes' : { because: 'silent' } }));
  const problemsFor = (lost: string[], etcd: EtcdView, reachableNames: string[] = []) =>
    lostMachinesProblems({
      accepted,
      proposed,
      lost,
      view: { etcd, nodes: nodesOf(reachableNames) as ClusterView['nodes'] },
    });
  const noQuorum: EtcdView = { state: 'unobservable', because: 'no member can read through a quorum' };

  test('is accepted if etcd has no quorum and none of the machines is reachable', () =>
    expect(problemsFor(three, noQuorum)).toEqual([]));

  test.each([
    ['etcd has a quorum', problemsFor(three, etcdView(three)), 'etcd has its quorum'],
    ['one of the machines is reachable', problemsFor(three, noQuorum, ['cp-2']), 'cp-2 is still reachable'],
    [
      'a leaving control plane was not named as lost',
      problemsFor(['cp-1', 'cp-2'], noQuorum),
      'if cp-3 is gone, add it to --lost',
    ],
  ])('is refused if %s', (_, problems, hint) => {
    expect(problems).toMatchObject([{ code: 'control-plane-margin', hint: expect.stringContaining(hint) }]);
  });
});
