import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startManager, type TestManager, vaultPrograms } from './vault-manager.ts';
import { requestFor } from './vault-requests.ts';
import type { TestVault } from './vault-server.ts';

const loggedIn = z.object({ auth: z.object({ client_token: z.string() }) });
const made = z.object({ data: z.object({ secret_id: z.string() }) });

/** Uses a copy of the worker's login to create an additional secret-id, as a thief could. */
async function furtherLogin({ operator }: TestVault, copy: AppRoleCredentials): Promise<AppRoleCredentials> {
  const body = { role_id: copy.roleId, secret_id: copy.secretId };
  const { auth } = await operator.write({ path: 'auth/approle/login', body, shape: loggedIn });
  const path = 'auth/approle/role/cke-production/secret-id';
  const { data } = await operator.write({ path, token: auth.client_token, body: {}, shape: made });
  return { ...copy, secretId: data.secret_id };
}

describe.each(['Vault', 'OpenBao'] as const)('%s', (kind) => {
  let manager: TestManager | undefined;

  beforeAll(async () => {
    const program = await vaultPrograms[kind]();
    if (program !== undefined) manager = await startManager(program);
  });
  afterAll(() => manager?.stop());

  const where = (name: string, only: (manager: TestManager) => Promise<void>) =>
    test(name, async (context) => {
      if (manager === undefined) return context.skip(`${kind} is not available here`);
      await only(manager);
    });

  const issues = (vault: Vault) => codeOf(vault.issue({ cluster: 'production', request: requestFor('scheduler') }));

  where('a copied login survives rotate-secret-id, but not revoke-access', async ({ worker, ...own }) => {
    const running = worker();
    const thief = worker(await furtherLogin(own.server, await own.credentials()));
    expect(await issues(running)).toBe('no error');

    const rotated = await own.cke(['vault', 'rotate-secret-id']);
    expect(rotated.stdout).toContain('cke-client vault revoke-access --cluster production');
    expect(await issues(thief)).toBe('no error');

    const revoked = await own.cke(['vault', 'revoke-access', '--yes']);
    expect(revoked.code, revoked.stderr).toBe(0);
    expect(revoked.stdout).toMatch(
      /production: ended 2 secret-ids and [2-9] tokens; this machine has a new secret-id/u,
    );
    expect(await issues(thief)).toBe('VaultDenied');
    expect(await codeOf(thief.renewSecretId({ cluster: 'production', when: 'now' }))).toBe('VaultDenied');
    expect(await issues(running)).toBe('no error');
    expect(await own.init()).toEqual([]);
  });

  where('the logins of another cluster keep working', async ({ server, worker, cke }) => {
    const { credentials } = await initialiseCluster({
      addresses: [server.address],
      caFile: server.caFile,
      token: server.rootToken,
      cluster: 'staging',
    });
    const other = worker(credentials);
    expect(await codeOf(other.firstCiphers({ cluster: 'staging' }))).toBe('no error');
    expect((await cke(['vault', 'revoke-access', '--yes'])).code).toBe(0);
    expect(await codeOf(other.firstCiphers({ cluster: 'staging' }))).toBe('no error');
  });

  where('nothing is changed without confirmation, or without an authorised token', async ({ worker, cke }) => {
    const running = worker();
    const unasked = await cke(['vault', 'revoke-access']);
    expect(unasked).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('there is no terminal to ask on') as string,
    });
    const untrusted = await cke(['vault', 'revoke-access', '--yes'], { VAULT_TOKEN: 'hvs.not-an-operator' });
    expect(untrusted).toMatchObject({ code: 1, stderr: expect.stringContaining('nothing was changed') as string });
    expect(await issues(running)).toBe('no error');
  });
});
