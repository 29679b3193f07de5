import { randomUUID } from 'node:crypto';
import ssh2 from 'ssh2';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { drillCertificateRequest } from '../../activities/backups/drill.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster, type InitialiseOptions, sshKeyState } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { silentProgress } from '../../lab/progress.ts';
import { findOpenBao } from './openbao.ts';
import { requestForKind } from './vault-requests.ts';
import { startVault, type TestVault } from './vault-server.ts';

const cluster = 'prod';
const anything = z.unknown();
const newKey = () => ssh2.utils.generateKeyPairSync('ed25519').private;

const serverBinaryFinders = {
  Vault: async () => (await resolveTools(['vault'], silentProgress()))('vault'),
  OpenBao: findOpenBao,
};

describe.each(['Vault', 'OpenBao'] as const)('%s', (kind) => {
  let serverBinary: string | undefined;
  let server: TestVault;
  let appRole: AppRoleCredentials;

  beforeAll(async () => {
    serverBinary = await serverBinaryFinders[kind]();
    if (serverBinary === undefined) return;
    server = await startVault(serverBinary);
    appRole = (await init({ kmsFrom: ['10.0.0.0/24'], sshPrivateKey: newKey() })).credentials;
  });
  afterAll(() => server?.stop());

  const connection = () => ({ addresses: [server.address], caFile: server.caFile });
  const init = (options: Partial<InitialiseOptions> = {}) =>
    initialiseCluster({ ...connection(), token: server.rootToken, cluster, credentials: appRole, ...options });
  const write = (path: string, body = {}) =>
    server.operator.write({ path, token: server.rootToken, body, shape: anything });

  /** The Vault client of a separate Temporal worker, as if on another machine. */
  const worker = (credentials = appRole): Vault =>
    createVault({
      ...connection(),
      credentials: async () => credentials,
      saveCredentials: async (_cluster, fresh) => void (appRole = fresh),
    });
  const staleCredentials = (): AppRoleCredentials => ({ ...appRole, secretId: randomUUID() });
  const tryRead = (vault = worker()) => vault.initialCiphers({ cluster });

  const testIfAvailable = (name: string, body: () => Promise<void>) =>
    test(name, async (context) => {
      if (serverBinary === undefined) context.skip(`${kind} is not available here`);
      await body();
    });

  testIfAvailable('after init, a Temporal worker can issue certificates, read CAs and rotate keys', async () => {
    const vault = worker();
    expect((await vault.issue({ cluster, request: requestForKind('kubelet') })).issued.kind).toBe('kubelet');
    const drill = drillCertificateRequest(converged().declaration);
    expect((await vault.issue({ cluster, request: drill })).issued.kind).toBe('etcd-server');
    await vault.prepareIssuer({ cluster, of: 'etcd-peer', name: 'next' });
    expect((await vault.authorityBundle({ cluster, authority: 'etcd-peer' })).match(/BEGIN/g)).toHaveLength(2);
    expect(await vault.ensureTransitVersionAfter({ cluster, than: 1 })).toBe(2);
    expect(await vault.kmsLoginDrift({ cluster })).toBeUndefined();
    await vault.tidy({ cluster, authority: 'kubernetes' });
    expect((await init()).changes).toEqual([]);
  });

  testIfAvailable('a request for a missing issuer names the issuer, and is not retried', async () => {
    const request = { ...requestForKind('kubelet'), issuer: 'gone' };
    await expect(worker().issue({ cluster, request })).rejects.toMatchObject({
      complaint: { code: 'VaultFailed', got: expect.stringContaining('has no issuer gone'), remedy: 'never' },
    });
  });

  testIfAvailable(
    'a secret-id is valid for 30 days, is not renewed before it is due, and can be renewed on request',
    async () => {
      const path = `auth/approle/role/cke-${cluster}/secret-id/lookup`;
      const shape = z.object({ data: z.object({ creation_time: z.string(), expiration_time: z.string() }) });
      const { data } = await server.operator.write({
        path,
        token: server.rootToken,
        body: { secret_id: appRole.secretId },
        shape,
      });
      const lifetimeMs = Date.parse(data.expiration_time) - Date.parse(data.creation_time);
      expect(Math.round(lifetimeMs / 86_400_000)).toBe(30);
      expect(await worker().renewSecretId({ cluster, when: 'due' })).toBe('kept');
      const old = appRole;
      expect(await worker().renewSecretId({ cluster, when: 'now' })).toBe('renewed');
      await expect(tryRead(worker(old))).rejects.toMatchObject({ complaint: { code: 'VaultDenied', remedy: 'never' } });
      expect(await tryRead()).toEqual(['secretbox key-1']);
    },
  );

  testIfAvailable(
    'repeated login attempts by a worker with an old secret-id do not lock out other workers',
    async () => {
      const old = worker(staleCredentials());
      for (let attempt = 0; attempt < 10; attempt++)
        await expect(tryRead(old)).rejects.toThrow(/refused the AppRole login/);
      expect(await tryRead()).toEqual(['secretbox key-1']);
    },
  );

  testIfAvailable(
    'a role locked by many logins with old secret-ids is reported, and init unlocks the role',
    async () => {
      for (let machine = 0; machine < 5; machine++) await tryRead(worker(staleCredentials())).catch(() => undefined);
      await expect(tryRead()).rejects.toMatchObject({
        complaint: { message: expect.stringContaining('temporarily locked'), remedy: 'retry' },
      });
      await init();
      expect(await tryRead()).toEqual(['secretbox key-1']);
    },
  );

  testIfAvailable('after kv delete of the SSH keys, init --ssh-key stores the new key', async () => {
    const state = () => sshKeyState({ ...connection(), cluster, token: server.rootToken });
    await server.operator.remove({ path: `cke/${cluster}/secrets/data/ssh`, token: server.rootToken });
    expect(await state()).toBe('missing');
    const key = newKey();
    await init({ sshPrivateKey: key });
    expect(await state()).toBe('stored');
    expect(await worker().sshPrivateKey({ cluster, address: '10.0.0.11' })).toBe(key);
  });

  testIfAvailable(
    'init refuses to regenerate deleted service account keys, and the suggested kv undelete restores them',
    async () => {
      const before = await worker().serviceAccountKeys({ cluster });
      await server.operator.remove({ path: `cke/${cluster}/secrets/data/service-account`, token: server.rootToken });
      await expect(init()).rejects.toMatchObject({
        complaint: {
          fix: expect.stringContaining(`undelete -mount=cke/${cluster}/secrets -versions=1 service-account`),
        },
      });
      await write(`cke/${cluster}/secrets/undelete/service-account`, { versions: [1] });
      expect((await init()).changes).toEqual([]);
      expect(await worker().serviceAccountKeys({ cluster })).toEqual(before);
    },
  );
});
