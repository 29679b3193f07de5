import { expect, test } from 'vitest';
import { newSshKey, authorizedKeyLineOf } from './ssh-keys.ts';

test('each of 2,000 new keys can be read', () => {
  const lines = Array.from({ length: 2000 }, () => authorizedKeyLineOf(newSshKey('cke-demo'), 'cke-demo'));
  expect(new Set(lines).size).toBe(lines.length);
});
