import { afterEach, expect, test, vi } from 'vitest';
import { operatorName } from './operator.ts';

afterEach(() => vi.unstubAllEnvs());

test('CKE_OPERATOR cannot override the name of a logged-in user', () => {
  vi.stubEnv('CKE_OPERATOR', 'bob');
  expect(operatorName({ person: { name: 'alice' } })).toBe('alice');
  expect(operatorName({})).toBe('bob');
});
