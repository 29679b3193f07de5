import { readArchive } from './archive.ts';
import type { Engine } from '../docker/engine.ts';
import { damageFile } from './publish-script.ts';

/** An installed file that has changed since its installation. */
export interface Damage {
  /** The component that the file belongs to. A component's files form a file set, which has the component's name. */
  set: string;
  /** Path of the file, relative to the root directory of the file set. */
  path: string;
  /**
   * What is wrong with the file:
   * - `content`: the content has changed.
   * - `link`: the symbolic link through which the component reads the file points elsewhere.
   * - `resolvers`: the file is the kubelet's configuration, and its `resolvConf` is not the file that lists the node's DNS servers.
   * - Any other text: the mode or owner has changed, and the text gives the current values.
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
