import { readArchive } from './archive.ts';
import type { Engine } from './engine.ts';
import { damageFile } from './publish-script.ts';

/** An installed file that has changed since its installation. */
export interface Damage {
  /** Name of the file set, which is the name of its component. */
  set: string;
  /** Path relative to the root of the set. */
  path: string;
  /**
   * What is wrong: `content`, `link` (the public path leads elsewhere), `resolvers` (the file names other DNS servers than the node's), or
   * a text with the file's present mode and owner.
   */
  what: string;
}

/** Reads the result of the last check of a node's files. */
export async function readDamage(engine: Engine): Promise<Damage[]> {
  const bytes = await readArchive(engine, damageFile);
  return parseDamage(bytes?.toString() ?? '');
}

export function parseDamage(text: string): Damage[] {
  return text.split('\n').flatMap((line) => {
    const [set = '', path = '', what = ''] = line.split('\t');
    return what === '' ? [] : [{ set, path, what }];
  });
}
