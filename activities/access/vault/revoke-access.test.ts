import { expect, test } from 'vitest';
import type { VaultClient } from '../../vault/client.ts';
import { vaultError } from '../../vault/failures.ts';
import { revokeAppRoleLogins } from './revoke-access.ts';

/** Revokes in a fake Vault that has the tokens `first` and `second`, and refuses the lookup of `first` with `status`. */
function revoke(status: number, firstToken: 'expires' | 'stays') {
  const accessors = new Set(['first', 'second']);
  const client: VaultClient = {
    read: async () => undefined,
    remove: async () => undefined,
    list: async ({ path, shape }) =>
      shape.parse({ data: { keys: path === 'auth/token/accessors' ? [...accessors] : ['a-secret-id'] } }),
    async write({ path, body, shape }) {
      if (path !== 'auth/token/lookup-accessor' || body['accessor'] !== 'first')
        return shape.parse({ data: { path: 'auth/approle/login', meta: { role_name: 'cke-demo' } } });
      if (firstToken === 'expires') accessors.delete('first');
      throw vaultError({ failed: 'refusal', status, errorMessages: [] }, { address: 'https://vault.invalid', path });
    },
  };
  return revokeAppRoleLogins({ client, token: 't', cluster: 'demo' }, 'cke-demo');
}

test.each([400, 403])(
  'a token that expires after it was listed does not stop the revocation (HTTP %i)',
  async (status) => {
    expect(await revoke(status, 'expires')).toEqual({ tokens: 1, secretIds: 1 });
  },
);

test('the revocation fails if the operator may not look up a token that still exists', async () => {
  await expect(revoke(403, 'stays')).rejects.toMatchObject({ complaint: { code: 'VaultDenied' } });
});
