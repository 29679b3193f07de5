import { existsSync, globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const root = new URL('../../', import.meta.url);
const read = (file: string) => readFileSync(new URL(file, root), 'utf8');
const page = read('docs/reference/rules.md');

/** Each rule's heading is its id, so that `rules.md#e-01` leads to rule E-01. */
const rules = [...page.matchAll(/^### ([A-Z]-?\d+)$/gm)].flatMap(([, id]) => id ?? []);

const folders = 'cluster,workflows,activities,worker,client,lab,packages,test';
const sources = globSync(['*.md', 'docs/**/*.md', `{${folders}}/**/*.ts`], { cwd: root });

test('every cited rule is listed in docs/reference/rules.md', () => {
  const unknown = sources.flatMap((file) => {
    const cited = new Set(read(file).match(/\b(?:[ACDEISW]-\d{2}|P1?\d)\b/g));
    return [...cited].filter((id) => !rules.includes(id)).map((id) => `${file}: ${id}`);
  });
  expect(unknown).toEqual([]);
});

test('docs/reference/rules.md lists each rule only once', () => {
  expect(rules.length).toBeGreaterThan(60);
  expect(rules.filter((id, index) => rules.indexOf(id) !== index)).toEqual([]);
});

test('every file linked from docs/reference/rules.md exists', () => {
  const links = [...page.matchAll(/\]\(([^)#]+)[^)]*\)/g)].flatMap(([, link]) => link ?? []);
  expect(links.length).toBeGreaterThan(60);
  expect(links.filter((link) => !existsSync(new URL(link, new URL('docs/reference/', root))))).toEqual([]);
});
