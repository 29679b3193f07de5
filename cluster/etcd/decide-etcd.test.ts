import { describe, expect, test } from 'vitest';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { converged, declare } from '../reconcile/testing/fleet.ts';
import {
  all,
  setAsideStep,
  summarizeSteps,
  crashLooping,
  etcdDirectory,
  missingContainer,
  patchMembers,
  outdated,
  starting,
  stopped,
  unhealthy,
  unreachable,
  unsynced,
  type Change,
} from '../reconcile/testing/situations.ts';

const etcdSteps = (facts: Facts) => summarizeSteps(decide(facts), facts).filter((line) => line.includes('etcd'));
const blockerSummaries = (facts: Facts) =>
  decide(facts).blockers.map(({ gate, node }) => (node === undefined ? gate : `${gate} ${node}`));
const quorumLost: Change = (facts) => {
  facts.observation.etcd = { state: 'unobservable', because: 'no member answers' };
  facts.observation.kubernetes = { state: 'unobservable', because: 'no API server answers' };
  return all(unhealthy('etcd', 'cp-1', 'cp-2', 'cp-3'), unhealthy('kube-apiserver', 'cp-1', 'cp-2', 'cp-3'))(facts);
};

describe('members that have stopped', () => {
  test.each<[title: string, change: Change, steps: string[]]>([
    [
      'a killed member is restarted',
      all(stopped('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory('intact', 'cp-2')),
      ['restart-etcd-member cp-2'],
    ],
    [
      'a member whose container was removed is restarted',
      all(missingContainer('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory('intact', 'cp-2')),
      ['restart-etcd-member cp-2'],
    ],
    [
      'if all members were killed, all are started to restore the quorum',
      all(quorumLost, stopped('etcd', 'cp-1', 'cp-2', 'cp-3'), etcdDirectory('intact', 'cp-1', 'cp-2', 'cp-3')),
      ['restart-etcd-member cp-1', 'restart-etcd-member cp-2', 'restart-etcd-member cp-3'],
    ],
    [
      'if two members were killed and one of their nodes is unreachable, only the member on the reachable node is started',
      all(quorumLost, stopped('etcd', 'cp-1', 'cp-2'), etcdDirectory('intact', 'cp-1'), unreachable('cp-2')),
      ['restart-etcd-member cp-1'],
    ],
    [
      'a member that keeps crashing with the wanted spec is not restarted, because it would crash again',
      all(crashLooping('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory('intact', 'cp-2')),
      [],
    ],
    [
      'a member that keeps crashing with an outdated spec is restarted',
      all(crashLooping('etcd', 'cp-2'), outdated('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory('intact', 'cp-2')),
      ['restart-etcd-member cp-2'],
    ],
    [
      'a restart that has already failed is not retried',
      all(
        stopped('etcd', 'cp-2'),
        unsynced('cp-2'),
        etcdDirectory('intact', 'cp-2'),
        setAsideStep('restart-etcd-member', 'cp-2', 'etcd'),
      ),
      [],
    ],
  ])('%s', (_title, change, steps) => {
    expect(etcdSteps(change(converged()))).toEqual(steps);
  });

  test.each(['empty', 'absent', 'unknown'] as const)(
    'a member whose data directory is %s is not started, and is reported as failed (W-05)',
    (state) => {
      const facts = all(stopped('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory(state, 'cp-2'))(converged());
      expect(etcdSteps(facts)).toEqual([]);
      expect(blockerSummaries(facts)).toEqual(['W-05 cp-2']);
    },
  );

  test('a crashing member with an empty data directory is not started or restarted, even if its spec is outdated', () => {
    const facts = all(
      crashLooping('etcd', 'cp-2'),
      outdated('etcd', 'cp-2'),
      unsynced('cp-2'),
      etcdDirectory('empty', 'cp-2'),
    )(converged());
    expect(etcdSteps(facts)).toEqual([]);
    expect(blockerSummaries(facts)).toEqual(['W-05 cp-2']);
  });

  test('a stopped member with the wanted spec is started as it is: its container is not replaced', () => {
    const facts = all(stopped('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory('intact', 'cp-2'))(converged());
    const [step] = decide(facts).steps.filter(({ kind }) => kind === 'restart-etcd-member');
    expect(step).toMatchObject({
      target: { node: 'cp-2', because: 'it has stopped with exit code 137' },
      disruption: 'none',
    });
    expect(step).not.toHaveProperty('target.containerId');
  });
});

describe('a lost quorum', () => {
  test('the plan has no steps, and reports the lost quorum as a blocker', () => {
    const facts = quorumLost(converged());
    expect(decide(facts).steps).toEqual([]);
    expect(blockerSummaries(facts)).toContain('I-01');
  });

  test('the plan waits if the members have just started', () => {
    const facts = all(quorumLost, starting('etcd', 'cp-1', 'cp-2', 'cp-3'))(converged());
    expect(decide(facts).blockers.map(({ gate }) => gate)).not.toContain('I-01');
    expect(decide(facts).waits.map(({ on }) => on)).toContain('etcd');
  });
});

describe('members with an outdated spec', () => {
  const allOutdated = outdated('etcd', 'cp-1', 'cp-2', 'cp-3');

  test.each<[title: string, change: Change, steps: string[]]>([
    ['all three are outdated: a follower is restarted first', allOutdated, ['restart-etcd-member cp-2 (restart)']],
    [
      'the leader is restarted when it is the last outdated member',
      outdated('etcd', 'cp-1'),
      ['restart-etcd-member cp-1 (restart)'],
    ],
    [
      'a member that is out of sync is restarted first',
      all(allOutdated, unhealthy('etcd', 'cp-3'), unsynced('cp-3')),
      ['restart-etcd-member cp-3 (restart)'],
    ],
    [
      'no member is stopped while an up-to-date member is out of sync',
      all(outdated('etcd', 'cp-1', 'cp-2'), unhealthy('etcd', 'cp-3'), unsynced('cp-3')),
      [],
    ],
    [
      'no member is stopped while an up-to-date member can’t be observed',
      all(outdated('etcd', 'cp-1', 'cp-2'), patchMembers(['cp-3'], { sync: 'unknown' })),
      [],
    ],
    [
      'all three are outdated: a member that can’t be observed is not restarted first, because it may be in sync',
      all(allOutdated, patchMembers(['cp-3'], { sync: 'unknown' })),
      [],
    ],
    [
      'a member that can’t be observed is restarted if it is the only outdated one and all others are in sync',
      all(outdated('etcd', 'cp-3'), patchMembers(['cp-3'], { sync: 'unknown' })),
      ['restart-etcd-member cp-3 (restart)'],
    ],
    [
      'the new spec failed on one member: the other members keep the old spec',
      all(allOutdated, setAsideStep('restart-etcd-member', 'cp-2', 'etcd')),
      [],
    ],
    [
      'no member is stopped while a member is corrupt (I-15)',
      all(allOutdated, patchMembers(['cp-3'], { alarms: ['CORRUPT'] })),
      [],
    ],
  ])('%s', (_title, change, steps) => {
    expect(etcdSteps(change(converged()))).toEqual(steps);
  });

  test('one of five members crashes because of a bad flag: no other member is restarted with that flag', () => {
    const facts = converged(declare({ controlPlanes: 5 }));
    all(
      outdated('etcd', 'cp-1', 'cp-3', 'cp-4', 'cp-5'),
      crashLooping('etcd', 'cp-2'),
      unsynced('cp-2'),
      etcdDirectory('intact', 'cp-2'),
    )(facts);
    expect(etcdSteps(facts)).toEqual([]);
    expect(blockerSummaries(facts)).toContain('crash-loop cp-2');
    expect(decide(facts).blockers.find(({ gate }) => gate === 'crash-loop')?.because).toContain(
      'unknown flag: --no-such-flag',
    );
  });

  test('five members, one out of sync and one unobservable: no restart, although the quorum would allow it (table T1, I-03)', () => {
    const facts = converged(declare({ controlPlanes: 5 }));
    all(
      outdated('etcd', 'cp-3'),
      unhealthy('etcd', 'cp-2'),
      unsynced('cp-2'),
      patchMembers(['cp-3'], { sync: 'unknown', leader: 'unknown' }),
    )(facts);
    expect(etcdSteps(facts)).toEqual([]);
  });

  test('the only member is restarted: declaring a single control plane counts as accepting the outage (A-06)', () => {
    const facts = outdated('etcd', 'cp-1')(converged(declare({ controlPlanes: 1 })));
    expect(etcdSteps(facts)).toEqual(['restart-etcd-member cp-1 (outage)']);
  });

  test('API servers are outdated too: etcd is updated first, and no API server stops meanwhile (A-03)', () => {
    const facts = all(allOutdated, outdated('kube-apiserver', 'cp-1', 'cp-2', 'cp-3'))(converged());
    expect(summarizeSteps(decide(facts), facts).filter((line) => line.includes('('))).toEqual([
      'restart-etcd-member cp-2 (restart)',
    ]);
  });

  test('disabled authentication is enabled before any member is restarted', () => {
    const facts = allOutdated(converged());
    if (facts.observation.etcd.state === 'observed') facts.observation.etcd.authentication = 'disabled';
    expect(etcdSteps(facts)).toEqual(['enable-etcd-authentication']);
  });
});

test('the only voter is no longer declared and can’t be observed: this is a blocker, and the cluster does not count as converged', () => {
  const facts = converged(declare({ controlPlanes: 1 }));
  const { etcd, records } = facts.observation;
  if (etcd.state !== 'observed' || records.etcd.state === 'never') throw new Error('the fixture has no running etcd');
  const [voter] = etcd.members;
  if (voter === undefined) throw new Error('the fixture has no voter');
  records.etcd.memberships['cp-9'] = { directory: 'm-9', state: 'settled' };
  etcd.members = [{ ...voter, node: 'cp-9', sync: 'unknown', because: 'it does not answer' }];
  const plan = decide(facts);
  expect(plan.phase).not.toBe('converged');
  expect(plan.blockers.map(({ because }) => because).join()).toContain('the etcd member on cp-9 is not observable');
});
