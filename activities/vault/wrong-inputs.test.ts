import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import { run } from '../../lab/command.ts';
import { kubeconfigLifetimeHours } from '../../client/cli/options.ts';
import { loadSettings } from '../manager/settings.ts';
import { createVaultClient } from './client.ts';
import { encryptionSecret } from './secrets.ts';
import { authorityMount } from './paths.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-wrong-inputs-'));
const tempPath = (name: string) => join(directory, name);
const address = 'https://vault.example.com:8200';

beforeAll(async () => {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', tempPath('key')];
  const makeCertificate = (name: string, ...extraArgs: string[]) =>
    run('openssl', ['req', '-x509', ...key, '-subj', `/CN=${name}`, '-out', tempPath(name), ...extraArgs]);
  await makeCertificate('ca.crt', '-days', '2');
  await makeCertificate('leaf.crt', '-days', '2', '-addext', 'basicConstraints=critical,CA:FALSE');
});

afterAll(() => rmSync(directory, { recursive: true }));

function complaintOf(call: () => unknown): CkeError['complaint'] {
  try {
    call();
  } catch (error) {
    if (error instanceof CkeError) return error.complaint;
    throw error;
  }
  throw new Error('expected a CkeError, but the call succeeded');
}

function writeSettingsFile(vault: string): string {
  const file = tempPath('cke.yaml');
  const etcd = 'etcd: { endpoints: ["https://10.0.0.5:2379"], ca_file: a, cert_file: b, key_file: c }';
  const temporal = 'temporal: { address: "127.0.0.1:7233" }';
  writeFileSync(file, `${temporal}\n${etcd}\nvault: { address: "${vault}" }\ncredentials_directory: d\n`);
  return file;
}

describe('an invalid key for encryption at rest is refused', () => {
  test.each([
    ['a key of 16 bytes', Buffer.alloc(16).toString('base64')],
    ['a key of 33 bytes', Buffer.alloc(33).toString('base64')],
    ['a key that is not base64', '!'.repeat(44)],
    ['an empty key', ''],
  ])('%s', (_what, secret) => {
    const stored = { provider: 'secretbox', keys: [{ name: 'key-1', secret }] };
    expect(encryptionSecret.safeParse(stored).success).toBe(false);
  });
});

describe('an unsafe Vault address is refused', () => {
  test.each([
    ['a plain HTTP address', 'http://vault.example.com:8200', /https/],
    ['a file URL', 'file:///etc/passwd', /https/],
    ['an address with a password', 'https://me:hunter22@vault.example.com', /without a user/],
    ['the metadata service', 'https://169.254.169.254', /link-local/],
    ['the metadata service, as one number', 'https://2852039166', /link-local/],
    ['the metadata service, in IPv6', 'https://[fe80::a9fe:a9fe]', /link-local/],
    ['the metadata service, by name', 'https://metadata.google.internal', /link-local/],
  ])('%s', (_what, vault, expected) => {
    const complaint = complaintOf(() => loadSettings(writeSettingsFile(vault)));
    expect(complaint.got).toMatch(expected);
    expect(JSON.stringify(complaint)).not.toContain('hunter22');
  });

  test('a safe address is accepted', () => {
    expect(loadSettings(writeSettingsFile(address)).vault.addresses).toEqual([address]);
  });
});

describe('an invalid CA certificate for Vault is refused', () => {
  test.each([
    ['truncated', (pem: string) => pem.slice(0, -60), 'ca.crt', /truncated/],
    ['damaged', (pem: string) => pem.replace('MII', 'AAA'), 'ca.crt', /damaged/],
    ['not a CA', (pem: string) => pem, 'leaf.crt', /not a CA certificate/],
    ['no certificate', () => 'hello', 'ca.crt', /no certificate/],
  ])('%s', (_what, corrupt, name, expected) => {
    writeFileSync(tempPath('corrupt.crt'), corrupt(readFileSync(tempPath(name), 'utf8')));
    const complaint = complaintOf(() => createVaultClient({ addresses: [address], caFile: tempPath('corrupt.crt') }));
    expect(complaint).toMatchObject({ code: 'SettingsInvalid', got: expect.stringMatching(expected) });
  });

  test('expired', () => {
    vi.setSystemTime(Date.now() + 3 * 86_400_000);
    const complaint = complaintOf(() => createVaultClient({ addresses: [address], caFile: tempPath('ca.crt') }));
    vi.useRealTimers();
    expect(complaint).toMatchObject({ code: 'SettingsInvalid', got: expect.stringMatching(/expired/) });
  });

  test('a valid CA certificate is accepted', () => {
    expect(createVaultClient({ addresses: [address], caFile: tempPath('ca.crt') })).toBeDefined();
  });
});

describe('a name that would escape its path in Vault is refused', () => {
  test.each(['../root', 'kubelet/../../root', 'kubelet%2f..%2froot', 'kubelet?list=true', 'a//b', ''])(
    'the role name %j',
    async (role) => {
      const client = createVaultClient({ addresses: [address], caFile: tempPath('ca.crt') });
      const path = `cke/demo/ca-kubernetes/issue/${role}`;
      const response = client.write({ path, token: 't', body: {}, shape: z.unknown() });
      await expect(response).rejects.toMatchObject({ complaint: { code: 'InvalidRequest' } });
    },
  );

  test('a cluster name', () => {
    expect(complaintOf(() => authorityMount('../root', 'server')).code).toBe('InvalidRequest');
  });
});

test.each(['49h', '876000h', '0m', '-1h', '1y', ''])('the kubeconfig lifetime %j is refused', (text) => {
  expect(() => kubeconfigLifetimeHours(text)).toThrow();
});
