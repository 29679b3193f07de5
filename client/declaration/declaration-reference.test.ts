import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { declarationReference } from './declaration-reference.ts';

test('docs/reference/declaration.md matches the schema (to update it: node client/declaration/generate-declaration-reference.ts)', () => {
  expect(readFileSync(new URL('../../docs/reference/declaration.md', import.meta.url), 'utf8')).toBe(
    declarationReference(),
  );
});

test('a default that a generation sets is shown as a new cluster gets it', () => {
  expect(declarationReference()).toContain('| `audit_log_enabled` | boolean | `true`; `false` with [`defaults: 1`]');
});

test('every field has a description', () => {
  const rows = declarationReference().match(/^\| `.*$/gm) ?? [];
  expect(rows.length).toBeGreaterThan(100);
  expect(rows.filter((row) => /\|\s*\|$/.test(row))).toEqual([]);
});
