import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { applyEdit, type Edit } from './mutate.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const leftOut = ['node_modules', '.git', '.lab'];

/**
 * Copies the repository, applies `edits` to the copy, calls `use` with its directory, and then deletes the copy. Programs that read or
 * bundle the source files themselves need the mutated files on disk.
 */
export async function withMutatedTree<T>(edits: readonly Edit[], use: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'cke-mutant-'));
  try {
    cpSync(root, directory, { recursive: true, filter: (path) => !leftOut.includes(basename(path)) });
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
    for (const edit of edits) {
      const path = join(directory, edit.file);
      writeFileSync(path, applyEdit(readFileSync(path, 'utf8'), edit));
    }
    return await use(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
