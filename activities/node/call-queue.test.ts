import { expect, test } from 'vitest';
import { createCallQueue } from './call-queue.ts';

const tick = () => new Promise((resolve) => setTimeout(resolve, 1));

test('calls run one at a time and in order, even after a failure', async () => {
  const turns = createCallQueue();
  const seen: string[] = [];
  const call = (name: string) => () =>
    turns.inTurn(async () => {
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
  const turns = createCallQueue();
  let runs = 0;
  const run = async () => {
    runs += 1;
    await tick();
  };
  const busy = turns.inTurn(tick);
  const first = Promise.all([turns.shared(run), turns.shared(run), turns.shared(run)]);
  await busy;
  await tick();
  const late = turns.shared(run);
  await first;
  await late;
  expect(runs).toBe(2);
});
