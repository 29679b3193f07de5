import { expect, test, vi } from 'vitest';
import type { Session } from '../session/session.ts';
import { revokeAccess } from './vault-revoke-access.ts';

vi.mock('../../activities/vault/client.ts');
vi.mock('../../activities/access/vault/people.ts', () => ({ clustersOfPerson: async () => [] }));
vi.mock('../terminal/terminal.ts', () => ({ stdout: { write: () => true } }));
vi.mock('../session/vault-token.ts');

test.each([
  ['unknown', 'nothing was changed: alice has no login to Vault of their own'],
  ['ended', 'alice has no login to Vault of their own'],
  ['open', 'alice has no login to Vault of their own'],
])('the error says that nothing was changed only if no etcd user was deleted (%s)', async (outcome, message) => {
  const session = { settings: { vault: {} }, store: () => ({ access: { revoke: async () => outcome } }) };
  await expect(revokeAccess(session as unknown as Session, { login: 'alice' })).rejects.toMatchObject({
    complaint: { message },
  });
});
