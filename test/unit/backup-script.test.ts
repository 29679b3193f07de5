import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env } from 'node:process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { tryRun } from '../../lab/command.ts';

/** A fake `docker` that records how it was called and creates the files that it is asked to copy. */
const fakeDockerScript = `#!/bin/sh
here=$(dirname "$0")
{ echo "$*"; env; } >>"$here/calls"
case "$*" in
  'compose cp '*) for to; do :; done; echo data >"$to/$(basename "$3")" ;;
  'compose exec -T vault sh '*) cat >>"$here/input" ;;
esac`;

let testDirectory: string;
const pathOf = (name: string) => join(testDirectory, name);

beforeAll(() => {
  testDirectory = mkdtempSync(join(tmpdir(), 'cke-backup-'));
  mkdirSync(pathOf('deploy'));
  for (const script of ['deploy/backup.sh', 'deploy/backup-file.sh'])
    copyFileSync(new URL(`../../${script}`, import.meta.url), pathOf(script));
  // The empty BACKUP_PASSWORD from .env.example, followed by a second BACKUP_PASSWORD that an operator added.
  writeFileSync(pathOf('.env'), 'BACKUP_PASSWORD=\nBACKUP_PASSWORD=two\n');
  writeFileSync(pathOf('docker'), fakeDockerScript, { mode: 0o755 });
});
afterAll(() => rmSync(testDirectory, { recursive: true }));

test("backup.sh: the operator's token never appears in docker's arguments or environment", async () => {
  const variables = { ...env, PATH: `${testDirectory}:${env['PATH']}`, VAULT_TOKEN: 'hvs.planted' };
  const { code, stdout, stderr } = await tryRun('sh', [pathOf('deploy/backup.sh')], { env: variables });
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toMatch(/^Salted__/u);
  expect(readFileSync(pathOf('calls'), 'utf8')).not.toContain('hvs.planted');
  expect(readFileSync(pathOf('input'), 'utf8')).toBe('hvs.planted\n');
});

test.each([
  ['the password from the last BACKUP_PASSWORD line', 'two'],
  ['all BACKUP_PASSWORD lines joined into one password (as in version 0.1.0)', '\ntwo'],
])('a backup that was encrypted with %s can be decrypted', (_, password) => {
  const shell = (script: string) =>
    execFileSync('sh', ['-euc', script], { cwd: testDirectory, env: { ...env, password } });
  rmSync(pathOf('unpacked'), { recursive: true, force: true });
  shell('mkdir unpacked && tar -cz .env | openssl enc -aes-256-cbc -pbkdf2 -pass env:password -out backup');
  shell('. ./deploy/backup-file.sh && decrypt .env backup unpacked 2>/dev/null');
  expect(existsSync(pathOf('unpacked/.env'))).toBe(true);
});
