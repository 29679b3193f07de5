import { setImmediate } from 'node:timers/promises';
import { CancelledFailure } from '@temporalio/common';
import { expect, test, vi } from 'vitest';
import { mapBounded } from './bounded.ts';
import { sshKeyWorkflow } from './access/ssh-key.workflow.ts';

const cancellation = new CancelledFailure('cancelled');

vi.mock('./proxies.ts', () => ({
  sshKeyActivities: {
    serversOfSshKey: async () => ({ servers: ['cp-1'], own: [] }),
    authoriseNextKey: () => Promise.reject(cancellation),
  },
}));

test('after a cancellation, no new call starts, and the cancellation is thrown once the running calls have ended', async () => {
  const events: string[] = [];
  const visit = async (item: string) => {
    events.push(`${item} starts`);
    if (item === 'a') throw cancellation;
    await setImmediate();
    events.push(`${item} ends`);
  };
  await expect(mapBounded(['a', 'b', 'c', 'd'], 2, visit)).rejects.toBe(cancellation);
  expect(events).toEqual(['a starts', 'b starts', 'b ends']);
});

test('sshKeyWorkflow passes a cancellation on, instead of reporting a failed server', async () => {
  await expect(sshKeyWorkflow({ cluster: 'demo', change: 'authorise' })).rejects.toBe(cancellation);
});
