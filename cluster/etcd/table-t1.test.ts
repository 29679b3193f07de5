import { describe, expect, test } from 'vitest';
import { mayAddLearner, mayPromote } from './membership/addition.ts';
import { hasQuorum, quorum } from './quorum.ts';
import { mayRemoveFailedVoter, mayRemoveHealthyVoter } from './membership/removal.ts';
import { mayRestartVoter } from './restart.ts';
import { etcdWith } from './test-members.ts';
import type { Verdict } from './verdict.ts';

/** The most voters that may be down for an action to be allowed. `never` stands for a dash in table T1 of docs/reference/rules.md. */
type DownLimit = number | 'never';
interface Row {
  /** Number of voters. */
  n: number;
  /** The quorum of `n` voters. */
  q: number;
  /** Limit for committing a write, which needs only a quorum. */
  commit: DownLimit;
  restart: DownLimit;
  /** The usual limit, then the limit for when fewer than three members are declared and the removal leaves fewer than three voters. */
  removeHealthy: [DownLimit, DownLimit];
  removeDead: DownLimit;
  add: DownLimit;
  promote: DownLimit;
  /** etcd's own limit for adding a member, enforced by the strict reconfiguration check of newer etcd versions. */
  etcdAdd: DownLimit;
  /** etcd's own limit for promoting a learner: etcd needs a quorum, and the learner must have reached 90 % of the leader's index. */
  etcdPromote: DownLimit;
}

const table: Row[] = [
  {
    n: 1,
    q: 1,
    commit: 0,
    restart: 'never',
    removeHealthy: ['never', 'never'],
    removeDead: 'never',
    add: 0,
    promote: 0,
    etcdAdd: 0,
    etcdPromote: 0,
  },
  {
    n: 2,
    q: 2,
    commit: 0,
    restart: 'never',
    removeHealthy: ['never', 0],
    removeDead: 'never',
    add: 0,
    promote: 0,
    etcdAdd: 0,
    etcdPromote: 0,
  },
  {
    n: 3,
    q: 2,
    commit: 1,
    restart: 0,
    removeHealthy: ['never', 0],
    removeDead: 1,
    add: 0,
    promote: 0,
    etcdAdd: 0,
    etcdPromote: 1,
  },
  {
    n: 4,
    q: 3,
    commit: 1,
    restart: 0,
    removeHealthy: [0, 0],
    removeDead: 1,
    add: 0,
    promote: 1,
    etcdAdd: 1,
    etcdPromote: 1,
  },
  {
    n: 5,
    q: 3,
    commit: 2,
    restart: 1,
    removeHealthy: [0, 0],
    removeDead: 2,
    add: 0,
    promote: 1,
    etcdAdd: 1,
    etcdPromote: 2,
  },
  {
    n: 6,
    q: 4,
    commit: 2,
    restart: 1,
    removeHealthy: [1, 1],
    removeDead: 2,
    add: 0,
    promote: 2,
    etcdAdd: 2,
    etcdPromote: 2,
  },
  {
    n: 7,
    q: 4,
    commit: 3,
    restart: 2,
    removeHealthy: [1, 1],
    removeDead: 3,
    add: 0,
    promote: 2,
    etcdAdd: 2,
    etcdPromote: 3,
  },
];

const isWithinLimit = (down: number, limit: DownLimit) => limit !== 'never' && down <= limit;
const syncedLearner = { sync: 'synced' as const };
const actionText = {
  commit: 'commit a write',
  restart: 'restart a voter',
  add: 'add a learner',
  promote: 'promote a learner',
};

/** The verdict for each action when `down` of `n` voters are down. */
function verdictsByAction(
  n: number,
  down: number,
): Record<keyof Omit<Row, 'n' | 'q' | 'removeHealthy' | 'etcdAdd' | 'etcdPromote'>, Verdict> {
  const etcd = etcdWith({ synced: n - down, down });
  const withLearner = etcdWith({ synced: n - down, down, learner: syncedLearner });
  const failedId = etcd.members.find(({ sync }) => sync === 'unsynced')?.id ?? 'none';
  return {
    commit: hasQuorum(etcd),
    restart: mayRestartVoter({ etcd, memberId: '1' }),
    removeDead: mayRemoveFailedVoter({
      etcd,
      memberId: failedId,
      cause: 'approved',
      failedSeconds: 600,
      graceSeconds: 600,
    }),
    add: mayAddLearner({ etcd, peerUrl: 'https://10.0.0.99:2380', wantedSize: 7, stableSeconds: 10 }),
    promote: mayPromote({ etcd: withLearner, memberId: String(n + 1), directory: 'matches', caughtUpSeconds: 2 }),
  };
}

/** The verdict for removing a follower that is in sync. If there is no such follower, member 1 is removed instead. */
function removeHealthy(n: number, down: number, wantedSize: number): Verdict {
  const etcd = etcdWith({ synced: n - down, down });
  const follower = etcd.members.find(({ sync, leader }) => sync === 'synced' && leader === 'follower')?.id ?? '1';
  return mayRemoveHealthyVoter({ etcd, memberId: follower, wantedSize, stableSeconds: 10 });
}

describe.each(table)('$n voters', (row) => {
  const { n, q } = row;
  test(`how many votes are a quorum? ${q}`, () => expect(quorum(n)).toBe(q));

  for (let down = 0; down <= n; down++) {
    const verdicts = verdictsByAction(n, down);
    for (const action of ['commit', 'restart', 'add', 'promote'] as const)
      test(`${down} down: may I ${actionText[action]}?`, () =>
        expect(verdicts[action].kind === 'allowed').toBe(isWithinLimit(down, row[action])));
    if (down > 0)
      test(`${down} down: may I remove a dead voter?`, () =>
        expect(verdicts.removeDead.kind === 'allowed').toBe(isWithinLimit(down, row.removeDead)));
    if (down < n) {
      // Both limits assume that fewer members are declared than there are voters. Otherwise no voter is removed at all (I-18).
      const [usualLimit, limitIfShrinkingBelowThree] = row.removeHealthy;
      if (n > 3)
        test(`${down} down: may I remove a healthy voter?`, () =>
          expect(removeHealthy(n, down, 3).kind === 'allowed').toBe(isWithinLimit(down, usualLimit)));
      if (n <= 3)
        test(`${down} down, 3 declared: may I remove a healthy voter?`, () =>
          expect(removeHealthy(n, down, 3).kind).not.toBe('allowed'));
      test(`${down} down, 1 declared: may I remove a healthy voter?`, () =>
        expect(removeHealthy(n, down, 1).kind === 'allowed').toBe(
          isWithinLimit(down, n > 3 ? usualLimit : limitIfShrinkingBelowThree),
        ));
    }
  }

  test('our rules for adding and promoting are at least as strict as etcd’s', () => {
    for (let down = 0; down <= n; down++) {
      const { add, promote } = verdictsByAction(n, down);
      if (add.kind === 'allowed') expect(isWithinLimit(down, row.etcdAdd)).toBe(true);
      if (promote.kind === 'allowed') expect(isWithinLimit(down, row.etcdPromote)).toBe(true);
    }
  });
});

const restart = (synced: number, down: number, unobserved: number) =>
  mayRestartVoter({ etcd: etcdWith({ synced, down, unobserved }), memberId: '1' });

describe('a voter that cannot be observed counts as down, and the verdict names that voter', () => {
  test.each([
    ['5 voters, 1 unobserved: may I restart a healthy voter?', restart(4, 0, 1), 'allowed'],
    ['5 voters, 2 unobserved: may I restart a healthy voter?', restart(3, 0, 2), 'unknown'],
    ['3 voters, 1 unobserved: may I restart a healthy voter?', restart(2, 0, 1), 'unknown'],
    ['3 voters, 1 down, 1 unobserved: may I restart a healthy voter?', restart(1, 1, 1), 'refused'],
    ['3 voters, 2 unobserved: is there a quorum?', hasQuorum(etcdWith({ synced: 1, unobserved: 2 })), 'unknown'],
    ['3 voters, 2 down: is there a quorum?', hasQuorum(etcdWith({ synced: 1, down: 2 })), 'refused'],
  ])('%s', (_, verdict, kind) => expect(verdict.kind).toBe(kind));

  test('the verdict names the unobserved voters, and how many voters are in sync and needed', () => {
    const verdict = restart(3, 0, 2);
    expect(verdict).toMatchObject({
      rule: 'I-03',
      because:
        'cannot observe cp-4, cp-5: while cp-1 restarts, 2 of 5 voters are known to be in sync and 3 are needed, else writes would stop',
    });
  });
});
