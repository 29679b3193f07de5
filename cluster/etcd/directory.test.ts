import { describe, expect, test } from 'vitest';
import type { DirectoryFacts, WipeFacts } from './directory.ts';
import { mayStartEmpty, mayStartVoter, mayWipe, trashName } from './directory.ts';
import { etcdWith } from './test-members.ts';
import type { Verdict } from './verdict.ts';

const verdictText = (verdict: Verdict) => (verdict.kind === 'allowed' ? 'allowed' : `${verdict.kind} ${verdict.rule}`);
const removedMemberDirectory: DirectoryFacts = { state: 'intact', memberId: '9', clusterId: '77' };

describe('may a data directory be moved to the trash', () => {
  const wipe = (change: Partial<WipeFacts>) =>
    mayWipe({
      directory: removedMemberDirectory,
      container: 'stopped',
      etcd: etcdWith({ synced: 3 }),
      peerUrl: 'https://10.0.0.9:2380',
      dataLossApproved: 'no',
      ...change,
    });
  test.each<[string, Partial<WipeFacts>, string]>([
    ['if its member was removed?', {}, 'allowed'],
    ['if its member is still a voter?', { directory: { ...removedMemberDirectory, memberId: '2' } }, 'refused W-01'],
    [
      'if its member is still a voter, and a person agreed to lose the data?',
      { directory: { ...removedMemberDirectory, memberId: '2' }, dataLossApproved: 'yes' },
      'refused W-01',
    ],
    ['if it belongs to another cluster?', { directory: { ...removedMemberDirectory, clusterId: '5' } }, 'refused W-01'],
    [
      'if it belongs to another cluster, and a person agreed to lose the data?',
      { directory: { ...removedMemberDirectory, clusterId: '5' }, dataLossApproved: 'yes' },
      'allowed',
    ],
    ['if it cannot be inspected?', { directory: { state: 'unknown' } }, 'unknown W-01'],
    ['if its ids cannot be read?', { directory: { state: 'intact' } }, 'refused W-03'],
    [
      'if its ids cannot be read, and a person agreed to lose the data?',
      { directory: { state: 'intact' }, dataLossApproved: 'yes' },
      'allowed',
    ],
    [
      'if its ids cannot be read and a person agreed to lose the data, but its peer URL is still in the member list?',
      { directory: { state: 'intact' }, dataLossApproved: 'yes', peerUrl: 'https://10.0.0.2:2380' },
      'refused W-03',
    ],
    ['while a container uses it?', { container: 'running' }, 'refused W-07'],
    ['if it is unknown whether a container uses it?', { container: 'unknown' }, 'unknown W-07'],
  ])('%s', (_, change, expected) => expect(verdictText(wipe(change))).toBe(expected));
});

test('a directory in the trash is named after its member id, the epoch and the time', () =>
  expect(trashName({ memberId: '9', epoch: 4, at: 1_700_000_000 })).toBe('9-4-1700000000'));

describe('may etcd start on an empty directory', () => {
  const [voter] = etcdWith({ synced: 1 }).members;
  const started = { state: 'started', token: 't', memberships: {} } as const;
  const done = { ...started, state: 'done' } as const;
  const unstarted = voter && { ...voter, role: 'learner' as const, name: '' };
  test.each([
    ['in the first bootstrap?', mayStartEmpty({ record: started }), 'allowed'],
    ['before the bootstrap is recorded?', mayStartEmpty({ record: { state: 'never' } }), 'refused W-04'],
    ['after the bootstrap?', mayStartEmpty({ record: done }), 'refused W-04'],
    [
      'as a learner that was never started?',
      mayStartEmpty({ record: done, ...(unstarted && { member: unstarted }) }),
      'allowed',
    ],
    ['as a voter that had data?', mayStartEmpty({ record: done, ...(voter && { member: voter }) }), 'refused W-04'],
    [
      'as a voter that had data, during bootstrap?',
      mayStartEmpty({ record: started, ...(voter && { member: voter }) }),
      'refused W-04',
    ],
  ])('%s', (_, verdict, expected) => expect(verdictText(verdict)).toBe(expected));

  test.each([
    ['its data are lost', mayStartEmpty({ record: done, ...(voter && { member: voter }) })],
    ['token must be recorded before', mayStartEmpty({ record: { state: 'never' } })],
    ['was bootstrapped before', mayStartEmpty({ record: done })],
  ])('the refusal gives the reason: %s', (reason, verdict) =>
    expect(verdict).toMatchObject({ because: expect.stringContaining(reason) }),
  );
});

test.each([
  ['on its data, with the spec for every start after the first', 'intact', 'settled', 'allowed'],
  ['on its data, with the spec for a first start', 'intact', 'first', 'refused W-06'],
  ['on an empty directory', 'empty', 'settled', 'refused W-05'],
  ['without its directory', 'absent', 'settled', 'refused W-05'],
  ['on a directory that was not inspected', 'unknown', 'settled', 'unknown W-05'],
] as const)('may a voter be started %s?', (_, directory, spec, expected) => {
  expect(verdictText(mayStartVoter({ directory, spec }))).toBe(expected);
});
