import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../', import.meta.url));

export interface Import {
  /** The importing file, relative to the repository. */
  from: string;
  /** File of the repository, or the name of a package (`node:fs`, `@temporalio/workflow`, `zod`). */
  to: string;
  kind: 'file' | 'package';
  /** A `type` import does not exist at run time; a `dynamic` import is an `import()`, loaded when its line is reached. */
  use: 'type' | 'value' | 'dynamic';
}

/** Every import and re-export of the TypeScript files under the given directories. */
export function importsOf(directories: readonly string[]): Import[] {
  return directories.flatMap(filesBelow).flatMap((from) => importsIn(from, readFileSync(join(root, from), 'utf8')));
}

function filesBelow(directory: string): string[] {
  return readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `${directory}/${file}`);
}

const statement =
  /^(?:import|export)\s+(?<type>type\s)?(?<names>[^'";]*?)\s*from\s*'(?<source>[^']+)'|^import\s*'(?<bare>[^']+)'|\bimport\('(?<dynamic>[^']+)'\)/gm;

/** The imports in a file's text. */
export function importsIn(from: string, text: string): Import[] {
  return [...text.matchAll(statement)].map(({ groups = {} }) => {
    const source = groups['source'] ?? groups['bare'] ?? groups['dynamic'] ?? '';
    const isType = groups['type'] !== undefined || namesTypesOnly(groups['names']);
    const isFile = source.startsWith('.');
    return {
      from,
      to: isFile ? posix.join(dirname(from), source) : packageOf(source),
      kind: isFile ? 'file' : 'package',
      use: groups['dynamic'] === undefined ? (isType ? 'type' : 'value') : 'dynamic',
    };
  });
}

function namesTypesOnly(names: string | undefined): boolean {
  const inside = /^\{(?<list>.*)\}$/s.exec(names ?? '')?.groups?.['list'];
  const list = inside?.split(',').map((name) => name.trim());
  return list !== undefined && list.filter((name) => name !== '').every((name) => name.startsWith('type '));
}

function packageOf(source: string): string {
  if (source.startsWith('node:')) return source;
  return source
    .split('/')
    .slice(0, source.startsWith('@') ? 2 : 1)
    .join('/');
}

/** All files and packages that `entry` loads, statically or dynamically, each with the chain of imports that leads to it. */
export function loadedFrom(entry: string, imports: readonly Import[]): Map<string, string[]> {
  const chains = new Map<string, string[]>([[entry, [entry]]]);
  for (const [file, chain] of chains) {
    for (const { to } of imports.filter((one) => one.from === file && one.use !== 'type'))
      if (!chains.has(to)) chains.set(to, [...chain, to]);
  }
  return chains;
}
