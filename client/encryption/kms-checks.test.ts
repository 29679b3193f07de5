import { describe, expect, test } from 'vitest';
import type { AuthorityTrust, Rotation } from '../../cluster/certificates/trust.ts';
import { vaultKmsEncryption, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeView } from '../../cluster/view.ts';
import type { CheckResult } from '../manager/checks.ts';
import { kmsChecks, kmsPluginChecks, type KmsFacts } from './kms-checks.ts';

const settled: EncryptionRecord = { generation: 1, settled: ['kms v2'] };
const changeToV3 = { to: 'kms v3', by: 'ann', since: '2026-01-01T00:00:00Z' } as const;

const rotationInProgress: Rotation = {
  stage: 'trust-both',
  from: 'root-1',
  to: 'root-2',
  by: 'ann@bastion',
  startedAt: changeToV3.since,
  since: changeToV3.since,
  direction: 'forward',
  without: [],
  pods: 'ask',
};

interface Case extends Partial<Omit<KmsFacts, 'vault'>> {
  encryption?: string;
  key?: { latest: number; oldest: number } | CkeError;
  drift?: string;
  trust?: AuthorityTrust;
}

async function runKmsChecks({
  encryption = vaultKmsEncryption,
  key = { latest: 3, oldest: 2 },
  drift,
  trust,
  ...rest
}: Case) {
  const declaration = { ...declare({ encryption }), ...(trust && { trust: { 'vault-kms': trust } }) };
  const vault = {
    transitKey: async () => {
      if (key instanceof CkeError) throw key;
      return key;
    },
    kmsLoginDrift: async () => drift,
  };
  return kmsChecks({ cluster: 'prod', declaration, record: settled, vault, ...rest });
}

const complaints = (results: CheckResult[]) =>
  results.flatMap((one) => (one.state === 'bad' ? [`${one.check}: ${one.complaint.message}`] : []));
const fixes = (results: CheckResult[]) => results.flatMap((one) => (one.state === 'bad' ? [one.complaint.fix] : []));

describe('the checks of Vault for the encryption provider kms', () => {
  test('a passing check reports which key versions can decrypt and which version the Secrets need', async () => {
    expect(await runKmsChecks({})).toEqual([
      { check: 'transit key', state: 'ok', detail: 'versions 2 to 3 can decrypt; Secrets need version 2' },
      { check: 'vault-kms login', state: 'ok', detail: 'accepts plugin certificates signed by the vault-kms CA' },
    ]);
  });

  test.each<[string, EncryptionRecord | undefined]>([
    ['no encryption record', undefined],
    ['secretbox', { generation: 1, settled: ['secretbox key-1'] }],
  ])('Vault is not checked when another provider is declared and in use (%s)', async (_, record) => {
    expect(await runKmsChecks({ encryption: '{provider: secretbox}', record })).toEqual([]);
  });

  test('Vault is checked when another provider is declared but Secrets still need Vault', async () => {
    expect(await runKmsChecks({ encryption: '{provider: secretbox}' })).toHaveLength(2);
  });

  test('the key check passes when kms is declared but no Secret has been encrypted yet', async () => {
    const [first] = await runKmsChecks({ record: undefined });
    expect(first).toMatchObject({ state: 'ok', detail: expect.stringContaining('no Secret needs the key yet') });
  });

  test.each(['VaultSealed', 'VaultUnreachable', 'NotInitialised'] as const)(
    'the error %s is reported with its fix',
    async (code) => {
      const key = new CkeError({ code, message: 'it does not answer', fix: 'the cure', remedy: 'retry' });
      const results = await runKmsChecks({ key });
      expect([complaints(results), fixes(results)]).toEqual([['transit key: it does not answer'], ['the cure']]);
    },
  );

  test('the check fails when Vault no longer decrypts with the key version that Secrets need', async () => {
    const results = await runKmsChecks({ key: { latest: 3, oldest: 3 } });
    expect(complaints(results)[0]).toMatch(/Secrets need version 2 of the transit key, but Vault refuses to decrypt/);
    expect(fixes(results)).toEqual(['vault write cke/prod/transit/keys/secrets/config min_decryption_version=2']);
  });

  test('the old key version is no longer required once it is being dropped', async () => {
    const record: EncryptionRecord = { ...settled, change: { ...changeToV3, stage: 'dropping' } };
    expect(complaints(await runKmsChecks({ record, key: { latest: 3, oldest: 3 } }))).toEqual([]);
  });

  test('the check fails when the transit key was recreated, and advises restoring Vault', async () => {
    const results = await runKmsChecks({ key: { latest: 1, oldest: 1 } });
    expect(complaints(results)).toEqual(['transit key: prod: Secrets were written with a different transit key']);
    expect(fixes(results)[0]).toMatch(/^restore Vault from a backup/);
  });

  test.each<[string, AuthorityTrust | undefined, RegExp]>([
    ['CA never rotated', undefined, /^cke-client init prod --kms-from CIDR/],
    ['rotation finished', { stage: 'settled', issuer: 'root-2' }, /^cke-client init prod --kms-from CIDR/],
    ['rotation in progress', rotationInProgress, /^the rotation of vault-kms will correct this/],
  ])('the check fails when the plugin’s Vault login trusts the wrong CAs (%s)', async (_, trust, fix) => {
    const results = await runKmsChecks({ drift: 'it does not trust the CA root-2 yet', ...(trust && { trust }) });
    expect(complaints(results)).toEqual(['vault-kms login: prod: it does not trust the CA root-2 yet']);
    expect(fixes(results)[0]).toMatch(fix);
  });
});

test('a plugin that is not logged in is reported with its node and its last log line', async () => {
  const node = (name: string, health: string): NodeView => ({
    name,
    address: '10.0.0.11',
    role: 'control-plane',
    reachable: 'yes',
    ready: 'true',
    components: [{ component: 'vault-kms', state: 'running', upSeconds: 9, health, lastLog: ['Vault is sealed'] }],
  });
  const results = await kmsPluginChecks([node('cp-1', 'healthy'), node('cp-2', 'nothing listens on port 10270 yet')]);
  expect(results.map(({ check, state }) => `${check} ${state}`)).toEqual(['vault-kms cp-1 ok', 'vault-kms cp-2 bad']);
  expect(results[1]).toMatchObject({ complaint: { got: 'Vault is sealed', fix: 'cke-client why cp-2' } });
});
