import { describe, expect, test } from 'vitest';
import type { EtcdMember, EtcdObservation } from '../../cluster/observation.ts';
import { createSyncTracker } from './sync-tracker.ts';

const member = (id: string, sync: EtcdMember['sync'] = 'synced', role: EtcdMember['role'] = 'voter'): EtcdMember => ({
  id,
  name: id,
  peerUrls: [],
  role,
  sync,
  leader: 'follower',
  alarms: [],
});
const etcd = (...members: EtcdMember[]): EtcdObservation => ({
  state: 'observed',
  clusterId: '1',
  members,
  authentication: 'enabled',
});

/** Passes each observation to the tracker at the given second. Returns each member's `sinceSeconds` after the last observation. */
function sinceSecondsAfter(...observations: [second: number, seen: EtcdObservation][]) {
  let now = 0;
  const tracker = createSyncTracker(() => now * 1000);
  const noted = observations.map(([second, seen]) => {
    now = second;
    return tracker.note('demo', seen);
  });
  const last = noted.at(-1);
  return last?.state === 'observed' ? last.members.map(({ sinceSeconds }) => sinceSeconds) : last?.because;
}

const three = etcd(member('a'), member('b'), member('c'));

describe('how long each member has been in its current state', () => {
  test('the first observation gives 0 s, because the past is unknown', () =>
    expect(sinceSecondsAfter([5, three])).toEqual([0, 0, 0]));

  test('the time adds up over consecutive observations', () =>
    expect(sinceSecondsAfter([0, three], [7, three], [12, three])).toEqual([12, 12, 12]));

  test('the timer restarts for a member that was out of sync', () =>
    expect(
      sinceSecondsAfter([0, three], [5, etcd(member('a'), member('b', 'unknown'), member('c'))], [9, three]),
    ).toEqual([9, 0, 9]));

  test('a change in the set of voters restarts the timer for all members (I-04)', () =>
    expect(sinceSecondsAfter([0, three], [20, etcd(member('a'), member('b'))])).toEqual([0, 0]));

  test('adding or removing a learner restarts all timers, so that a removed learner’s peer URL is not reused at once (I-12)', () => {
    const withLearner = etcd(member('a'), member('b'), member('c'), member('d', 'synced', 'learner'));
    expect(sinceSecondsAfter([0, three], [20, withLearner])).toEqual([0, 0, 0, 0]);
    expect(sinceSecondsAfter([0, withLearner], [20, withLearner], [21, three])).toEqual([0, 0, 0]);
  });

  test('promoting a learner restarts the timer for all members', () => {
    const learner = etcd(member('a'), member('b', 'synced', 'learner'));
    expect(sinceSecondsAfter([0, learner], [20, learner], [21, etcd(member('a'), member('b'))])).toEqual([0, 0]);
  });

  test('the timer of a member that is down keeps running when the membership changes', () => {
    const down = etcd(member('a'), member('b'), member('c', 'unsynced'));
    expect(sinceSecondsAfter([0, down], [30, etcd(member('a'), member('c', 'unsynced'))])).toEqual([0, 30]);
  });

  test('the timers restart when two observations are more than 90 s apart', () =>
    expect(sinceSecondsAfter([0, three], [100, three])).toEqual([0, 0, 0]));

  test('a gap in the observations restarts the timers of members in sync, but not of members that are down', () => {
    const unobservable: EtcdObservation = { state: 'unobservable', because: 'silence' };
    const down = etcd(member('a'), member('b'), member('c', 'unknown'));
    expect(sinceSecondsAfter([0, three], [5, unobservable], [10, three])).toEqual([0, 0, 0]);
    expect(sinceSecondsAfter([0, down], [5, unobservable], [6, unobservable], [10, down], [12, down])).toEqual([
      2, 2, 12,
    ]);
  });
});
