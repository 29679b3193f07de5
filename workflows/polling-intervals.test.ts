import { expect, test } from 'vitest';
import type { Wait } from '../cluster/plan.ts';
import { secondsUntilNextCheck, secondsUntilNextRound } from './polling-intervals.ts';

const approval: Wait = { on: 'cp-1', because: 'a step awaits approval', until: 'approval' };
const starting: Wait = { on: 'kube-apiserver on cp-1', because: 'its post-start hooks run', until: 'started' };
const eviction: Wait = { on: 'worker-1', because: 'pods are leaving' };

test.each<[situation: string, waits: Wait[], waitedSeconds: number, pauseSeconds: number | undefined]>([
  ['there is nothing to wait for', [], 0, undefined],
  ['only an approval is pending', [approval], 0, undefined],
  ['a wait for pods to leave has just begun', [eviction, approval], 3, 1],
  ['a wait for pods to leave has lasted 25 s', [eviction, approval], 25, undefined],
  ['an API server has just started', [starting], 3, 1],
  ['an API server needs minutes on a busy machine', [eviction, starting], 120, 5],
  ['a component is still starting after 600 s', [starting], 600, undefined],
])('the pause before an operation observes again: %s', (_, waits, waitedSeconds, pauseSeconds) => {
  expect(secondsUntilNextRound(waits, waitedSeconds)).toBe(pauseSeconds);
});

test('a long-running workflow checks its progress less often if a check is slow', () => {
  const lastCheckMilliseconds = [100, 1_500, 60_000];
  expect(lastCheckMilliseconds.map(secondsUntilNextCheck)).toEqual([5, 15, 30]);
});
