import { existsSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { run } from '../command.ts';
import { withLock } from '../lock.ts';
import { silentProgress } from '../progress.ts';
import { freshPartialPath } from '../state.ts';
import type { LabPaths } from '../state.ts';

/**
 * Returns a path to the image store that is on the same file system as the lab's directory. The nodes share the store's layers through
 * hard links, which can't cross file systems. A store on another file system is copied once, to `.images` next to the lab's directory.
 */
export async function linkableStore(store: string, { directory }: LabPaths): Promise<string> {
  if (statSync(store).dev === statSync(directory).dev) return store;
  const copy = join(dirname(directory), '.images', basename(store));
  mkdirSync(dirname(copy), { recursive: true });
  await withLock(`${copy}.lock`, silentProgress(), async () => {
    if (existsSync(copy)) return;
    const partial = freshPartialPath(copy);
    await run('cp', ['-a', store, partial]);
    renameSync(partial, copy);
  });
  return copy;
}
