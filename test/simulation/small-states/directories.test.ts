import { expect, test } from 'vitest';
import { brokenDirectoryRules } from './directories.ts';

test('trashing a data directory, or starting etcd on an empty one, is never allowed when a rule forbids it', () => {
  const { broken, allowed, states } = brokenDirectoryRules();
  expect(broken).toEqual([]);
  expect(allowed, 'some are allowed, or nothing would be tested').toBeGreaterThan(100);
  expect(states).toBeGreaterThan(1000);
});
