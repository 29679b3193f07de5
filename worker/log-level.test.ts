import { expect, test } from 'vitest';
import { logLevel } from './logger.ts';

test.each([
  ['debug', 'DEBUG'],
  ['WARN', 'WARN'],
  [undefined, 'WARN'],
])('CKE_LOG_LEVEL=%s selects the expected log level', (text, level) => {
  expect(logLevel(text)).toBe(level);
});

test.each(['', 'loud'])('the unknown level %j is refused with a list of the valid levels', (text) => {
  expect(() => logLevel(text)).toThrow(
    expect.objectContaining({ complaint: expect.objectContaining({ want: 'error, warn, info, debug, trace' }) }),
  );
});
