import { expect, test } from 'vitest';
import { unsafeMembershipCalls } from './membership.ts';

test('with one to five voters, each up, down or unobservable, no membership change that breaks a safety rule is sent to etcd', async () => {
  const { states, sent, unsafe } = await unsafeMembershipCalls({ enough: 3 });
  expect(unsafe).toEqual([]);
  expect(states).toBeGreaterThan(10_000);
  expect(sent, 'the test proves nothing unless changes reach etcd').toBeGreaterThan(500);
});
