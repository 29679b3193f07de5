import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { run } from '../../../lab/command.ts';
import { repository } from '../../../lab/state.ts';
import packageJson from '../../../package.json' with { type: 'json' };
import { lab } from '../support/harness.ts';

/**
 * Adds a machine that has Node.js and the cke-client package. The machine's user can log in to the manager over SSH. Returns a function
 * that runs commands as that user.
 */
export async function addLaptop(): Promise<(command: string, input?: string) => Promise<string>> {
  const installDirectory = mkdtempSync(join(tmpdir(), 'cke-laptop-'));
  await run('npm', ['run', 'packages'], { cwd: repository, env: process.env });
  const tarball = join(repository, 'dist', `cke-client-${packageJson.version}.tgz`);
  await run('npm', ['install', '--prefix', installDirectory, tarball], { env: process.env });
  const node = await lab.addNode('laptop', { system: 'trixie', setup: 'as-installed' });
  cpSync(installDirectory, join(node.disk, 'client'), { recursive: true, verbatimSymlinks: true });
  cpSync(execPath, join(node.disk, 'client', 'node_modules', '.bin', 'node'), { dereference: true });
  rmSync(installDirectory, { recursive: true });
  const runAsUser = (command: string, input?: string) =>
    node.exec(
      [
        'sudo',
        '--login',
        '--user',
        'cke',
        'env',
        `PATH=/var/lib/client/node_modules/.bin:/usr/bin:/bin`,
        'sh',
        '-c',
        command,
      ],
      input,
    );
  await runAsUser('umask 077; cat >.ssh/id_ed25519', readFileSync(lab.paths.sshKey, 'utf8'));
  await runAsUser('echo "StrictHostKeyChecking accept-new" >.ssh/config');
  return runAsUser;
}
