import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { env, execPath } from 'node:process';
import { afterEach, expect, test, vi } from 'vitest';
import { tryRun } from '../../lab/command.ts';
import { vaultTokenFromEnvironment } from './vault-token.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

test.each([
  ['', 'VAULT_TOKEN is not set'],
  ['…', 'VAULT_TOKEN contains the documentation’s placeholder … instead of your token'],
  ['hvs.planted\r', 'VAULT_TOKEN contains a line break'],
  ['hvs.plantéd', 'VAULT_TOKEN contains a character that is invalid in a token'],
])('the token %j is refused before Vault is contacted, and is not shown', (token, got) => {
  vi.stubEnv('VAULT_TOKEN', token);
  expect(vaultTokenFromEnvironment).toThrow(expect.objectContaining({ complaint: expect.objectContaining({ got }) }));
});

test('a valid token is used unchanged', () => {
  vi.stubEnv('VAULT_TOKEN', 'hvs.CAESI-_x');
  expect(vaultTokenFromEnvironment()).toBe('hvs.CAESI-_x');
});

/** Node.js arguments for a program that reads the token and prints it reversed, so that its output differs from the terminal's echo. */
const tokenReaderArgs = (options: string): string[] => [
  '--input-type=module',
  '--eval',
  `import { vaultToken } from '${new URL('vault-token.ts', import.meta.url).href}';
  try { console.log([...await vaultToken(${options})].reverse().join('')); } catch (error) { console.log(error.complaint.got); }
  process.exit();`,
];

test.each([
  [
    'standard input, which takes precedence over VAULT_TOKEN',
    '{ vaultTokenStdin: true }',
    'hvs.piped\n',
    'hvs.set',
    'depip.svh',
  ],
  ['standard input, which must not be empty', '{ vaultTokenStdin: true }', '', 'hvs.set', 'standard input is empty'],
  ['VAULT_TOKEN', '{}', 'hvs.piped\n', 'hvs.set', 'tes.svh'],
  ['none; without a terminal for the prompt, this is an error', '{}', 'hvs.piped\n', '', 'VAULT_TOKEN is not set'],
])('token source: %s', async (_, options, input, token, expected) => {
  const { stdout } = await tryRun(execPath, tokenReaderArgs(options), { input, env: { ...env, VAULT_TOKEN: token } });
  expect(stdout).toBe(`${expected}\n`);
});

test('using VAULT_TOKEN prints a warning that Docker stores environment variables on disk', async () => {
  const stderrOf = async (options: string) => {
    const variables = { ...env, VAULT_TOKEN: 'hvs.set' };
    return (await tryRun(execPath, tokenReaderArgs(options), { input: 'hvs.piped', env: variables })).stderr;
  };
  expect(await stderrOf('{}')).toContain('Docker keeps this token on disk');
  expect(await stderrOf('{ vaultTokenStdin: true }')).toBe('');
});

test('on a terminal, the user is prompted for the token, and the input is not echoed', async () => {
  const commandLine = [execPath, ...tokenReaderArgs('{}')]
    .map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`)
    .join(' ');
  const terminal = spawn('script', ['--quiet', '--command', commandLine, '/dev/null'], {
    env: { ...env, VAULT_TOKEN: '' },
  });
  terminal.stdout.once('data', () => setTimeout(() => terminal.stdin.write('hvs.typed\r'), 1000));
  const screen = await text(terminal.stdout);
  expect(screen).toContain('token for Vault');
  expect(screen).toContain('depyt.svh');
  expect(screen).not.toContain('hvs.typed');
});
