import { describe, expect, test } from 'vitest';
import { mayMoveLeader, mayRestartVoter, nextLeader } from './restart.ts';
import { withMemberChanged, etcdWith } from './test-members.ts';

describe('may this etcd member be restarted:', () => {
  const three = etcdWith({ synced: 3 });
  const oneDown = etcdWith({ synced: 2, down: 1 });
  const twoWithCorruption = withMemberChanged(etcdWith({ synced: 2 }), '2', { alarms: ['CORRUPT'] });
  const threeWithCorruption = {
    ...three,
    members: three.members.map((one) => (one.id === '2' ? { ...one, alarms: ['CORRUPT'] } : one)),
  };
  test.each([
    ['one of three voters that are all in sync?', mayRestartVoter({ etcd: three, memberId: '2' }), 'allowed', ''],
    ['the one voter of three that is down?', mayRestartVoter({ etcd: oneDown, memberId: '3' }), 'allowed', ''],
    [
      'a healthy voter of three while another is down?',
      mayRestartVoter({ etcd: oneDown, memberId: '1' }),
      'refused',
      '1 of 3 voters',
    ],
    [
      'the only voter, if the outage was not accepted?',
      mayRestartVoter({ etcd: etcdWith({ synced: 1 }), memberId: '1' }),
      'refused',
      'is an outage',
    ],
    [
      'the only voter, if the outage was accepted?',
      mayRestartVoter({ etcd: etcdWith({ synced: 1 }), memberId: '1', outage: 'accepted' }),
      'allowed',
      '',
    ],
    [
      'one of two voters, if the outage was accepted?',
      mayRestartVoter({ etcd: etcdWith({ synced: 2 }), memberId: '1', outage: 'accepted' }),
      'allowed',
      '',
    ],
    [
      'one of two voters while the other is down, if the outage was accepted?',
      mayRestartVoter({ etcd: etcdWith({ synced: 1, down: 1 }), memberId: '1', outage: 'accepted' }),
      'refused',
      'a second failure',
    ],
    [
      'one of three voters while another is down, if the outage was accepted?',
      mayRestartVoter({ etcd: oneDown, memberId: '1', outage: 'accepted' }),
      'refused',
      'writes would stop',
    ],
    [
      'a voter while another member has corrupt data?',
      mayRestartVoter({ etcd: threeWithCorruption, memberId: '1' }),
      'refused',
      'data of cp-2 are corrupt',
    ],
    [
      'one of two voters while the other has corrupt data, if the outage was accepted?',
      mayRestartVoter({ etcd: twoWithCorruption, memberId: '1', outage: 'accepted' }),
      'refused',
      'are corrupt',
    ],
    ['a member that does not exist?', mayRestartVoter({ etcd: three, memberId: '9' }), 'refused', 'no member 9'],
    ['a learner?', mayRestartVoter({ etcd: etcdWith({ synced: 1, learner: {} }), memberId: '2' }), 'allowed', ''],
    [
      'a voter when etcd cannot be observed?',
      mayRestartVoter({ etcd: { state: 'unobservable', because: 'no quorum' }, memberId: '1' }),
      'unknown',
      'no quorum',
    ],
  ])('%s', (_, verdict, kind, because) => {
    expect(verdict.kind).toBe(kind);
    expect(verdict.kind === 'allowed' ? '' : verdict.because).toContain(because);
  });
});

describe('moving leadership', () => {
  const etcd = etcdWith({ synced: 3, down: 1, unobserved: 1, learner: {} });
  test.each([
    ['to a follower in sync?', '2', 'allowed'],
    ['to a voter that is down?', '4', 'refused'],
    ['to a voter that cannot be observed?', '5', 'refused'],
    ['to a learner?', '6', 'refused'],
    ['to a member that does not exist?', '7', 'refused'],
  ])('may leadership move %s', (_, to, kind) => expect(mayMoveLeader({ etcd, to }).kind).toBe(kind));

  test('the next leader is the in-sync follower with the highest applied index', () => {
    const members = etcd.members.map((one) => (one.id === '3' ? { ...one, appliedIndex: '50001' } : one));
    expect(nextLeader({ ...etcd, members }, '1')).toBe('3');
    expect(nextLeader(etcdWith({ synced: 1, down: 2 }), '1')).toBeUndefined();
  });
});
