import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../lab/command.ts';
import { repository } from '../../lab/state.ts';
import type { ModuleName } from '../../lab/versions.ts';

/** Unpacks Debian packages into a directory. The packages are not installed, because installing some of them starts services. */
export async function unpackPackages(directory: string, packages: readonly string[]): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const script = 'apt-get download -qq "$@" && for package in *.deb; do dpkg -x "$package" .; done';
  await run('sh', ['-ec', script, 'unpack', ...packages], { cwd: directory });
}

/** Returns the source directory of a Go module, at the version pinned in lab/toolchain/<toolchain>/go.mod. */
export async function moduleSources(toolchain: ModuleName, module: string): Promise<string> {
  const cwd = join(repository, 'lab/toolchain', toolchain);
  return (await run('go', ['list', '-m', '-f', '{{.Dir}}', module], { cwd })).trim();
}
