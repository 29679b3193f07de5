import { expect, test } from 'vitest';
import type { Wait } from '../cluster/plan.ts';
import { pauseAfterCheck, pauseBeforeLook } from './patience.ts';

const approval: Wait = { on: 'cp-1', because: 'a person is asked', until: 'approval' };
const starting: Wait = { on: 'kube-apiserver on cp-1', because: 'its post-start hooks run', until: 'started' };
const other: Wait = { on: 'worker-1', because: 'pods are leaving' };

test.each<[question: string, waits: Wait[], waited: number, pause: number | undefined]>([
  ['nothing is waited for', [], 0, undefined],
  ['a person is waited for', [approval], 0, undefined],
  ['something else has just begun', [other, approval], 3, 1],
  ['something else takes long', [other, approval], 25, undefined],
  ['an API server has just started', [starting], 3, 1],
  ['an API server needs minutes on a busy machine', [other, starting], 120, 5],
  ['a component starts again and again', [starting], 600, undefined],
])('when does an operation look again? %s', (_, waits, waited, pause) => {
  expect(pauseBeforeLook(waits, waited)).toBe(pause);
});

test('a campaign checks less often where a check takes long', () => {
  expect([100, 1_500, 60_000].map(pauseAfterCheck)).toEqual([5, 15, 30]);
});
