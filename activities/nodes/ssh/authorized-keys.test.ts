import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { authorizedKeysCommand } from './authorized-keys.ts';

const [ourKey, otherKey] = ['ssh-ed25519 AAAAmine cke-prod', 'ssh-ed25519 AAAAother bob@desk'];

let home: string;
beforeEach(() => (home = mkdtempSync(join(tmpdir(), 'cke-home-'))));
afterEach(() => rmSync(home, { recursive: true }));

/** Runs the command in a shell, the way sshd would. */
function editKeys(verb: 'add' | 'remove', line: string, file = '.ssh/authorized_keys'): string {
  const command = authorizedKeysCommand(verb, { file, line });
  return execFileSync('sh', ['-c', `${command}; true`], { env: { ...process.env, HOME: home } })
    .toString()
    .trim();
}

const file = () => join(home, '.ssh', 'authorized_keys');

describe('editing authorized_keys', () => {
  test('a missing file is created with mode 0600', () => {
    expect(editKeys('add', ourKey)).toBe('done');
    expect(readFileSync(file(), 'utf8')).toBe(`${ourKey}\n`);
    expect(statSync(file()).mode & 0o777).toBe(0o600);
  });

  test('a missing final newline is added before a new key, and an existing key is not added again', () => {
    editKeys('add', otherKey);
    writeFileSync(file(), otherKey);
    editKeys('add', ourKey);
    expect(editKeys('add', 'ssh-ed25519 AAAAmine another comment')).toBe('done');
    expect(readFileSync(file(), 'utf8')).toBe(`${otherKey}\n${ourKey}\n`);
  });

  test('only our key is removed, the file mode is kept, and removing the key again changes nothing', () => {
    editKeys('add', otherKey);
    editKeys('add', ourKey);
    chmodSync(file(), 0o640);
    expect(editKeys('remove', ourKey)).toBe('done');
    expect(editKeys('remove', ourKey)).toBe('done');
    expect(readFileSync(file(), 'utf8')).toBe(`${otherKey}\n`);
    expect(statSync(file()).mode & 0o777).toBe(0o640);
  });

  test('the last key is never removed, so that we are not locked out', () => {
    editKeys('add', ourKey);
    expect(editKeys('remove', ourKey)).toBe('no other key would be left');
    expect(readFileSync(file(), 'utf8')).toBe(`${ourKey}\n`);
  });

  test('comments do not count as other keys', () => {
    editKeys('add', ourKey);
    writeFileSync(file(), `# managed by hand\n \n${ourKey}\n`);
    expect(editKeys('remove', ourKey)).toBe('no other key would be left');
  });

  test('backslashes in other lines are kept', () => {
    const others = `${String.raw`ssh-rsa AAAAwindows CORP\carol\nick`}\n${otherKey}\n`;
    editKeys('add', ourKey);
    writeFileSync(file(), `${ourKey}\n${others}`);
    expect(editKeys('remove', ourKey)).toBe('done');
    expect(readFileSync(file(), 'utf8')).toBe(others);
  });

  test.each(["a'b", '/etc/$(reboot)', '/x;y'])('%s is rejected as a path', (path) => {
    expect(() => authorizedKeysCommand('add', { file: path, line: ourKey })).toThrow(TypeError);
  });
});
