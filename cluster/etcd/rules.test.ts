import { describe, expect, test } from 'vitest';
import { CkeError } from '../errors.ts';
import { compareMemberLists } from './agreement.ts';
import type { MemberListView } from './agreement.ts';
import { noAlarmOrUpgrade } from './alarms.ts';
import { judgeClusterSize } from './membership/declared-size.ts';
import { requireAllowed } from './require-allowed.ts';
import { isReliableSnapshot } from '../backups/snapshot.ts';
import type { SnapshotFacts } from '../backups/snapshot.ts';
import { etcdWith } from './test-members.ts';
import { allOf, allowed, refused, unknown } from './verdict.ts';

const view = (from: string, change: Partial<MemberListView> = {}): MemberListView => ({
  from,
  clusterId: '77',
  members: [{ id: '1', name: 'a', peerUrls: ['https://a:2380'], role: 'voter' }],
  ...change,
});

describe('do all members see one cluster', () => {
  const learner = [{ id: '1', name: 'a', peerUrls: ['https://a:2380'], role: 'learner' as const }];
  test.each([
    ['when all report the same member list?', [view('cp-1'), view('cp-2')], 'agreed'],
    [
      'when one of them does not know a member’s name yet?',
      [view('cp-1'), view('cp-2', { members: [{ id: '1', name: '', peerUrls: ['https://a:2380'], role: 'voter' }] })],
      'agreed',
    ],
    ['when one belongs to another cluster?', [view('cp-1'), view('cp-2', { clusterId: '5' })], 'disagreed'],
    ['when the list of one of them lacks a member?', [view('cp-1'), view('cp-2', { members: [] })], 'disagreed'],
    [
      'when one of them lists a member as a learner and another lists it as a voter?',
      [view('cp-1'), view('cp-2', { members: learner })],
      'disagreed',
    ],
    ['when none of them reports a member list?', [], 'disagreed'],
  ])('%s', (_, views, kind) => expect(compareMemberLists(views).kind).toBe(kind));
});

test.each([
  [0, 'refused'],
  [1, 'allowed'],
  [2, 'refused'],
  [3, 'allowed'],
  [4, 'refused'],
  [5, 'allowed'],
  [7, 'allowed'],
  [9, 'refused'],
])('may etcd end up with %i members?', (size, kind) => expect(judgeClusterSize(size).kind).toBe(kind));

test('whether a change is safe is unknown while the members’ versions are unknown', () => {
  const members = etcdWith({ synced: 3 }).members.map(({ version: _version, ...member }) => member);
  expect(noAlarmOrUpgrade({ members })).toMatchObject({
    kind: 'unknown',
    because: 'cannot observe the version of cp-1, cp-2, cp-3',
  });
});

describe('is a snapshot reliable', () => {
  const good: SnapshotFacts = {
    size: 512 * 40 + 32,
    checksum: 'matches',
    revision: '100',
    previousRevision: '90',
    restoredSince: 'no',
    alarms: [],
    copy: 'elsewhere',
  };
  test.each<[string, Partial<SnapshotFacts>, string]>([
    ['when every check passes?', {}, 'allowed'],
    ['when it is a plain copy of the database file, without a checksum?', { size: 512 * 40 }, 'refused'],
    ['when a byte was flipped?', { checksum: 'differs' }, 'refused'],
    ['when its checksum was not verified?', { checksum: 'unknown' }, 'unknown'],
    ['when its status cannot be read?', { revision: undefined }, 'unknown'],
    ['when its revision is lower than the previous snapshot’s?', { revision: '89' }, 'refused'],
    ['when its revision is lower because of a restore?', { revision: '89', restoredSince: 'yes' }, 'allowed'],
    ['when its only copy is on the node?', { copy: 'on-the-node' }, 'refused'],
    ['when the database was full?', { alarms: ['NOSPACE'] }, 'refused'],
  ])('%s', (_, change, kind) => expect(isReliableSnapshot({ ...good, ...change }).kind).toBe(kind));
});

test('of several verdicts, refused wins over unknown, and unknown over allowed', () => {
  expect(allOf(allowed, unknown('a', 'x'), refused('b', 'y'))).toEqual(refused('b', 'y'));
  expect(allOf(allowed, unknown('a', 'x'))).toEqual(unknown('a', 'x'));
  expect(allOf(allowed, allowed)).toEqual(allowed);
});

test('an activity stops unless the verdict is allowed, and its error names the rule', () => {
  requireAllowed(allowed, 'remove cp-2');
  expect(() => requireAllowed(refused('I-03', '3 of 4'), 'remove cp-2')).toThrow(CkeError);
  expect(() => requireAllowed(unknown('I-01', 'cannot observe cp-3'), 'remove cp-2')).toThrow(
    'cannot tell whether it is safe to remove cp-2: cannot observe cp-3',
  );
});
