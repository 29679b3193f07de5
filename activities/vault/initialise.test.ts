import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterAll, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { initialiseCluster } from './initialise.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-initialise-'));
afterAll(() => rmSync(directory, { recursive: true }));

const pkcs8 = { type: 'pkcs8', format: 'pem' } as const;
const spki = { type: 'spki', format: 'pem' } as const;
const { privateKey } = generateKeyPairSync('ec', {
  namedCurve: 'P-256',
  publicKeyEncoding: spki,
  privateKeyEncoding: pkcs8,
});

/** The error that `initialiseCluster` reports for this SSH key, before any call to Vault. */
async function complaintAbout(sshPrivateKey: string): Promise<CkeError['complaint']> {
  const error: unknown = await initialiseCluster({
    addresses: ['https://127.0.0.1:1'],
    cluster: 'prod',
    token: 'unused',
    sshPrivateKey,
  }).catch((reason: unknown) => reason);
  if (error instanceof CkeError) return error.complaint;
  throw error;
}

test('for an SSH key in PKCS#8, the error names the format, and the suggested command converts the file', async () => {
  const { got, fix = '' } = await complaintAbout(privateKey);
  expect(got).toBe('a key in the format PKCS#8, which is not supported');
  const [command = ''] = /^ssh-keygen .* -f FILE/.exec(fix) ?? [];
  const file = join(directory, 'nodes-key');
  writeFileSync(file, privateKey, { mode: 0o600 });
  execFileSync('sh', ['-c', command.replace('FILE', file)], { stdio: 'pipe' });
  expect(ssh2.utils.parseKey(readFileSync(file))).toMatchObject({ type: 'ecdsa-sha2-nistp256' });
});

test('text that is not a key is refused', async () => {
  expect(await complaintAbout('garbage')).toMatchObject({ got: 'no private key' });
});

test('a public key is refused', async () => {
  expect(await complaintAbout(ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 }).public)).toMatchObject({
    got: 'a public key',
  });
});
