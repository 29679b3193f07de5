import { describe, expect, test } from 'vitest';
import { stableSeconds } from '../../../cluster/etcd/quorum.ts';
import { mayAddLearner } from '../../../cluster/etcd/membership/addition.ts';
import { memberById, type ObservedEtcd } from '../../../cluster/etcd/quorum.ts';
import { mayRemoveFailedVoter } from '../../../cluster/etcd/membership/removal.ts';
import { etcdWith } from '../../../cluster/etcd/test-members.ts';
import { mayRestartVoter } from '../../../cluster/etcd/restart.ts';
import { refused, refusedForNow, type Verdict } from '../../../cluster/etcd/verdict.ts';
import { createSyncTracker } from '../sync-tracker.ts';
import { pollUntilAllowed } from './access.ts';

const mayAdd = (etcd: ObservedEtcd) =>
  mayAddLearner({ etcd, peerUrl: 'https://10.0.0.9:2380', wantedSize: 4, stableSeconds: stableSeconds(etcd) });

const mayRemove = (etcd: ObservedEtcd) =>
  mayRemoveFailedVoter({
    etcd,
    memberId: '3',
    cause: 'not-declared',
    failedSeconds: Math.floor(memberById(etcd, '3')?.sinceSeconds ?? 0),
    graceSeconds: 10,
  });

/** Simulates a Temporal worker that starts at second 0 and polls `rule` from then on. Returns the seconds waited and the verdict. */
async function simulatePolling(rule: (etcd: ObservedEtcd) => Verdict, etcdAt: (second: number) => ObservedEtcd) {
  let now = 0;
  const syncTracker = createSyncTracker(() => now * 1000);
  const lastObservation = await pollUntilAllowed({
    observe: async () => syncTracker.note('demo', etcdAt(now)) as ObservedEtcd,
    may: rule,
    pause: async (seconds) => {
      now += seconds;
    },
  });
  return { waitedSeconds: now, verdict: rule(lastObservation) };
}

describe('when a Temporal worker has just started, has no earlier observations, and must change etcd’s membership', () => {
  const three = etcdWith({ synced: 3 });
  const oneDown = etcdWith({ synced: 2, down: 1 });

  test('adding a member waits until the voters have been observed to be stable', async () =>
    expect(await simulatePolling(mayAdd, () => three)).toEqual({ waitedSeconds: 10, verdict: { kind: 'allowed' } }));

  test('a member that is down may be removed only after its grace period', async () =>
    expect(await simulatePolling(mayRemove, () => oneDown)).toEqual({
      waitedSeconds: 10,
      verdict: { kind: 'allowed' },
    }));

  test('the wait ends even if the rule never allows the change', async () =>
    expect(
      await simulatePolling(
        () => refusedForNow('I-04', 'not yet'),
        () => three,
      ),
    ).toMatchObject({ waitedSeconds: 19 }));

  test('a refusal that waiting cannot change is returned at once', async () =>
    expect(
      await simulatePolling(
        () => refused('I-12', 'it is there already'),
        () => three,
      ),
    ).toMatchObject({ waitedSeconds: 0, verdict: { rule: 'I-12' } }));
});

describe('other members are slow to answer just when a member is about to be restarted', () => {
  const three = etcdWith({ synced: 3 });
  const twoDown = etcdWith({ synced: 1, down: 2 });
  const mayRestart = (etcd: ObservedEtcd) => mayRestartVoter({ etcd, memberId: '1' });

  test('the restart waits until the slow members answer', async () =>
    expect(await simulatePolling(mayRestart, (second) => (second < 3 ? twoDown : three))).toEqual({
      waitedSeconds: 3,
      verdict: { kind: 'allowed' },
    }));

  test('the restart is refused if the slow members never answer', async () =>
    expect(await simulatePolling(mayRestart, () => twoDown)).toMatchObject({
      waitedSeconds: 19,
      verdict: { kind: 'refused', rule: 'I-03' },
    }));
});
