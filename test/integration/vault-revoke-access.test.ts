import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startManager, type TestManager, vaultPrograms } from './vault-manager.ts';
import { requestForKind } from './vault-requests.ts';
import type { TestVault } from './vault-server.ts';

const loginResponse = z.object({ auth: z.object({ client_token: z.string() }) });
const secretIdResponse = z.object({ data: z.object({ secret_id: z.string() }) });

/** Uses a copy of the worker's login to create an additional secret-id, as a thief could. */
async function createExtraSecretId({ operator }: TestVault, copy: AppRoleCredentials): Promise<AppRoleCredentials> {
  const body = { role_id: copy.roleId, secret_id: copy.secretId };
  const { auth } = await operator.write({ path: 'auth/approle/login', body, shape: loginResponse });
  const path = 'auth/approle/role/cke-production/secret-id';
  const { data } = await operator.write({ path, token: auth.client_token, body: {}, shape: secretIdResponse });
  return { ...copy, secretId: data.secret_id };
}

describe.each(['Vault', 'OpenBao'] as const)('%s', (kind) => {
  let manager: TestManager | undefined;

  beforeAll(async () => {
    const program = await vaultPrograms[kind]();
    if (program !== undefined) manager = await startManager(program);
  });
  afterAll(() => manager?.stop());

  const testIfAvailable = (name: string, body: (manager: TestManager) => Promise<void>) =>
    test(name, async (context) => {
      if (manager === undefined) return context.skip(`${kind} is not available here`);
      await body(manager);
    });

  const tryIssue = (vault: Vault) =>
    codeOf(vault.issue({ cluster: 'production', request: requestForKind('scheduler') }));

  testIfAvailable(
    'a copied login survives rotate-secret-id, but not revoke-access',
    async ({ workerVault, ...setup }) => {
      const running = workerVault();
      const thief = workerVault(await createExtraSecretId(setup.server, await setup.credentials()));
      expect(await tryIssue(running)).toBe('no error');

      const rotated = await setup.cke(['vault', 'rotate-secret-id']);
      expect(rotated.stdout).toContain('cke-client vault revoke-access --cluster production');
      expect(await tryIssue(thief)).toBe('no error');

      const revoked = await setup.cke(['vault', 'revoke-access', '--yes']);
      expect(revoked.code, revoked.stderr).toBe(0);
      expect(revoked.stdout).toMatch(
        /production: revoked 2 secret-ids and [2-9] tokens; this machine has a new secret-id/u,
      );
      expect(await tryIssue(thief)).toBe('VaultDenied');
      expect(await codeOf(thief.renewSecretId({ cluster: 'production', when: 'now' }))).toBe('VaultDenied');
      expect(await tryIssue(running)).toBe('no error');
      expect(await setup.init()).toEqual([]);
    },
  );

  testIfAvailable('the logins of another cluster keep working', async ({ server, workerVault, cke }) => {
    const { credentials } = await initialiseCluster({
      addresses: [server.address],
      caFile: server.caFile,
      token: server.rootToken,
      cluster: 'staging',
    });
    const other = workerVault(credentials);
    expect(await codeOf(other.initialCiphers({ cluster: 'staging' }))).toBe('no error');
    expect((await cke(['vault', 'revoke-access', '--yes'])).code).toBe(0);
    expect(await codeOf(other.initialCiphers({ cluster: 'staging' }))).toBe('no error');
  });

  testIfAvailable(
    'nothing is changed without confirmation, or without an authorised token',
    async ({ workerVault, cke }) => {
      const running = workerVault();
      const unconfirmed = await cke(['vault', 'revoke-access']);
      expect(unconfirmed).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('there is no terminal to ask on') as string,
      });
      const unauthorised = await cke(['vault', 'revoke-access', '--yes'], { VAULT_TOKEN: 'hvs.not-an-operator' });
      expect(unauthorised).toMatchObject({ code: 1, stderr: expect.stringContaining('nothing was changed') as string });
      expect(await tryIssue(running)).toBe('no error');
    },
  );
});
