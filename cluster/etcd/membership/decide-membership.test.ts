import { describe, expect, test } from 'vitest';
import { memberOf } from '../test-members.ts';
import { decide } from '../../reconcile/decide.ts';
import type { Facts } from '../../reconcile/facts.ts';
import { learner, resized, settledContainer, switchedOff } from '../../reconcile/testing/membership.ts';
import {
  all,
  setAsideStep,
  summarizeSteps,
  crashLooping,
  endpoints,
  etcdDirectory,
  patchMembers,
  unreachable,
  unsynced,
  type Change,
} from '../../reconcile/testing/situations.ts';

const unchanged: Change = (facts) => facts;
const memberSteps = (facts: Facts) => summarizeSteps(decide(facts), facts).filter((line) => /etcd-member/.test(line));
const reasons = (facts: Facts) => {
  const { blockers, waits } = decide(facts);
  return [...blockers.map(({ gate, because }) => `${gate}: ${because}`), ...waits.map(({ because }) => because)].join(
    '\n',
  );
};
const failed = (...names: string[]) =>
  patchMembers(names, { sync: 'unsynced', because: 'it does not answer', leader: 'unknown' });

const asLeader = (name: string) => patchMembers([name], { leader: 'leader' });

const unobservable: Change = (facts) => {
  facts.observation.etcd = { state: 'unobservable', because: 'no member answers' };
  return facts;
};
const settledLearner = (change = {}) => all(learner('cp-4', change, { state: 'settled' }), settledContainer('cp-4'));

const removed =
  (node: string): Change =>
  (facts) => {
    const { etcd, records } = facts.observation;
    if (etcd.state !== 'observed' || records.etcd.state !== 'done') throw new Error('expected etcd to be observed');
    etcd.members = etcd.members.filter((member) => member.node !== node);
    const membership = records.etcd.memberships[node];
    if (membership) records.etcd.memberships[node] = { ...membership, state: 'removed' };
    return facts;
  };

interface Case {
  /** Number of running control planes. */
  from: number;
  /** Number of declared control planes. */
  to: number;
  /** Control planes that are removed from the declaration. */
  leaves?: string[];
  change?: Change;
  steps: string[];
  reason?: RegExp;
}

/** Each case checks one step of resizing the etcd cluster. */
describe('which member is added or removed next', () => {
  test.each<[question: string, fleet: Case]>([
    ['3 → 5: the first new member is added', { from: 3, to: 5, steps: ['add-etcd-member cp-4'] }],
    [
      '3 → 5: no member is added while a member is down (I-06)',
      { from: 3, to: 5, change: unsynced('cp-3'), steps: [], reason: /I-06: .*2 of 3 voters.*3 are needed/ },
    ],
    [
      'a member has been in sync for only 4 s: the next membership change waits (I-04)',
      {
        from: 3,
        to: 5,
        change: patchMembers(['cp-2'], { sinceSeconds: 4 }),
        steps: [],
        reason: /for 4 s; .*10 s have passed/,
      },
    ],
    [
      'a learner was added but never started: its addition is resumed',
      {
        from: 3,
        to: 5,
        change: learner('cp-4', { name: '', sync: 'unsynced', sinceSeconds: 1 }),
        steps: ['add-etcd-member cp-4'],
      },
    ],
    [
      'a learner has caught up: it is settled (recreated without bootstrap flags) before it is promoted',
      { from: 3, to: 5, change: learner('cp-4'), steps: ['settle-etcd-member cp-4'] },
    ],
    [
      'a learner has not caught up: nothing else is added',
      {
        from: 3,
        to: 5,
        change: all(learner('cp-4', { sync: 'unsynced', because: '900 behind' }), settledContainer('cp-4')),
        steps: [],
        reason: /900 behind/,
      },
    ],
    [
      'a learner lost its container before catching up: it is removed at once, to be added again',
      { from: 3, to: 5, change: learner('cp-4', { sync: 'unsynced' }), steps: ['remove-etcd-member cp-4'] },
    ],
    [
      'a learner on an unreachable node is not removed, because it may still be running',
      {
        from: 3,
        to: 5,
        change: all(
          learner('cp-4', { sync: 'unknown' }),
          unreachable('cp-4'),
          setAsideStep('restart-etcd-member', 'cp-4', 'etcd'),
        ),
        steps: [],
      },
    ],
    [
      'a learner that has not caught up in 11 minutes is removed',
      {
        from: 3,
        to: 5,
        change: learner('cp-4', { sync: 'unsynced', sinceSeconds: 660 }),
        steps: ['remove-etcd-member cp-4'],
      },
    ],
    [
      'a learner that is no longer declared is removed',
      { from: 3, to: 3, change: learner('cp-9', { node: 'cp-9' }), steps: ['remove-etcd-member cp-9'] },
    ],
    [
      'an undeclared learner is removed even if its addition was interrupted before its id was recorded',
      {
        from: 3,
        to: 3,
        change: (facts) => {
          learner('cp-9', { node: 'cp-9', name: '', sync: 'unsynced' })(facts);
          const { etcd } = facts.observation.records;
          if (etcd.state === 'done') etcd.memberships['cp-9'] = { directory: 'm-9', state: 'first-start' };
          return facts;
        },
        steps: ['remove-etcd-member cp-9'],
      },
    ],
    [
      'replacing a healthy member: the new member is added first',
      { from: 3, to: 3, leaves: ['cp-2'], steps: ['add-etcd-member cp-4'] },
    ],
    [
      'replacing a dead member: the dead member is removed first',
      { from: 3, to: 3, leaves: ['cp-2'], change: failed('cp-2'), steps: ['remove-etcd-member cp-2'] },
    ],
    [
      'replacing a corrupt member: its own alarm does not block its removal',
      {
        from: 3,
        to: 3,
        leaves: ['cp-2'],
        change: all(failed('cp-2'), patchMembers(['cp-2'], { alarms: ['CORRUPT'] })),
        steps: ['remove-etcd-member cp-2'],
      },
    ],
    [
      'an alarm on another member blocks the removal (I-15)',
      {
        from: 3,
        to: 3,
        leaves: ['cp-2'],
        change: all(failed('cp-2'), patchMembers(['cp-1'], { alarms: ['CORRUPT'] })),
        steps: [],
      },
    ],
    [
      'an unresponsive member is not removed during its first 10 s down, because it may only be slow (I-09)',
      {
        from: 3,
        to: 3,
        leaves: ['cp-2'],
        change: all(failed('cp-2'), patchMembers(['cp-2'], { sinceSeconds: 3 })),
        steps: [],
        reason: /down for 3 s; its grace period is 10 s/,
      },
    ],
    [
      'the leaving member dies while a learner joins: the dead member is removed first, or the learner could never be promoted',
      {
        from: 3,
        to: 3,
        leaves: ['cp-1'],
        change: all(
          learner('cp-4', {}, { state: 'settled' }),
          settledContainer('cp-4'),
          failed('cp-1'),
          asLeader('cp-2'),
        ),
        steps: ['remove-etcd-member cp-1'],
      },
    ],
    [
      'the leaving member has been down for only 3 s: the learner continues to join',
      {
        from: 3,
        to: 3,
        leaves: ['cp-2'],
        change: all(learner('cp-4'), failed('cp-2'), patchMembers(['cp-2'], { sinceSeconds: 3 })),
        steps: ['settle-etcd-member cp-4'],
      },
    ],
    [
      'a dead member can’t be removed without a quorum (I-01)',
      { from: 3, to: 3, leaves: ['cp-2'], change: failed('cp-2', 'cp-3'), steps: [] },
    ],
    ['5 → 3: one member is removed at a time', { from: 5, to: 3, steps: ['remove-etcd-member cp-4'] }],
    [
      '5 → 3: the leader is removed last',
      {
        from: 5,
        to: 3,
        leaves: ['cp-1', 'cp-2'],
        steps: ['remove-etcd-member cp-2'],
      },
    ],
    [
      '5 → 3 is refused with a reason while a declared member is down (I-03: etcd must still tolerate one more failure)',
      {
        from: 5,
        to: 3,
        change: all(unsynced('cp-1')),
        steps: [],
        reason: /3 of 4|all voters have been in sync for 0 s/,
      },
    ],
    [
      '4 → 3 is refused while a declared member is down (table T1 in docs/reference/rules.md: no voter may be down)',
      { from: 4, to: 3, change: unsynced('cp-1'), steps: [], reason: /for 0 s|2 of 3/ },
    ],
    [
      '5 → 3: a leaving member that is down is removed first',
      { from: 5, to: 3, change: failed('cp-5'), steps: ['remove-etcd-member cp-5'] },
    ],
    [
      'a member is not removed while its node is still among the API endpoints (A-01)',
      { from: 5, to: 3, change: endpoints(['cp-1', 'cp-2', 'cp-3', '10.0.0.14', '10.0.0.15'], []), steps: [] },
    ],
    [
      'there are more members than declared and the new node is off: a leaving member is removed',
      { from: 4, to: 3, leaves: ['cp-1', 'cp-2'], change: unreachable('cp-5'), steps: ['remove-etcd-member cp-2'] },
    ],
    [
      'there are as many members as declared and the new node is off: the removal waits for the new node',
      { from: 3, to: 3, leaves: ['cp-1'], change: unreachable('cp-4'), steps: [] },
    ],
    ['nothing is done when the members are as declared', { from: 3, to: 3, steps: [] }],
    [
      'a learner that this program did not add blocks every change (I-13)',
      {
        from: 3,
        to: 5,
        change: (facts) => {
          learner('cp-4')(facts);
          const { etcd } = facts.observation.records;
          if (etcd.state === 'done') delete etcd.memberships['cp-4'];
          return facts;
        },
        steps: [],
        reason: /I-13: .*not added by us/,
      },
    ],
    [
      'a learner that this program did not add is not mistaken for an interrupted addition on another node (I-13)',
      {
        from: 3,
        to: 5,
        change: (facts) => {
          learner('cp-4', { name: '' })(facts);
          const { etcd } = facts.observation.records;
          if (etcd.state !== 'done') return facts;
          delete etcd.memberships['cp-4'];
          etcd.memberships['cp-5'] = { directory: 'm-2', state: 'first-start' };
          return facts;
        },
        steps: [],
        reason: /I-13: .*not added by us/,
      },
    ],
    [
      'a voter on an undeclared node is left for a person to handle (I-13)',
      {
        from: 3,
        to: 3,
        change: (facts) => {
          const { etcd } = facts.observation;
          const { node: _none, ...stray } = memberOf(99, { sinceSeconds: 3600 });
          if (etcd.state === 'observed') etcd.members.push(stray);
          return facts;
        },
        steps: [],
        reason: /I-13: .*on no declared node/,
      },
    ],
    [
      'no member is added while etcd has an alarm (I-15)',
      { from: 3, to: 5, change: patchMembers(['cp-2'], { alarms: ['NOSPACE'] }), steps: [], reason: /NOSPACE/ },
    ],
    ['no member is added while etcd can’t be observed', { from: 3, to: 5, change: unobservable, steps: [] }],
  ])('%s', (_question, { steps, reason, change = unchanged, ...fleet }) => {
    const facts = change(resized(fleet));
    expect(memberSteps(facts)).toEqual(steps);
    if (reason) expect(reasons(facts)).toMatch(reason);
  });
});

test('a learner that has caught up is not recreated with a spec that crashes on a voter', () => {
  const facts = all(
    learner('cp-4'),
    settledContainer('cp-4'),
    crashLooping('etcd', 'cp-2'),
    unsynced('cp-2'),
    etcdDirectory('intact', 'cp-2'),
  )(resized({ from: 3, to: 5 }));
  const outdatedElsewhere: Facts = {
    ...facts,
    compare: ({ node, component }) => (component === 'etcd' && node.name !== 'cp-2' ? 'args: --bad added' : undefined),
  };
  expect(memberSteps(outdatedElsewhere)).toEqual([]);
  expect(memberSteps({ ...facts, compare: () => undefined })).toEqual(['settle-etcd-member cp-4']);
});

describe('a settled learner (one that runs without bootstrap flags)', () => {
  test('is promoted when it has been caught up for 2 s (I-07)', () => {
    expect(memberSteps(settledLearner({ sinceSeconds: 2 })(resized({ from: 3, to: 5 })))).toEqual([
      'promote-etcd-member cp-4',
    ]);
  });

  test('is not promoted when it has been caught up for only 1 s', () => {
    expect(memberSteps(settledLearner({ sinceSeconds: 1 })(resized({ from: 3, to: 5 })))).toEqual([]);
  });

  test('is not promoted while a voter is down: 2 of 4 would be no quorum', () => {
    expect(memberSteps(all(settledLearner(), unsynced('cp-2'))(resized({ from: 3, to: 5 })))).toEqual([]);
  });

  test('gets no API server on its node before it is promoted', () => {
    const facts = settledLearner()(resized({ from: 3, to: 5 }));
    expect(summarizeSteps(decide(facts), facts).filter((line) => line.includes('kube-apiserver'))).toEqual([]);
  });
});

describe('a member that was removed from etcd', () => {
  test('is retired: its container and data are cleaned up', () => {
    const facts = removed('cp-4')(resized({ from: 4, to: 3 }));
    expect(memberSteps(facts)).toEqual(['retire-etcd-member cp-4']);
  });

  test('stays on record while its machine is off, and delays nothing', () => {
    const facts = all(removed('cp-4'), switchedOff('cp-4'))(resized({ from: 4, to: 3 }));
    expect(memberSteps(facts)).toEqual([]);
    expect(decide(facts).blockers).toEqual([]);
  });

  test('is retired before its host is cleaned up (W-08)', () => {
    const facts = removed('cp-4')(resized({ from: 4, to: 3 }));
    expect(summarizeSteps(decide(facts), facts).filter((line) => line.includes('remove-node'))).toEqual([]);
  });
});
