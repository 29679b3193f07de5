import { expect, test } from 'vitest';
import { DeadlineExceeded, awaitWithTimeout } from './deadlines.ts';

const answerAfter = (milliseconds: number) =>
  new Promise<string>((resolve) => setTimeout(() => resolve('answered'), milliseconds));

function keepBusy(milliseconds: number): void {
  const until = performance.now() + milliseconds;
  while (performance.now() < until);
}

test('a call that does not answer in time fails with DeadlineExceeded', async () => {
  await expect(awaitWithTimeout(30, new Promise(() => {}))).rejects.toThrow(new DeadlineExceeded(30));
});

test('time during which this process was busy does not count toward the deadline', async () => {
  const answer = awaitWithTimeout(200, answerAfter(300));
  keepBusy(600);
  expect(await answer).toBe('answered');
});

test('time spent in a queue does not count toward the deadline', async () => {
  let isQueued = true;
  const answer = awaitWithTimeout(50, answerAfter(400), () => isQueued);
  expect(await answer).toBe('answered');
  const unanswered = awaitWithTimeout(50, new Promise(() => {}), () => isQueued);
  isQueued = false;
  await expect(unanswered).rejects.toThrow('no answer within 0.05 s');
});
