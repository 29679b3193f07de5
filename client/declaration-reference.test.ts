import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { declarationReference } from './declaration-reference.ts';

test('docs/reference/declaration.md matches the schema (to update it: node client/generate-declaration-reference.ts)', () => {
  expect(readFileSync(new URL('../docs/reference/declaration.md', import.meta.url), 'utf8')).toBe(
    declarationReference(),
  );
});

test('every field has a description', () => {
  const rows = declarationReference().match(/^\| `.*$/gm) ?? [];
  expect(rows.length).toBeGreaterThan(100);
  expect(rows.filter((row) => /\|\s*\|$/.test(row))).toEqual([]);
});
