import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { parseDeclaration } from '../../cluster/declaration/parse/parse.ts';
import { unwrapValidateOutput } from './declaration-file.ts';

const folders = ['../../examples/', '../../test/fixtures/accepted-declarations/'].map(
  (path) => new URL(path, import.meta.url),
);
const files = folders.flatMap((folder) =>
  readdirSync(folder).flatMap((name) => (name.endsWith('.yaml') ? [new URL(name, folder)] : [])),
);

test.each(files.map((file) => [file.pathname.split('/').at(-1), file]))(
  'the output of `cke-client validate` for %s parses to the same declaration',
  (_, file) => {
    const first = parseDeclaration(readFileSync(file));
    const second = parseDeclaration(unwrapValidateOutput(stringify(first, { lineWidth: 0 })));
    expect(second).toMatchObject({ outcome: 'accepted', declaration: { name: expect.any(String) } });
    expect('declaration' in second && second.declaration).toEqual('declaration' in first && first.declaration);
    expect(second.warnings.length).toBeLessThanOrEqual(first.warnings.length);
  },
);

test('text is returned unchanged unless it is the output of `cke-client validate` for an accepted declaration', () => {
  for (const text of ['name: a\n', 'outcome: refused\nproblems: []\n', '[', ''])
    expect(unwrapValidateOutput(text)).toBe(text);
});
