import ssh2 from 'ssh2';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import {
  forgetPreviousSshKey,
  makeNextSshKey,
  sshKeyStage,
  useNextSshKey,
} from '../../activities/access/vault/ssh-keys.ts';
import { createVault } from '../../activities/vault/vault.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { loginByCertificate } from './vault-login.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { requestForKind } from './vault-requests.ts';
import { startVault } from './vault-server.ts';
import type { TestVault } from './vault-server.ts';

const anything = z.unknown();

let server: TestVault;
let vault: Vault;
let kubeletSerial: string;
const credentialsByCluster = new Map<string, AppRoleCredentials>();

beforeAll(async () => {
  server = await startVault();
  const connection = { addresses: [server.address], caFile: server.caFile };
  for (const cluster of ['alpha', 'beta'])
    credentialsByCluster.set(
      cluster,
      (await initialiseCluster({ ...connection, token: server.rootToken, cluster, kmsFrom: ['10.0.0.0/24'] }))
        .credentials,
    );
  vault = createVault({
    ...connection,
    credentials: async (cluster) =>
      credentialsByCluster.get(cluster) ?? { roleId: 'unknown-role', secretId: 'unknown-secret' },
    saveCredentials: async (cluster, fresh) => void credentialsByCluster.set(cluster, fresh),
  });
  const { issued } = await vault.issue({ cluster: 'alpha', request: requestForKind('kubelet') });
  kubeletSerial = issued.serial;
});

afterAll(() => server.stop());

async function loginToken(cluster: string, { roleId, secretId } = credentialsOf(cluster)): Promise<string> {
  const shape = z.object({ auth: z.object({ client_token: z.string() }) });
  const body = { role_id: roleId, secret_id: secretId };
  return (await server.operator.write({ path: 'auth/approle/login', body, shape })).auth.client_token;
}

function credentialsOf(cluster: string): AppRoleCredentials {
  return credentialsByCluster.get(cluster) ?? { roleId: '', secretId: '' };
}

describe('what a stolen token of the worker cannot do', () => {
  test.each<[string, 'GET' | 'LIST' | 'POST', string, Record<string, unknown>?]>([
    ['read the SSH keys of another cluster', 'GET', 'cke/beta/secrets/data/ssh'],
    ['read the encryption keys of another cluster', 'GET', 'cke/beta/secrets/data/encryption'],
    ['issue certificates of another cluster', 'POST', 'cke/beta/ca-kubernetes/issue/admin', { common_name: 'x' }],
    ['read a role of another cluster', 'GET', 'cke/beta/ca-kubernetes/roles/kubelet-cp-1'],
    ['widen a PKI role', 'POST', 'cke/alpha/ca-kubernetes/roles/kubelet', { organization: 'system:masters' }],
    ['write a PKI role', 'POST', 'cke/alpha/ca-etcd-client/roles/mine', { allow_any_name: true }],
    ['create a secret-id for another cluster', 'POST', 'auth/approle/role/cke-beta/secret-id', {}],
    ['list the secrets', 'LIST', 'cke/alpha/secrets/metadata'],
    ['destroy versions of a secret', 'POST', 'cke/alpha/secrets/destroy/encryption', { versions: [1] }],
    ['delete a secret', 'POST', 'cke/alpha/secrets/delete/encryption', { versions: [1] }],
    ['turn off check-and-set for a secret', 'POST', 'cke/alpha/secrets/metadata/encryption', { cas_required: false }],
    ['delete the keys of service accounts', 'POST', 'cke/alpha/secrets/delete/service-account', { versions: [1] }],
    ['create another root CA', 'POST', 'cke/alpha/ca-kubernetes/root/generate/internal', { common_name: 'x' }],
    ['create a root CA and export its key', 'POST', 'cke/alpha/ca-kubernetes/root/generate/exported', {}],
    ['sign an arbitrary request', 'POST', 'cke/alpha/ca-kubernetes/sign-verbatim', { csr: 'x' }],
    ['sign an intermediate CA', 'POST', 'cke/alpha/ca-kubernetes/root/sign-intermediate', { csr: 'x' }],
    ['import a CA', 'POST', 'cke/alpha/ca-kubernetes/config/ca', { pem_bundle: 'x' }],
    ['widen its own policy', 'POST', 'sys/policies/acl/cke-alpha', { policy: 'path "*" {}' }],
    ['read its own policy', 'GET', 'sys/policies/acl/cke-alpha'],
    ['change its own AppRole', 'POST', 'auth/approle/role/cke-alpha', { token_policies: ['root'] }],
    ['list secret-ids', 'LIST', 'auth/approle/role/cke-alpha/secret-id'],
    ['create tokens', 'POST', 'auth/token/create', {}],
    ['list mounts', 'GET', 'sys/mounts'],
    ['seal Vault', 'POST', 'sys/seal', {}],
    ['take a snapshot of all of Vault', 'GET', 'sys/storage/raft/snapshot'],
    ['encrypt with the transit key', 'POST', 'cke/alpha/transit/encrypt/secrets', { plaintext: 'eA==' }],
    ['decrypt with the transit key', 'POST', 'cke/alpha/transit/decrypt/secrets', { ciphertext: 'vault:v1:x' }],
    ['generate a data key', 'POST', 'cke/alpha/transit/datakey/plaintext/secrets', {}],
    ['make the transit key exportable', 'POST', 'cke/alpha/transit/keys/secrets/config', { exportable: true }],
    ['allow deletion of the transit key', 'POST', 'cke/alpha/transit/keys/secrets/config', { deletion_allowed: true }],
    ['create another transit key', 'POST', 'cke/alpha/transit/keys/other', {}],
    [
      'trim the versions of the transit key',
      'POST',
      'cke/alpha/transit/keys/secrets/trim',
      { min_available_version: 1 },
    ],
    ['rotate the transit key of another cluster', 'POST', 'cke/beta/transit/keys/secrets/rotate', {}],
    ...(
      [
        ['give the KMS plugin another policy', { token_policies: ['root'] }],
        ['allow the plugin to log in from any address', { token_bound_cidrs: [] }],
        ['allow another name to log in as the plugin', { allowed_common_names: ['*'] }],
        [
          'allow another name to log in as the plugin while updating the plugin CA',
          { certificate: 'x', allowed_common_names: ['*'] },
        ],
      ] as const
    ).map(([what, body]): [string, 'POST', string, Record<string, unknown>] => [
      what,
      'POST',
      'auth/cke/alpha/vault-kms/certs/vault-kms',
      body,
    ]),
    [
      'create another cert auth role for KMS plugins',
      'POST',
      'auth/cke/alpha/vault-kms/certs/other',
      { certificate: 'x' },
    ],
    [
      'set who may log in as the plugin of another cluster',
      'POST',
      'auth/cke/beta/vault-kms/certs/vault-kms',
      { certificate: 'x' },
    ],
    ['widen the policy of the plugin', 'POST', 'sys/policies/acl/cke-alpha.vault-kms', { policy: 'path "*" {}' }],
    [
      'issue a certificate for another name from the plugin CA',
      'POST',
      'cke/alpha/ca-vault-kms/issue/other',
      { common_name: 'x' },
    ],
    ['create another PKI role for KMS plugins', 'POST', 'cke/alpha/ca-vault-kms/roles/other', { allow_any_name: true }],
    [
      'create a root CA for plugins and export its key',
      'POST',
      'cke/alpha/ca-vault-kms/issuers/generate/root/exported',
      {},
    ],
    ['sign an arbitrary request with the plugin CA', 'POST', 'cke/alpha/ca-vault-kms/sign-verbatim', { csr: 'x' }],
    ['revoke certificates', 'POST', 'cke/alpha/ca-kubernetes/revoke', { serial_number: 'of a kubelet' }],
  ])('%s', async (_what, method, path, body = {}) => {
    const token = await loginToken('alpha');
    const bodyWithRealSerial = 'serial_number' in body ? { serial_number: kubeletSerial } : body;
    const request = { path, token, shape: anything };
    const call = {
      GET: () => server.operator.read(request),
      LIST: () => server.operator.list(request),
      POST: () => server.operator.write({ ...request, body: bodyWithRealSerial }),
    }[method];
    expect(await codeOf(call())).toBe('VaultDenied');
  });

  test('log in as the KMS plugin from the worker’s address, even though the worker may issue plugin certificates', async () => {
    const pair = await vault.issue({ cluster: 'alpha', request: requestForKind('vault-kms') });
    expect(await loginByCertificate(server, { cluster: 'alpha', pair })).toBe(403);
  });

  test('as a cross-check, several of the denied calls succeed with the root token', async () => {
    const encrypt = { path: 'cke/alpha/transit/encrypt/secrets', body: { plaintext: 'eA==' }, shape: anything };
    expect(await server.operator.write({ ...encrypt, token: server.rootToken })).toBeDefined();
    const exportable = { path: 'cke/alpha/transit/keys/secrets/config', body: { exportable: true }, shape: anything };
    expect(await server.operator.write({ ...exportable, token: server.rootToken })).toBeDefined();
    const request = { token: server.rootToken, shape: anything };
    expect(await server.operator.read({ ...request, path: 'cke/beta/secrets/data/encryption' })).toBeDefined();
    expect(await server.operator.list({ ...request, path: 'cke/alpha/secrets/metadata' })).toBeDefined();
    expect(await server.operator.list({ ...request, path: 'auth/approle/role/cke-alpha/secret-id' })).toBeDefined();
  });
});

describe('the secret-id', () => {
  test('expires after 30 days, and is not renewed while it is fresh', async () => {
    const body = { secret_id: credentialsOf('alpha').secretId };
    const shape = z.object({ data: z.object({ secret_id_ttl: z.number() }) });
    const path = 'auth/approle/role/cke-alpha/secret-id/lookup';
    const { data } = await server.operator.write({ path, token: server.rootToken, body, shape });
    expect(data.secret_id_ttl).toBe(30 * 86_400);
    expect(await vault.renewSecretId({ cluster: 'alpha', when: 'due' })).toBe('kept');
  });

  test('is replaced if it has no expiry; the old secret-id stays valid, because other workers may still use it', async () => {
    const role = 'auth/approle/role/cke-beta';
    const token = server.rootToken;
    await server.operator.write({ path: role, token, body: { secret_id_ttl: 0 }, shape: anything });
    const secretIdResponse = z.object({ data: z.object({ secret_id: z.string() }) });
    const nonExpiring = await server.operator.write({
      path: `${role}/secret-id`,
      token,
      body: {},
      shape: secretIdResponse,
    });
    const old = { ...credentialsOf('beta'), secretId: nonExpiring.data.secret_id };
    credentialsByCluster.set('beta', old);
    expect(await vault.renewSecretId({ cluster: 'beta', when: 'due' })).toBe('renewed');
    expect(credentialsOf('beta').secretId).not.toBe(old.secretId);
    expect(await loginToken('beta', old)).toMatch(/^hvs/);
    expect(await loginToken('beta')).toMatch(/^hvs/);
  });

  test('is invalid at once after a manual rotation, and the worker keeps working', async () => {
    const old = credentialsOf('alpha');
    expect(await vault.renewSecretId({ cluster: 'alpha', when: 'now' })).toBe('renewed');
    expect(await codeOf(loginToken('alpha', old))).toBe('VaultFailed');
    expect(await loginToken('alpha')).toMatch(/^hvs/);
    expect((await vault.issue({ cluster: 'alpha', request: requestForKind('scheduler') })).issued.kind).toBe(
      'scheduler',
    );
  });

  test('is not replaced by a later init while it is still valid', async () => {
    const connection = { addresses: [server.address], caFile: server.caFile, token: server.rootToken };
    const again = await initialiseCluster({ ...connection, cluster: 'alpha', credentials: credentialsOf('alpha') });
    expect(again).toMatchObject({ secretId: 'kept', changes: [] });
  });
});

describe('tidy', () => {
  test.each(['server', 'vault-kms'] as const)('the worker may tidy the CA %s', async (authority) => {
    await vault.tidy({ cluster: 'alpha', authority });
    const shape = z.object({ data: z.object({ tidy_cert_store: z.boolean() }) });
    const path = `cke/alpha/ca-${authority}/tidy-status`;
    const seen = await server.operator.read({ path, token: server.rootToken, shape });
    expect(seen?.data).toEqual({ tidy_cert_store: true });
  });

  test('the certificate store is tidied, and a valid certificate is kept', async () => {
    const path = 'cke/alpha/ca-kubernetes';
    const token = server.rootToken;
    await vault.tidy({ cluster: 'alpha', authority: 'kubernetes' });
    const status = z.object({ data: z.object({ state: z.string(), tidy_cert_store: z.boolean() }) });
    const seen = await server.operator.read({ path: `${path}/tidy-status`, token, shape: status });
    expect(seen?.data).toMatchObject({ tidy_cert_store: true });
    const shape = z.object({ data: z.object({ keys: z.array(z.string()) }) });
    expect((await server.operator.list({ path: `${path}/certs`, token, shape }))?.data.keys).toContain(kubeletSerial);
  });
});

test('the SSH key is rotated in Vault in three idempotent stages', async () => {
  const call = { client: server.operator, token: server.rootToken, cluster: 'alpha' };
  const sshKeys = () => vault.sshKeys({ cluster: 'alpha' });
  const [first, perAddressKey] = [1, 2].map(() => ssh2.utils.generateKeyPairSync('ed25519').private);
  await initialiseCluster({
    addresses: [server.address],
    caFile: server.caFile,
    token: server.rootToken,
    cluster: 'alpha',
    credentials: credentialsOf('alpha'),
    ...(first !== undefined && { sshPrivateKey: first }),
    ...(perAddressKey !== undefined && { sshPrivateKeysByAddress: { '10.0.0.9': perAddressKey } }),
  });
  expect(await sshKeyStage(call)).toBe('settled');
  await makeNextSshKey(call);
  const { next } = await sshKeys();
  await makeNextSshKey(call);
  expect(await sshKeys()).toEqual({ current: first, next, own: ['10.0.0.9'] });
  expect(await sshKeyStage(call)).toBe('authorising');
  await useNextSshKey(call);
  await useNextSshKey(call);
  expect(await sshKeys()).toEqual({ current: next, previous: first, own: ['10.0.0.9'] });
  expect(await sshKeyStage(call)).toBe('withdrawing');
  await makeNextSshKey(call);
  await forgetPreviousSshKey(call);
  await forgetPreviousSshKey(call);
  expect(await sshKeys()).toEqual({ current: next, own: ['10.0.0.9'] });
});
