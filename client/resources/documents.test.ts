import { describe, expect, test } from 'vitest';
import { readDocuments } from './documents.ts';

const read = (text: string) => readDocuments(text, 'web.yaml');

const summariesOf = (text: string) =>
  read(text).objects.map(({ object, where }) => `${where}: ${object.kind} ${object.metadata.name}`);

describe('reading objects from a file', () => {
  test('every document is read, and empty documents are skipped', () => {
    const text = `---
# nothing but a comment
---
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
---
{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "b"}}
`;
    expect(summariesOf(text)).toEqual(['web.yaml, document 2: ConfigMap a', 'web.yaml, document 3: Secret b']);
  });

  test('an unquoted wildcard host is reported with the name of the file', () => {
    const { problems } = read('apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  host: *.example.com');
    expect(problems).toEqual([expect.stringMatching(/^web\.yaml.*invalid YAML.*put quotes around/u)]);
  });

  test('each item of a List is read as an object', () => {
    const item = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
    const list = { apiVersion: 'v1', kind: 'List', items: [item('a'), item('b')] };
    expect(summariesOf(JSON.stringify(list))).toEqual([
      'web.yaml, item 1: ConfigMap a',
      'web.yaml, item 2: ConfigMap b',
    ]);
  });

  test('file modes are parsed as octal, and dates and times as strings, as in kubectl', () => {
    const [found] = read(`
apiVersion: v1
kind: Thing
metadata: {name: a}
mode: 0644
at: 2026-01-01
clock: 22:30
on: yes
`).objects;
    expect(found?.object).toMatchObject({ mode: 420, at: '2026-01-01', clock: '22:30' });
  });

  test('objects that Helm only runs as a test are left out, with a note', () => {
    const hook = (when: string) => `
apiVersion: v1
kind: Pod
metadata: {name: a, annotations: {helm.sh/hook: "${when}"}}
`;
    expect(read(hook('test')).objects).toEqual([]);
    expect(read(hook('test')).notes).toEqual(['web.yaml: Pod a is left out: it is a Helm hook that runs only on test']);
    expect(read(hook('pre-install,test')).objects).toHaveLength(1);
  });

  test('a duplicate key is reported, and its last value is used', () => {
    const { objects, notes } = read(`
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data:
  key: one
  key: two
`);
    expect(objects[0]?.object).toMatchObject({ data: { key: 'two' } });
    expect(notes).toEqual(['web.yaml: a key appears twice (line 7); the last one counts']);
  });
});

const head = 'apiVersion: v1\nkind: ConfigMap\n';

test.each<[string, string, string]>([
  [
    'an object without apiVersion',
    'kind: ConfigMap\nmetadata: {name: a}',
    'apiVersion: want a string such as v1 or apps/v1, got nothing',
  ],
  [
    'an object without kind',
    'apiVersion: v1\nmetadata: {name: a}',
    'kind: want a string such as ConfigMap, got nothing',
  ],
  ['an object without metadata', head, 'metadata: want a mapping with a name, got nothing'],
  ['an object without a name', `${head}metadata: {}`, 'metadata.name: want a name without slashes, got nothing'],
  [
    'generateName',
    `${head}metadata: {generateName: a-}`,
    'generateName would create a new object on every apply, so set a name instead',
  ],
  ['a name with a slash', `${head}metadata: {name: a/b}`, 'metadata.name: want a name without slashes, got "a/b"'],
  ['an invalid namespace', `${head}metadata: {name: a, namespace: A}`, 'metadata.namespace: want lower-case letters'],
  ['a label value that is not a string', `${head}metadata: {name: a, labels: {on: 1}}`, 'got 1; put it in quotes'],
  ['a document that is not an object', '- 1', 'want an object with apiVersion, kind and metadata, got a list'],
  ['invalid YAML', 'a: [', 'web.yaml: invalid YAML: '],
])('%s is refused, and the error names the file', (_, text, problem) => {
  const { objects, problems } = read(text);
  expect(objects).toEqual([]);
  expect(problems.join()).toContain(problem);
  expect(problems.join()).toContain('web.yaml');
});
