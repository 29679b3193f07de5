import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { fillPlaceholders } from '../../client/testing/fill-placeholders.ts';
import { parsedLine } from '../../client/testing/parsed-line.ts';

const root = new URL('../../', import.meta.url).pathname;
const sources = globSync('{activities,client,cluster,worker,workflows}/**/*.ts', { cwd: root }).filter(
  (file) => !file.endsWith('.test.ts'),
);

/** Phrases that follow `cke-client` in prose, as in "cke-client and worker", and are not commands. `abcdef12` is a filled placeholder. */
const nonCommandPhrases = new Set(['and worker', 'etcd', 'found', 'init', 'is version abcdef12', 'prints']);

/** Each `cke-client …` command that the program recommends, up to the first punctuation that cannot be part of it. */
const recommendedCommands = sources
  .flatMap((file) => readFileSync(`${root}${file}`, 'utf8').split('\n'))
  .filter((line) => !/^\s*(\/?\*|\/\/)/u.test(line))
  .map(fillPlaceholders)
  .flatMap((line) => [...line.matchAll(/cke-client ([a-z](?:(?!\\n|\. |: |&&)[^,;()'`|>#…\\])*)/gu)])
  .map(([, text = '']) => text.replace(/\.$/u, '').trim())
  .filter((text) => !nonCommandPhrases.has(text));

test('recommended commands are found in the sources', () => {
  expect(recommendedCommands.length).toBeGreaterThan(100);
});

test.each([...new Set(recommendedCommands)])('cke-client %s is a valid command', async (text) => {
  const words = text.match(/"[^"]*"|[^\s"]+/gu) ?? [];
  // Prose may follow the command, so words are dropped from the end one at a time. A flag is never dropped.
  const minWords = Math.max(1, words.findLastIndex((word) => word.startsWith('-')) + 1);
  const lengths = Array.from({ length: words.length - minWords + 1 }, (_, index) => words.length - index);
  const outcomes = await Promise.all(lengths.map((length) => tryParse(words.slice(0, length))));
  expect(outcomes).toContain('valid');
});

const tryParse = (words: string[]): Promise<string> => parsedLine(words).then(() => 'valid', String);
