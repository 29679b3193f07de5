import { expect, test } from 'vitest';
import { createCallQueue } from './call-queue.ts';

const tick = () => new Promise((resolve) => setTimeout(resolve, 1));

test('calls run one at a time and in order, even after a failure', async () => {
  const queue = createCallQueue();
  const seen: string[] = [];
  const call = (name: string) => () =>
    queue.enqueue(async () => {
      seen.push(`${name} begins`);
      await tick();
      seen.push(`${name} ends`);
      if (name === 'a') throw new Error('a failed');
    });
  const outcomes = await Promise.allSettled([call('a')(), call('b')()]);
  expect(seen).toEqual(['a begins', 'a ends', 'b begins', 'b ends']);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
});

test('callers share a queued call until it begins; a later caller gets a new call', async () => {
  const queue = createCallQueue();
  let runs = 0;
  const run = async () => {
    runs += 1;
    await tick();
  };
  const busy = queue.enqueue(tick);
  const first = Promise.all([queue.enqueueShared(run), queue.enqueueShared(run), queue.enqueueShared(run)]);
  await busy;
  await tick();
  const late = queue.enqueueShared(run);
  await first;
  await late;
  expect(runs).toBe(2);
});
