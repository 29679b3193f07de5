import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { kmsLoginDriftReasons, syncKmsLoginTrust } from '../../activities/encryption/kms-login-trust.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import {
  trustAfterStage,
  signingIssuer,
  rolledBackRotation,
  type AuthorityTrust,
  type Rotation,
} from '../../cluster/certificates/trust.ts';
import { makePlugin } from '../fixtures/kms-plugin.ts';
import { loginByCertificate } from './vault-login.ts';
import { requestForKind } from './vault-requests.ts';
import { startVault, type TestVault } from './vault-server.ts';

const of = kmsPluginAuthority;
const at = '2026-01-01T00:00:00Z';
const credentialsByCluster = new Map<string, AppRoleCredentials>();
let server: TestVault;
/** Uses the worker's own AppRole, so any call that the worker is not allowed to make fails in these tests. */
let vault: Vault;

const connection = () => ({ addresses: [server.address], caFile: server.caFile });
const initialise = (cluster: string) =>
  initialiseCluster({
    ...connection(),
    cluster,
    token: server.rootToken,
    kmsFrom: ['127.0.0.1/32'],
    ...(credentialsByCluster.has(cluster) && { credentials: credentialsByCluster.get(cluster) }),
  });

beforeAll(async () => {
  server = await startVault();
  for (const cluster of ['alpha', 'beta']) credentialsByCluster.set(cluster, (await initialise(cluster)).credentials);
  const credentials = async (cluster: string) => credentialsByCluster.get(cluster) ?? { roleId: '', secretId: '' };
  vault = createVault({ ...connection(), credentials });
});
afterAll(() => server?.stop());

const pluginOptions = (cluster: string) => ({ cluster, vault, address: server.address, caFile: server.caFile });

/** The state and actions of a CA rotation in one cluster, leaving out the work on nodes. */
function rotationDriver(cluster: string) {
  const state: { trust?: AuthorityTrust } = {};
  const rotation = (): Rotation => {
    if (state.trust === undefined || state.trust.stage === 'settled') throw new Error('no rotation is in progress');
    return state.trust;
  };
  const rotationContext = () => ({ declaration: { name: cluster }, rotation: rotation() });
  const issue = (issuer: string | undefined) =>
    vault.issue({ cluster, request: { ...requestForKind('vault-kms'), ...(issuer !== undefined && { issuer }) } });
  return {
    rotation,
    driftReasons: () => kmsLoginDriftReasons({ vault }, rotationContext()),
    syncTrust: () => syncKmsLoginTrust({ vault }, rotationContext()),
    advance: () => void (state.trust = trustAfterStage(of, rotation(), at)),
    rollBack: () => void (state.trust = rolledBackRotation(rotation(), at) ?? rotation()),
    begin: async (to: string): Promise<void> => {
      const from = await vault.currentIssuer({ cluster, of });
      await vault.prepareIssuer({ cluster, of, name: to });
      const common = { by: 'ann@bastion', startedAt: at, since: at, pods: 'ask' } as const;
      state.trust = { ...common, stage: 'trust-both', from, to, direction: 'forward', without: [] };
    },
    /** For each issuer, the HTTP status that Vault returns when a plugin logs in with a certificate from that issuer. */
    loginStatuses: async (...issuers: string[]): Promise<(number | undefined)[]> => {
      const pairs = await Promise.all(issuers.map(issue));
      return Promise.all(pairs.map((pair) => loginByCertificate(server, { cluster, pair })));
    },
    /** Creates a plugin with the certificate for the current stage of the rotation. */
    plugin: () => makePlugin({ ...pluginOptions(cluster), trust: { [of]: rotation() } }),
    signer: () => signingIssuer({ [of]: rotation() }, of),
  };
}

/** All settings of the plugin's Vault login, except for the trusted CAs. */
async function loginSettingsOf(cluster: string): Promise<Record<string, unknown>> {
  const path = `auth/cke/${cluster}/vault-kms/certs/vault-kms`;
  const shape = z.object({ data: z.record(z.string(), z.unknown()) });
  const stored = await server.operator.read({ path, token: server.rootToken, shape });
  const { certificate: _trustedCas, ...settings } = stored?.data ?? {};
  return settings;
}

const caBundleOf = (cluster: string): Promise<string> => vault.authorityBundle({ cluster, authority: of });

describe('the CA of the KMS plugins is rotated with the worker’s own AppRole', () => {
  const { begin, driftReasons, syncTrust, advance, loginStatuses, plugin, signer, rotation } = rotationDriver('alpha');
  let loginSettings: Record<string, unknown>;

  test('until Vault trusts the new CA, its certificates are refused and the missing trust is reported', async () => {
    loginSettings = await loginSettingsOf('alpha');
    expect(loginSettings).toMatchObject({
      allowed_common_names: ['vault-kms'],
      token_policies: ['cke-alpha.vault-kms'],
    });
    await begin('root-2');
    expect(await loginStatuses('root-1', 'root-2')).toEqual([200, 400]);
    expect(await driftReasons()).toEqual(["Vault's cert auth role for vault-kms does not trust the CA root-2 yet"]);
  });

  test('trust-both: certificates from both CAs can log in, the login settings are unchanged, and the old CA signs', async () => {
    await syncTrust();
    await syncTrust();
    expect(await driftReasons()).toEqual([]);
    expect(await loginStatuses('root-1', 'root-2')).toEqual([200, 200]);
    expect(await loginSettingsOf('alpha')).toEqual(loginSettings);
    expect(signer()).toBe('root-1');
  });

  test('reissue: a plugin starts with a new certificate, and old certificates can still log in', async () => {
    const old = await plugin();
    await old.start();
    advance();
    expect([rotation().stage, signer(), await driftReasons()]).toEqual(['reissue', 'root-2', []]);
    const fresh = await plugin();
    await fresh.start();
    expect(await loginStatuses('root-1', 'root-2')).toEqual([200, 200]);
    await Promise.all([old, fresh].map((one) => one.remove()));
  });

  test('running init during the rotation changes nothing', async () => {
    expect((await initialise('alpha')).changes).toEqual([]);
    expect(await driftReasons()).toEqual([]);
  });

  test('drop-old: the old certificate is refused, and the new certificate is accepted', async () => {
    const old = await makePlugin({
      ...pluginOptions('alpha'),
      trust: { [of]: { stage: 'settled', issuer: 'root-1' } },
    });
    advance();
    expect(await driftReasons()).toEqual(["Vault's cert auth role for vault-kms trusts 1 CA that it should not"]);
    await syncTrust();
    expect(await driftReasons()).toEqual([]);
    expect(await loginStatuses('root-1', 'root-2')).toEqual([400, 200]);
    expect(await old.runUntilExit()).toMatch(/vault-kms\/login\nCode: 400/);
    const fresh = await plugin();
    await fresh.start();
    await Promise.all([old, fresh].map((one) => one.remove()));
  });

  test('running init before the old CA is retired makes Vault trust that CA again; the drift is reported and corrected', async () => {
    expect((await initialise('alpha')).changes).toEqual(['allowed vault-kms to log in from 127.0.0.1/32']);
    expect(await driftReasons()).toHaveLength(1);
    await syncTrust();
    expect([await driftReasons(), await loginStatuses('root-1', 'root-2')]).toEqual([[], [400, 200]]);
  });

  test('at the end Vault has the new CA only, and running init changes nothing', async () => {
    const { from, to } = rotation();
    await vault.retireIssuer({ cluster: 'alpha', of, name: from, successor: to });
    expect(await caBundleOf('alpha')).toBe(
      await vault.authorityBundle({ cluster: 'alpha', authority: of, issuers: ['root-2'] }),
    );
    expect(await vault.kmsLoginDrift({ cluster: 'alpha' })).toBeUndefined();
    expect((await initialise('alpha')).changes).toEqual([]);
    expect(await loginSettingsOf('alpha')).toEqual(loginSettings);
  });
});

describe('the CA rotation is rolled back', () => {
  const { begin, driftReasons, syncTrust, advance, rollBack, loginStatuses, rotation } = rotationDriver('beta');

  test('during reissue: both CAs are accepted until all certificates are from the old CA again, then the new CA is refused', async () => {
    await begin('root-2');
    await syncTrust();
    advance();
    rollBack();
    expect([rotation(), await driftReasons()]).toMatchObject([{ stage: 'reissue', to: 'root-1' }, []]);
    expect(await loginStatuses('root-1', 'root-2')).toEqual([200, 200]);
    advance();
    await syncTrust();
    expect(await driftReasons()).toEqual([]);
    expect(await loginStatuses('root-1', 'root-2')).toEqual([200, 400]);
    const { from, to } = rotation();
    await vault.retireIssuer({ cluster: 'beta', of, name: from, successor: to });
    expect((await initialise('beta')).changes).toEqual([]);
  });
});
