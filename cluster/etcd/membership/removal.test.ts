import { describe, expect, test } from 'vitest';
import { mayRemoveFailedVoter, mayRemoveHealthyVoter, mayRemoveLearner } from './removal.ts';
import type { FailedVoterRemoval, HealthyVoterRemoval, LearnerRemoval } from './removal.ts';
import { withMemberChanged, etcdWith } from '../test-members.ts';

const verdictText = (verdict: ReturnType<typeof mayRemoveLearner>) =>
  verdict.kind === 'allowed' ? 'allowed' : `${verdict.kind} ${verdict.rule}`;

const unstarted = etcdWith({ synced: 3, learner: { name: '' } });
const withoutQuorum = etcdWith({ synced: 1, down: 2, learner: {} });

const removeHealthy = (change: Partial<HealthyVoterRemoval>) =>
  mayRemoveHealthyVoter({
    etcd: etcdWith({ synced: 5 }),
    memberId: '2',
    wantedSize: 3,
    stableSeconds: 10,
    ...change,
  });

describe('may a healthy voter be removed', () => {
  const leaderUnknown = {
    ...etcdWith({ synced: 5 }),
    members: etcdWith({ synced: 5 }).members.map((one) => ({ ...one, leader: 'unknown' as const })),
  };
  test.each<[string, Partial<HealthyVoterRemoval>, string]>([
    ['from five voters when three are wanted?', {}, 'allowed'],
    ['5 → 4 while another is down?', { etcd: etcdWith({ synced: 4, down: 1 }) }, 'refused I-03'],
    ['5 → 4 while another cannot be observed?', { etcd: etcdWith({ synced: 4, unobserved: 1 }) }, 'unknown I-03'],
    ['5 → 4 while two others are down?', { etcd: etcdWith({ synced: 3, down: 2 }) }, 'refused I-02'],
    ['4 → 3 while another is down?', { etcd: etcdWith({ synced: 3, down: 1 }) }, 'refused I-03'],
    ['from three voters when three are wanted?', { etcd: etcdWith({ synced: 3 }) }, 'refused I-18'],
    ['3 → 2 when one voter is wanted?', { etcd: etcdWith({ synced: 3 }), wantedSize: 1 }, 'allowed'],
    [
      '3 → 2 when one voter is wanted, while another is down?',
      { etcd: etcdWith({ synced: 2, down: 1 }), wantedSize: 1 },
      'refused I-02',
    ],
    ['2 → 1?', { etcd: etcdWith({ synced: 2 }), wantedSize: 1 }, 'allowed'],
    ['when it is the last voter?', { etcd: etcdWith({ synced: 1 }), memberId: '1', wantedSize: 1 }, 'refused I-10'],
    ['while it is the leader?', { memberId: '1' }, 'refused I-08'],
    ['when the leader is unknown?', { etcd: leaderUnknown }, 'unknown I-08'],
    ['when it is down?', { etcd: etcdWith({ synced: 4, down: 1 }), memberId: '5' }, 'refused I-08'],
    ['when it cannot be observed?', { etcd: etcdWith({ synced: 4, unobserved: 1 }), memberId: '5' }, 'unknown I-08'],
    ['when it is not a member?', { memberId: '9' }, 'refused I-11'],
    [
      'when it is a learner?',
      { etcd: etcdWith({ synced: 5, learner: {} }), memberId: '6', wantedSize: 1 },
      'refused I-08',
    ],
    [
      'while a member’s database is full?',
      { etcd: withMemberChanged(etcdWith({ synced: 5 }), '3', { alarms: ['NOSPACE'] }) },
      'refused I-15',
    ],
    ['while a learner exists?', { etcd: etcdWith({ synced: 5, learner: {} }) }, 'refused I-04'],
    ['9 s after the last change?', { stableSeconds: 9 }, 'refused I-04'],
  ])('%s', (_, change, expected) => expect(verdictText(removeHealthy(change))).toBe(expected));

  test('the refusal states how many voters would be in sync and how many are needed', () => {
    const verdict = removeHealthy({ etcd: etcdWith({ synced: 4, down: 1 }) });
    expect(verdict).toMatchObject({
      because:
        'after removing cp-2, 3 of 4 voters are known to be in sync and 4 are needed, else one more failure would stop writes',
    });
  });
});

const removeFailed = (change: Partial<FailedVoterRemoval>) =>
  mayRemoveFailedVoter({
    etcd: etcdWith({ synced: 2, down: 1 }),
    memberId: '3',
    cause: 'directory-lost',
    failedSeconds: 600,
    graceSeconds: 600,
    ...change,
  });

describe('may a failed voter be removed', () => {
  test.each<[string, Partial<FailedVoterRemoval>, string]>([
    ['when it is one of three and has lost its disk?', {}, 'allowed'],
    [
      'when it is one of three and unreachable, and the removal is approved?',
      { etcd: etcdWith({ synced: 2, unobserved: 1 }), cause: 'approved' },
      'allowed',
    ],
    ['only because it is down?', { cause: 'none' }, 'refused I-09'],
    ['within the grace period?', { failedSeconds: 599 }, 'refused I-09'],
    ['when it is back in sync?', { memberId: '2' }, 'refused I-09'],
    ['when 2 of 3 voters are down?', { etcd: etcdWith({ synced: 1, down: 2 }) }, 'refused I-01'],
    [
      'when it is the first to be removed, and 2 of 5 voters are down?',
      { etcd: etcdWith({ synced: 3, down: 2 }), memberId: '4' },
      'allowed',
    ],
    ['when 1 of 2 voters is down?', { etcd: etcdWith({ synced: 1, down: 1 }), memberId: '2' }, 'refused I-01'],
    ['when it is a learner?', { etcd: etcdWith({ synced: 2, learner: { sync: 'unsynced' } }) }, 'refused I-09'],
    [
      'while another member has corrupt data?',
      { etcd: withMemberChanged(etcdWith({ synced: 2, down: 1 }), '1', { alarms: ['CORRUPT'] }) },
      'refused I-15',
    ],
    [
      'when its own data are corrupt?',
      { etcd: withMemberChanged(etcdWith({ synced: 2, down: 1 }), '3', { alarms: ['CORRUPT'] }), cause: 'corrupt' },
      'allowed',
    ],
    ['when it is the last voter?', { etcd: etcdWith({ synced: 0, down: 1 }), memberId: '1' }, 'refused I-10'],
  ])('%s', (_, change, expected) => expect(verdictText(removeFailed(change))).toBe(expected));
});

describe('may a member be removed as a learner', () => {
  const firstStart = { directory: 'm-4', state: 'first-start' } as const;
  const settled = { directory: 'm-4', state: 'settled' } as const;
  test.each<[string, Partial<LearnerRemoval>, string]>([
    ['if we added it?', { recorded: { ...firstStart, memberId: '4' } }, 'allowed'],
    ['if it is in fact a voter?', { memberId: '2', recorded: { ...settled, memberId: '2' } }, 'refused I-13'],
    ['if its id is not in the member list?', { memberId: '9' }, 'refused I-11'],
    ['if we have no record of it?', { recorded: undefined }, 'refused I-13'],
    ['if another member is recorded for its node?', { recorded: { ...settled, memberId: '3' } }, 'refused I-13'],
    [
      'if it never started because we were interrupted while adding it?',
      { etcd: unstarted, recorded: firstStart },
      'allowed',
    ],
    [
      'if somebody else started it on the node where we were about to add a learner?',
      { recorded: firstStart },
      'refused I-13',
    ],
    [
      'if we added it, but etcd has no quorum?',
      { etcd: withoutQuorum, recorded: { ...firstStart, memberId: '4' } },
      'refused I-01',
    ],
  ])('%s', (_, change, expected) => {
    const etcd = etcdWith({ synced: 3, learner: {} });
    expect(verdictText(mayRemoveLearner({ etcd, memberId: '4', recorded: undefined, ...change }))).toBe(expected);
  });
});
