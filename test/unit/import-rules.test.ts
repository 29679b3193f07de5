import { globSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { repository } from '../../lab/state.ts';
import { importsIn, importsOf, loadedFrom, type Import } from '../../packages/imports.ts';

const folders = ['cluster', 'workflows', 'activities', 'worker', 'client', 'lab', 'packages', 'test'];

/** The allowed imports of each top-level folder. Dependencies point one way only. Tests may import anything. */
const allowedImports: Record<string, { folders: string[]; packages: RegExp }> = {
  cluster: { folders: ['cluster'], packages: /^(zod|yaml|semver|ipaddr\.js)$/ },
  workflows: { folders: ['workflows', 'cluster'], packages: /^@temporalio\/(workflow|common)$/ },
  activities: { folders: ['activities', 'cluster'], packages: /^(?!@temporalio\/(workflow|worker)$)/ },
  worker: { folders: ['worker', 'activities', 'workflows', 'cluster'], packages: /^/ },
  client: { folders: ['client', 'activities', 'workflows', 'cluster'], packages: /^(?!@temporalio\/worker$)/ },
  lab: { folders: ['lab'], packages: /^(?!@temporalio\/)/ },
  packages: { folders: ['packages', 'package.json'], packages: /^node:/ },
};

/** Holds the schema of cluster.yaml. The schema is used only to parse input text, never in workflow code. */
const schemaFolder = 'cluster/declaration/';

const imports = importsOf(folders);
const isTest = (file: string) => file.endsWith('.test.ts') || file.includes('/testing/');
const productionImports = imports.filter(({ from }) => !isTest(from));
const folderOf = (file: string) => file.split('/')[0] ?? '';
const formatImport = ({ from, to, use }: Import) => `${from} → ${to} (${use})`;

describe('which top-level folder may import which', () => {
  test.each(Object.entries(allowedImports))(
    '%s imports only from its allowed folders',
    (folder, { folders: allowed }) => {
      const wrong = productionImports.filter(
        ({ from, to, kind }) => kind === 'file' && folderOf(from) === folder && !allowed.includes(folderOf(to)),
      );
      const violations = wrong.filter((one) => !isAllowedTypeImport(one));
      expect(violations.map(formatImport)).toEqual([]);
    },
  );

  test.each(Object.entries(allowedImports))('%s uses only its allowed packages', (folder, { packages }) => {
    const wrong = productionImports.filter(
      ({ from, to, kind }) => kind === 'package' && folderOf(from) === folder && !packages.test(to),
    );
    expect(wrong.map(formatImport)).toEqual([]);
  });

  test('within cluster/, only cluster/declaration/ imports zod and yaml', () => {
    const wrong = productionImports.filter(
      ({ from, to }) => folderOf(from) === 'cluster' && /^(zod|yaml)$/.test(to) && !from.startsWith(schemaFolder),
    );
    expect(wrong.map(formatImport)).toEqual([]);
  });

  test('imports are found in every folder, or these tests would prove nothing', () => {
    expect(folders.map((folder) => imports.filter(({ from }) => folderOf(from) === folder).length)).not.toContain(0);
  });
});

describe('the shape of the tree', () => {
  test('no folder has more than 25 source files', () => {
    const sources = globSync(`{${folders.join()}}/**/*.ts`, { cwd: repository, exclude: ['**/*.test.ts'] });
    expect(sources.length).toBeGreaterThan(500);
    const crowded = [...Map.groupBy(sources, dirname)].filter(([, files]) => files.length > 25);
    expect(crowded.map(([folder, files]) => `${folder}: ${files.length}`)).toEqual([]);
  });

  test('no imports form a cycle, not even imports of types', () => {
    expect(cyclesIn(imports)).toEqual([]);
  });

  test('a cycle is found, and a diamond is none', () => {
    const among = (...pairs: string[]) => pairs.map(([from = '', to = '']) => ({ from, to }));
    expect(cyclesIn(among('ab', 'bc', 'cd', 'db'))).toEqual(['b → c → d → b']);
    expect(cyclesIn(among('ab', 'ac', 'bd', 'cd'))).toEqual([]);
  });
});

function cyclesIn(all: readonly Pick<Import, 'from' | 'to'>[]): string[] {
  const byImporter = Map.groupBy(all, ({ from }) => from);
  const visited = new Set<string>();
  const visit = (file: string, chain: string[]): string[] => {
    if (chain.includes(file)) return [[...chain.slice(chain.indexOf(file)), file].join(' → ')];
    if (visited.has(file)) return [];
    visited.add(file);
    return (byImporter.get(file) ?? []).flatMap(({ to }) => visit(to, [...chain, file]));
  };
  return [...byImporter.keys()].flatMap((file) => visit(file, []));
}

describe('transitive imports', () => {
  test.each([
    [
      'workflows/index.ts',
      /^(zod|yaml|node:.*|@temporalio\/(client|worker|activity))$|^(activities|worker|client|lab|test)\//,
    ],
    ['cluster/reconcile/decide.ts', /^(zod|yaml|node:.*|@temporalio\/.*)$/],
    ['cluster/reconcile/step.ts', /^(zod|yaml|node:.*|@temporalio\/.*)$/],
  ])('%s loads no forbidden module', (entry, forbidden) => {
    const wrong = [...loadedFrom(entry, imports)].filter(([loaded]) => forbidden.test(loaded));
    expect(wrong.map(([, chain]) => chain.join(' → '))).toEqual([]);
  });
});

/** These commands run often, some at shell startup. So they must not import slow-loading libraries, such as the Temporal client. */
describe('the packages that cke-client loads at startup', () => {
  const staticImports = imports.filter(({ use }) => use !== 'dynamic');

  test.each([
    ['client/run.ts', ['commander']],
    ['client/completion/completion.ts', []],
    ['client/upgrades/versions.ts', ['cli-table3', 'yaml']],
    ['client/declaration/validate.ts', ['cli-table3', 'ipaddr.js', 'yaml', 'zod']],
    ['client/declaration/new.ts', ['commander', 'ipaddr.js', 'yaml', 'zod']],
  ])('%s: %j', (entry, packages) => {
    const loaded = [...loadedFrom(entry, staticImports).keys()];
    expect(loaded.filter((one) => !/\.ts$|^node:/.test(one)).sort()).toEqual(packages);
    expect(loaded).not.toContain('activities/http.ts');
  });
});

/** An exception to `allowedImports`: workflows/ may import types, but no values, from activities/. */
function isAllowedTypeImport({ from, to, use }: Import): boolean {
  return folderOf(from) === 'workflows' && folderOf(to) === 'activities' && use === 'type';
}

describe('how imports are read', () => {
  test.each<[string, Partial<Import>[]]>([
    [`import { a } from './b.ts';`, [{ to: 'x/b.ts', kind: 'file', use: 'value' }]],
    [`import type { A } from '../y/b.ts';`, [{ to: 'y/b.ts', use: 'type' }]],
    [`import {\n  type A,\n  type B,\n} from './b.ts';`, [{ to: 'x/b.ts', use: 'type' }]],
    [`import { type A, b } from './b.ts';`, [{ to: 'x/b.ts', use: 'value' }]],
    [`import zod from 'zod/mini';`, [{ to: 'zod', kind: 'package' }]],
    [`import '@temporalio/worker/lib/x';`, [{ to: '@temporalio/worker', use: 'value' }]],
    [`export { a } from './b.ts';\nexport const from = 'here';`, [{ to: 'x/b.ts', use: 'value' }]],
    [`const one = await import('./b.ts');`, [{ to: 'x/b.ts', use: 'dynamic' }]],
  ])('%s', (text, wanted) => {
    expect(importsIn('x/a.ts', text)).toEqual(wanted.map((one) => expect.objectContaining(one) as unknown));
  });
});
