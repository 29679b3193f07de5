import { describe, expect, test } from 'vitest';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { learner, resized, settledContainer } from '../reconcile/testing/membership.ts';
import {
  all,
  summarizeSteps,
  etcdDirectory,
  patchContainers,
  stopped,
  unsynced,
  type Change,
} from '../reconcile/testing/situations.ts';

const noChange: Change = (facts) => facts;
const withPolicy =
  (required_for: Facts['declaration']['approvals']['required_for']): Change =>
  (facts) => ({
    ...facts,
    declaration: { ...facts.declaration, approvals: { ...facts.declaration.approvals, required_for } },
  });
const factsWithEmptiedVoter = (change: Change = noChange) =>
  all(stopped('etcd', 'cp-2'), unsynced('cp-2'), etcdDirectory('empty', 'cp-2'), change)(resized({ from: 3, to: 3 }));
const memberSteps = (facts: Facts) => summarizeSteps(decide(facts), facts).filter((line) => /etcd-member/.test(line));

describe('a voter whose data directory was emptied (W-05)', () => {
  test('is not started; recreating it needs approval, and the plan shows both the blocker and the request', () => {
    const { steps, blockers, pending = [] } = decide(factsWithEmptiedVoter());
    expect(steps.filter(({ kind }) => kind.includes('etcd'))).toEqual([]);
    expect(blockers.map(({ gate }) => gate)).toEqual(['W-05']);
    expect(pending).toMatchObject([
      { risk: 'data-loss', kind: 'make-member-anew', target: 'cp-2', to: 'a new member' },
    ]);
  });

  test('is removed when the policy requires no approval', () => {
    expect(memberSteps(factsWithEmptiedVoter(withPolicy([])))).toEqual(['remove-etcd-member cp-2']);
  });

  test.each([{ leaves: ['cp-1'], to: 3 }, { to: 5 }])('is removed even while a learner is joining: %o', (resize) => {
    const facts = all(
      learner('cp-4', {}, { state: 'settled' }),
      settledContainer('cp-4'),
      stopped('etcd', 'cp-2'),
      unsynced('cp-2'),
      etcdDirectory('empty', 'cp-2'),
    )(resized({ from: 3, ...resize }));
    expect(memberSteps(withPolicy([])(facts))).toEqual(['remove-etcd-member cp-2']);
    expect(decide(facts).pending).toMatchObject([{ risk: 'data-loss', target: 'cp-2' }]);
  });

  test.each<[string, Change]>([
    ['another member is down too, so the removal could not be committed', unsynced('cp-1')],
    ['its data directory is intact again', etcdDirectory('intact', 'cp-2')],
    ['its data directory could not be inspected', etcdDirectory('unknown', 'cp-2')],
  ])('is not removed when %s', (_, change) => {
    const { pending = [], steps } = decide(factsWithEmptiedVoter(all(withPolicy([]), change)));
    expect(steps.filter(({ kind }) => kind === 'remove-etcd-member')).toEqual([]);
    expect(pending).toEqual([]);
  });
});

test.each([
  [['cp-2'], 'cke-client replace cp-2 --with ADDRESS'],
  [['cp-2', 'cp-3'], 'cke-client etcd recover --from cp-1'],
  [['cp-1', 'cp-2', 'cp-3'], 'cke-client etcd backups'],
])('the data of %j are lost: the blocker names the recovery command', (lost, command) => {
  const facts = all(
    stopped('etcd', ...lost),
    unsynced(...lost),
    etcdDirectory('empty', ...lost),
  )(resized({ from: 3, to: 3 }));
  const { blockers } = decide(facts);
  expect(blockers.filter(({ gate }) => gate === 'W-05').map(({ fix }) => fix)).toEqual(
    lost.map(() => expect.stringContaining(command) as string),
  );
});

test.each([
  [['cp-2'], 'is waited for'],
  [['cp-2', 'cp-3'], 'is not waited for'],
])('the data of %j are lost, and etcd has just been restarted on cp-1: a quorum %s', (lost, expected) => {
  const facts = all(
    stopped('etcd', ...lost),
    etcdDirectory('empty', ...lost),
    patchContainers('etcd', ['cp-1'], { upSeconds: 5 }),
  )(resized({ from: 3, to: 3 }));
  facts.observation.etcd = { state: 'unobservable', because: 'no member answers' };
  const { waits, blockers } = decide(facts);
  const isWaitedFor = waits.some(({ on }) => on === 'etcd');
  expect(isWaitedFor ? 'is waited for' : 'is not waited for').toBe(expected);
  expect(blockers.some(({ code }) => code === 'EtcdUnavailable')).toBe(!isWaitedFor);
});
