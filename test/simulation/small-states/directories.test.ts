import { expect, test } from 'vitest';
import { brokenDirectoryRules } from './directories.ts';

test('mayWipe and mayStartEmpty never allow an action that breaks a rule for etcd’s data directories', () => {
  const { broken, allowed, states } = brokenDirectoryRules();
  expect(broken).toEqual([]);
  expect(allowed, 'the number of allowed actions (only these are checked against the rules)').toBeGreaterThan(100);
  expect(states).toBeGreaterThan(1000);
});
