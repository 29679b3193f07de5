import { join } from 'node:path';
import { run } from '../../../lab/command.ts';
import { repository } from '../../../lab/state.ts';
import type { ModuleName } from '../../../lab/versions.ts';

/** Returns the source directory of a Go module, at the version pinned in lab/toolchain/<toolchain>/go.mod. */
export async function moduleSources(toolchain: ModuleName, module: string): Promise<string> {
  const cwd = join(repository, 'lab/toolchain', toolchain);
  return (await run('go', ['list', '-m', '-f', '{{.Dir}}', module], { cwd })).trim();
}
