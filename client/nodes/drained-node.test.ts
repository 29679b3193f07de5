import { expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { type DrainDeps, type ObservedDrainNode, drainAndUpgrade } from './drained-node.ts';

const old: ObservedDrainNode = { ready: 'true', runtime: 'containerd://1.7.24', pods: [] };
const upgraded: ObservedDrainNode = { ready: 'true', runtime: 'containerd://2.1.5', pods: [] };

interface Scenario {
  /** The results of successive observations of the node. The last result repeats. */
  observations: (ObservedDrainNode | CkeError)[];
  /** Successive reasons why the node may not be drained yet. */
  waitReasons?: (string | undefined)[];
  upgradeError?: string;
  uncordon?: () => Promise<void>;
}

async function runScenario({ observations, waitReasons = [], upgradeError, uncordon }: Scenario) {
  const calls: string[] = [];
  const recordCall = (what: string) => async () => void calls.push(what);
  const deps: DrainDeps = {
    pauseNode: recordCall('pause'),
    resumeNode: recordCall('resume'),
    whyNotDrain: async () => (calls.push('check drain allowed'), waitReasons.shift()),
    evict: async () => (calls.push('evict'), [{ pod: 'default/web', because: 'its budget allows no disruption' }]),
    observe: async () => {
      const seen = (observations.length > 1 ? observations.shift() : observations[0]) ?? old;
      if (seen instanceof CkeError) throw seen;
      return seen;
    },
    uncordon: uncordon ?? recordCall('uncordon'),
    isDrained: async () => false,
    print: () => undefined,
    drainSeconds: 0,
    pauseMilliseconds: 0,
  };
  const upgrade = async () => {
    calls.push('upgrade');
    if (upgradeError !== undefined) throw new Error(upgradeError);
    return 'kubelet started' as const;
  };
  const error = await drainAndUpgrade('w-1', upgrade, deps).catch((reason: unknown) => reason);
  return { calls, error, remainingObservations: observations };
}

const apiUnavailable = new CkeError({
  code: 'KubernetesUnavailable',
  message: 'no API server answers',
  remedy: 'retry',
});

test('a node is paused, drained, upgraded, Ready with the new runtime, uncordoned and resumed, in this order', async () => {
  const restarting: ObservedDrainNode = { ...upgraded, ready: 'false' };
  const { calls, error, remainingObservations } = await runScenario({
    observations: [old, old, apiUnavailable, restarting, upgraded],
    waitReasons: ['cp-2 is behind'],
  });
  expect(error).toBeUndefined();
  const check = 'check drain allowed';
  expect(calls).toEqual(['pause', check, check, 'evict', check, 'upgrade', 'uncordon', 'resume']);
  expect(remainingObservations, 'the node was observed until it was Ready with the new runtime').toEqual([upgraded]);
});

test('if a pod can’t be evicted, the runtime is not changed and the node is uncordoned', async () => {
  const { calls, error } = await runScenario({ observations: [{ ...old, pods: ['default/web'] }] });
  expect(calls).toEqual(['pause', 'check drain allowed', 'evict', 'uncordon', 'resume']);
  expect(error).toMatchObject({
    message: 'w-1: 1 pod is left on it: default/web (its budget allows no disruption)',
  });
});

test('a failed upgrade leaves the node drained and paused, so no pod is scheduled onto a broken runtime', async () => {
  const { calls } = await runScenario({ observations: [old], upgradeError: 'no network' });
  expect(calls.slice(-2)).toEqual(['check drain allowed', 'upgrade']);
});

test('if no API server answers after a failed drain, the node is resumed and the drain’s error is shown', async () => {
  const uncordon = () => Promise.reject(apiUnavailable);
  const { calls, error } = await runScenario({ observations: [{ ...old, pods: ['default/web'] }], uncordon });
  expect(calls.at(-1)).toBe('resume');
  expect(error).toMatchObject({ message: expect.stringContaining('1 pod is left on it') });
});
