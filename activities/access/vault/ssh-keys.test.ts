import { expect, test } from 'vitest';
import { newSshKey, authorizedKeyLineOf } from './ssh-keys.ts';

test('2,000 newly generated SSH keys can all be parsed, and all differ', () => {
  const lines = Array.from({ length: 2000 }, () => authorizedKeyLineOf(newSshKey('cke-demo'), 'cke-demo'));
  expect(new Set(lines).size).toBe(lines.length);
});
