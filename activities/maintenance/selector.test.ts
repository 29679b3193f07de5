import { expect, test } from 'vitest';
import { selectorText } from './drain.ts';

test('each kind of requirement is written in the API’s label selector syntax', () => {
  const text = selectorText({
    matchLabels: { app: 'web' },
    matchExpressions: [
      { key: 'tier', operator: 'In', values: ['a', 'b'] },
      { key: 'zone', operator: 'NotIn', values: ['c'] },
      { key: 'team', operator: 'Exists' },
      { key: 'batch', operator: 'DoesNotExist' },
    ],
  });
  expect(text).toBe('app=web,tier in (a,b),zone notin (c),team,!batch');
  expect(selectorText({})).toBe('');
});
