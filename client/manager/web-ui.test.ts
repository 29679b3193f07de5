import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { writeKeyFile } from '../../activities/manager/payloads/key-file.ts';
import { createPayloadKeyring } from '../../activities/manager/payloads/keyring.ts';
import { isValidPass } from '../../activities/manager/payloads/pass.ts';
import { codeOf } from '../../test/fixtures/code-of.ts';
import { webUiCommand } from './usage.ts';
import { sshForwardCommand } from './web-ui.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-web-ui-'));
const keys = { current: 'a', keys: { a: Buffer.alloc(32, 'a').toString('base64') } };

/** Writes settings for a manager whose Vault does not answer. This machine has a local copy of the payload keys. */
function writeSettings(temporal: object): string[] {
  const [ca_file, cert_file, key_file] = ['ca.crt', 'ca.crt', 'ca.key'];
  const content = {
    temporal: { address: '127.0.0.1:1', namespace: 'cke', ...temporal },
    etcd: { endpoints: ['https://127.0.0.1:1'], ca_file, cert_file, key_file },
    vault: { address: 'https://127.0.0.1:1', ca_file },
    credentials_directory: '.',
  };
  const file = join(directory, 'cke.yaml');
  writeFileSync(file, JSON.stringify(content));
  return ['--config', file];
}

beforeAll(async () => {
  const newKeyFlags = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-subj', '/CN=test'];
  execFileSync('openssl', ['req', '-x509', ...newKeyFlags, '-keyout', 'ca.key', '-out', 'ca.crt'], {
    cwd: directory,
    stdio: 'ignore',
  });
  mkdirSync(join(directory, 'prod'));
  for (const id of ['role-id', 'secret-id']) writeFileSync(join(directory, 'prod', id), 'planted-id', { mode: 0o600 });
  await writeKeyFile({ directory, namespace: 'cke' }, keys);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => rmSync(directory, { recursive: true }));

test('web-ui prints only the login link, which the codec server accepts even while Vault is unavailable', async () => {
  let printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => (printed += String(text)) !== '');
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const config = writeSettings({ ui: 'http://127.0.0.1:8080', codec_server: '0.0.0.0:9465' });
  await webUiCommand().parseAsync(config, { from: 'user' });
  const [, pass = ''] = /^http:\/\/127\.0\.0\.1:9465\/(\S+)\n$/u.exec(printed) ?? [];
  const keyring = createPayloadKeyring({
    fromFile: async () => keys,
    fromVault: async () => undefined,
    toFile: async () => undefined,
  });
  expect(await isValidPass(pass, 'link', keyring)).toBe(true);
});

test('if the settings lack the codec server, the error names the missing setting', async () => {
  const call = webUiCommand().parseAsync(writeSettings({ ui: 'http://127.0.0.1:8080' }), { from: 'user' });
  await expect(call).rejects.toThrow('temporal.codec_server is missing');
  expect(await codeOf(call)).toBe('SettingsInvalid');
});

test('for a user on another machine, the suggested ssh command forwards the ports that the browser needs', () => {
  const addresses = ['http://127.0.0.1:8080', 'http://127.0.0.1:9465'];
  expect(sshForwardCommand('alice@manager', addresses)).toBe(
    'ssh -N -L 8080:127.0.0.1:8080 -L 9465:127.0.0.1:9465 alice@manager',
  );
  expect(sshForwardCommand('alice@manager', ['https://temporal.example.com', 'http://127.0.0.1:9465'])).toBe(
    'ssh -N -L 9465:127.0.0.1:9465 alice@manager',
  );
  expect(sshForwardCommand(undefined, addresses)).toBeUndefined();
});
