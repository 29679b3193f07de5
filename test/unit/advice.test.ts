import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { filledIn } from '../../client/testing/filled-in.ts';
import { parsedLine } from '../../client/testing/parsed-line.ts';

const root = new URL('../../', import.meta.url).pathname;
const sources = globSync('{activities,client,cluster,worker,workflows}/**/*.ts', { cwd: root }).filter(
  (file) => !file.endsWith('.test.ts'),
);

/** These speak about the program, and nobody types them. */
const mentions = new Set(['and worker', 'etcd', 'found', 'init', 'is version abcdef12', 'prints']);

/** Each `cke-client …` that the program tells people to type, up to where the sentence goes on for sure. */
const advice = sources
  .flatMap((file) => readFileSync(`${root}${file}`, 'utf8').split('\n'))
  .filter((line) => !/^\s*(\/?\*|\/\/)/u.test(line))
  .map(filledIn)
  .flatMap((line) => [...line.matchAll(/cke-client ([a-z](?:(?!\\n|\. |: |&&)[^,;()'`|>#…\\])*)/gu)])
  .map(([, text = '']) => text.replace(/\.$/u, '').trim())
  .filter((text) => !mentions.has(text));

test('advice is found in the sources', () => {
  expect(advice.length).toBeGreaterThan(100);
});

test.each([...new Set(advice)])('cke-client %s: can it be typed?', async (text) => {
  const words = text.match(/"[^"]*"|[^\s"]+/gu) ?? [];
  // The sentence may go on after the command, but never within its flags.
  const least = Math.max(1, words.findLastIndex((word) => word.startsWith('-')) + 1);
  const lengths = Array.from({ length: words.length - least + 1 }, (_, index) => words.length - index);
  const outcomes = await Promise.all(lengths.map((length) => outcomeOf(words.slice(0, length))));
  expect(outcomes).toContain('understood');
});

const outcomeOf = (words: string[]): Promise<string> => parsedLine(words).then(() => 'understood', String);
