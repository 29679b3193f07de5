import { expect, test } from 'vitest';
import { secretIdExpiresSoon } from './secret-id.ts';

const now = Date.parse('2026-05-01T00:00:00Z');
const daysFromNow = (count: number) => new Date(now + count * 86_400_000).toISOString();

test.each([
  ['fresh', { creation_time: daysFromNow(0), expiration_time: daysFromNow(30) }, false],
  ['in the second third of its lifetime', { creation_time: daysFromNow(-19), expiration_time: daysFromNow(11) }, false],
  ['in the last third of its lifetime', { creation_time: daysFromNow(-21), expiration_time: daysFromNow(9) }, true],
  ['expired', { creation_time: daysFromNow(-31), expiration_time: daysFromNow(-1) }, true],
  [
    'three days old, with its lifetime capped at 32 days',
    { creation_time: daysFromNow(-3), expiration_time: daysFromNow(29) },
    false,
  ],
  [
    'a day old, with its lifetime capped at three days',
    { creation_time: daysFromNow(-1.1), expiration_time: daysFromNow(1.9) },
    true,
  ],
  ['set to never expire', { creation_time: daysFromNow(-1), expiration_time: '0001-01-01T00:00:00Z' }, true],
])('whether to replace a secret-id that is %s', (_when, found, due) => {
  expect(secretIdExpiresSoon(found, now)).toBe(due);
});
