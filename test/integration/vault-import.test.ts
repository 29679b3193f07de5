import { createPublicKey, generateKeyPairSync, randomBytes, X509Certificate } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { authorities, type Authority } from '../../cluster/certificates/certificate.ts';
import { CkeError } from '../../cluster/errors.ts';
import { requestForAuthority } from './vault-requests.ts';
import { startVault, type TestVault } from './vault-server.ts';

const cluster = 'prod';
const anything = z.unknown();
const issueResponse = z.object({ data: z.object({ certificate: z.string() }) });

const privateKey = (): string =>
  generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();

/** The keys that the original CKE has left in its etcd and in Vault. */
const originalCkeKeys = {
  serviceAccountKey: privateKey(),
  ssh: { '': privateKey(), '10.0.0.14': privateKey() },
  aescbc: ['2021-01-01T00:00:00Z', '2020-01-01T00:00:00Z'].map((name) => ({
    name,
    secret: randomBytes(32).toString('base64'),
  })),
};

let server: TestVault;
let vault: Vault;
let appRole: AppRoleCredentials = { roleId: 'none', secretId: 'none' };
const certificatesFromCke = new Map<Authority, X509Certificate>();

beforeAll(async () => {
  server = await startVault();
  vault = createVault({ addresses: [server.address], caFile: server.caFile, credentials: async () => appRole });
  await write('sys/auth/approle', { type: 'approle' });
  for (const authority of authorities) certificatesFromCke.set(authority, await setUpCkeCa(authority));
  await write('sys/mounts/cke/secrets', { type: 'kv' });
  await write('cke/secrets/ssh', originalCkeKeys.ssh);
  await write('cke/secrets/k8s', { aescbc: JSON.stringify({ keys: originalCkeKeys.aescbc }) });
  await write('sys/policies/acl/cke', { policy: 'path "cke/*" { capabilities = ["read", "sudo"] }' });
  await write('auth/approle/role/cke', { policies: 'cke', period: '1h' });
});
afterAll(() => server.stop());

const write = (path: string, body: Record<string, unknown>) =>
  server.operator.write({ path, token: server.rootToken, body, shape: anything });

/** Sets up a CA as `ckecli vault init` does, with a role that allows any name. Returns a certificate issued with that role. */
async function setUpCkeCa(authority: Authority): Promise<X509Certificate> {
  const mount = `cke/ca-${authority}`;
  await write(`sys/mounts/${mount}`, {
    type: 'pki',
    config: { max_lease_ttl: '876000h', default_lease_ttl: '87600h' },
  });
  // Backdate the CA, because a certificate cannot be backdated to before the start of its CA.
  const root = { common_name: `${authority} CA`, ttl: '876000h', not_before_duration: '1h' };
  await write(`${mount}/root/generate/internal`, root);
  await write(`${mount}/roles/system`, { ttl: '87600h', max_ttl: '87600h', allow_any_name: 'true' });
  const body = { common_name: 'cp-1', exclude_cn_from_sans: 'true' };
  const path = `${mount}/issue/system`;
  const { data } = await server.operator.write({ path, token: server.rootToken, body, shape: issueResponse });
  return new X509Certificate(data.certificate);
}

async function importCluster(name = cluster, serviceAccountKey = originalCkeKeys.serviceAccountKey) {
  const connection = { addresses: [server.address], caFile: server.caFile, token: server.rootToken };
  const result = await initialiseCluster({
    ...connection,
    cluster: name,
    importCke: { serviceAccountKey },
    credentials: appRole,
  });
  appRole = result.credentials;
  return result.changes;
}

const complaintOf = (call: Promise<unknown>) =>
  call.then(
    () => undefined,
    (error: unknown) => (error instanceof CkeError ? error.complaint : Promise.reject(error as Error)),
  );

const bundleOf = (authority: Authority) => vault.authorityBundle({ cluster, authority });

describe('importing a cluster from the original CKE', () => {
  test('a file that is not a service account key is refused, and the error says where to find the key', async () => {
    const complaint = await complaintOf(importCluster(cluster, 'no key'));
    expect(complaint).toMatchObject({
      code: 'InvalidRequest',
      fix: expect.stringContaining('/cke/service-account/key'),
    });
  });

  test('everything is imported, and CKE’s own access is revoked', async () => {
    const changes = await importCluster();
    expect(changes.filter((change) => change.includes('CA of CKE'))).toHaveLength(authorities.length);
    expect(changes.filter((change) => change.includes("CKE's access"))).toHaveLength(2);
    const policy = { path: 'sys/policies/acl/cke', token: server.rootToken, shape: anything };
    expect(await server.operator.read(policy)).toBeUndefined();
  });

  test.each(authorities)(
    '%s: CKE’s certificates stay valid, and new certificates come from the same CA',
    async (authority) => {
      const root = new X509Certificate(await bundleOf(authority));
      expect(root.subject).toBe(`CN=${authority} CA`);
      expect(certificatesFromCke.get(authority)?.verify(root.publicKey)).toBe(true);
      const { certificate } = await vault.issue({ cluster, request: requestForAuthority(authority) });
      expect(new X509Certificate(certificate).verify(root.publicKey)).toBe(true);
      const roles = { path: `cke/${cluster}/ca-${authority}/roles/system`, token: server.rootToken, shape: anything };
      expect(await server.operator.read(roles), 'CKE’s role that allows any name is deleted').toBeUndefined();
    },
  );

  test('Secrets are decrypted with CKE’s keys, and encrypted with the first of those keys', async () => {
    expect(await vault.initialCiphers({ cluster })).toEqual(originalCkeKeys.aescbc.map(({ name }) => `aescbc ${name}`));
    const { resources }: { resources: { providers: object[] }[] } = parse(
      await vault.encryptionConfiguration({ cluster }),
    );
    expect(resources[0]?.providers).toEqual([{ aescbc: { keys: originalCkeKeys.aescbc } }, { identity: {} }]);
  });

  test('service account tokens and SSH logins stay valid', async () => {
    const [pair] = await vault.serviceAccountKeys({ cluster });
    const publicKey = createPublicKey(originalCkeKeys.serviceAccountKey).export({ type: 'spki', format: 'pem' });
    expect(pair?.publicKey).toBe(publicKey);
    expect(await vault.sshPrivateKey({ cluster, address: '10.0.0.14' })).toBe(originalCkeKeys.ssh['10.0.0.14']);
    expect(await vault.sshPrivateKey({ cluster, address: '10.0.0.15' })).toBe(originalCkeKeys.ssh['']);
  });

  test('repeating the import changes nothing', async () => {
    expect(await importCluster()).toEqual([]);
  });

  test('an imported CA can be rotated, which deletes the old CA and its key', async () => {
    const of = 'kubernetes-aggregation';
    expect(await vault.currentIssuer({ cluster, of })).toBe('root-1');
    await vault.prepareIssuer({ cluster, of, name: 'root-2' });
    await vault.retireIssuer({ cluster, of, name: 'root-1', successor: 'root-2' });
    const root = new X509Certificate(await bundleOf(of));
    expect(certificatesFromCke.get(of)?.verify(root.publicKey)).toBe(false);
    const shape = z.object({ data: z.object({ keys: z.array(z.string()) }) });
    const keys = await server.operator.list({ path: `cke/${cluster}/ca-${of}/keys`, token: server.rootToken, shape });
    expect(keys?.data.keys).toHaveLength(1);
  });

  test('an import into a second cluster reports that CKE’s CAs are no longer there', async () => {
    const complaint = await complaintOf(importCluster('other'));
    expect(complaint?.message).toMatch(/no CA at cke\/ca-server/);
  });

  test('a cluster that has its own CAs is refused before anything is changed', async () => {
    const authority = 'server';
    await setUpCkeCa(authority);
    const before = await bundleOf(authority);
    expect((await complaintOf(importCluster()))?.message).toBe(`${cluster} has CAs of its own: server`);
    expect(await bundleOf(authority)).toBe(before);
  });
});
