import { expect, test } from 'vitest';
import { requireFile, givenFile, givenSources } from './given-file.ts';

test('a file is named as an argument or with -f', () => {
  expect(givenFile('cluster.yaml', {})).toBe('cluster.yaml');
  expect(givenFile(undefined, { file: '-' })).toBe('-');
  expect(givenFile(undefined, {})).toBeUndefined();
  expect(() => givenFile('a.yaml', { file: 'b.yaml' })).toThrow('two files are named: a.yaml and b.yaml');
  expect(() => requireFile(undefined, {})).toThrow('a file is needed');
});

test.each([
  ['a declaration', () => requireFile(undefined, {}), 'cluster.yaml'],
  ['a login', () => requireFile(undefined, {}, 'login.cke'), 'login.cke'],
  ['manifests', () => givenSources([], {}), 'manifests/web.yaml'],
])('if the file for %s is missing, the error gives a matching example', (_, call, example) => {
  const fix = `name the file, e.g. ${example}, or - for standard input`;
  expect(call).toThrow(expect.objectContaining({ complaint: expect.objectContaining({ fix }) }));
});

test('sources given as arguments and with -f are combined', () => {
  expect(givenSources(['a.yaml'], { file: ['b.yaml'] })).toEqual(['a.yaml', 'b.yaml']);
  expect(() => givenSources([], {})).toThrow('a file is needed');
});
