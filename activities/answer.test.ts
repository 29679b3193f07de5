import { expect, test } from 'vitest';
import { z } from 'zod';
import { parseJsonAnswer, readAnswer, UnreadableAnswer } from './answer.ts';

const item = z.object({
  name: z.string(),
  labels: z.record(z.string(), z.string()).optional(),
  time: z.string().exactOptional(),
  kept: z.unknown().optional(),
});
const page = z.object({ items: z.array(item) });

test.each([
  ['a list', { items: null }, { items: [] }],
  ['a map', { items: [{ name: 'a', labels: null }] }, { items: [{ name: 'a', labels: {} }] }],
  ['an optional field', { items: [{ name: 'a', time: null }] }, { items: [{ name: 'a' }] }],
  ['a field that may be null', { items: [{ name: 'a', kept: null }] }, { items: [{ name: 'a', kept: null }] }],
])('null is valid for %s', (_what, answer, read) => {
  expect(readAnswer(page, answer)).toStrictEqual(read);
});

test('null is valid for a whole answer that is a list', () => {
  expect(readAnswer(z.array(item), null)).toEqual([]);
});

test.each([
  [{ items: [{ name: 'a' }, { name: null }] }, 'the field items[1].name is missing'],
  [{ items: [null] }, 'the field items[0] is missing'],
  [{ items: 'a secret' }, 'the field items is not a list'],
  ['a secret', 'it is not a map'],
  [null, 'it is empty'],
])('the error for %j names the field and quotes no value', (answer, message) => {
  expect(() => readAnswer(page, answer)).toThrow(new UnreadableAnswer(message));
});

test('the error for text that is not JSON does not quote the text', () => {
  expect(() => parseJsonAnswer('<html>a secret')).toThrow(new UnreadableAnswer('it is not JSON'));
});
