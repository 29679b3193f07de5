import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { type Complaint, CkeError } from '../../../cluster/errors.ts';
import type { OperatorCall } from '../../vault/mounts.ts';

/** How many secret-ids and tokens of an AppRole were revoked. */
export interface RevokedLogins {
  secretIds: number;
  tokens: number;
}

const ignoredAnswer = z.unknown();
const listing = z.object({ data: z.object({ keys: z.array(z.string()) }) });
const tokenOrigin = z.object({
  data: z.object({ path: z.string(), meta: z.object({ role_name: z.string().optional() }).nullable() }),
});

/**
 * Revokes every token and every secret-id of an AppRole, with an operator's token. The AppRole gets a new role-id first, so that old
 * credentials can't be used to log in and create another secret-id during the revocation. Idempotent.
 * @throws CkeError VaultDenied if the operator may not list tokens (nothing is changed in that case); other Vault… codes
 */
export async function revokeAppRoleLogins(call: OperatorCall, appRole: string): Promise<RevokedLogins> {
  const { client, token } = call;
  const role = `auth/approle/role/${appRole}`;
  await listTokens(call, tokenListDenied);
  await client.write({ path: `${role}/role-id`, token, body: { role_id: randomUUID() }, shape: ignoredAnswer });
  const tokens = await revokeTokens(call, appRole);
  const secretIds = (await client.list({ path: `${role}/secret-id`, token, shape: listing }))?.data.keys ?? [];
  for (const accessor of secretIds) {
    const body = { secret_id_accessor: accessor };
    await client.write({ path: `${role}/secret-id-accessor/destroy`, token, body, shape: ignoredAnswer });
  }
  return { tokens, secretIds: secretIds.length };
}

async function listTokens({ client, token }: OperatorCall, whenRefused?: Complaint): Promise<string[]> {
  const path = 'auth/token/accessors';
  return (await client.list({ path, token, shape: listing, ...(whenRefused && { whenRefused }) }))?.data.keys ?? [];
}

const tokenListDenied: Complaint = {
  code: 'VaultDenied',
  message: 'this token may not list the tokens of Vault; nothing was changed',
  want: 'the capabilities list and sudo for auth/token/accessors, and update for auth/token/lookup-accessor and auth/token/revoke-accessor',
  fix: 'repeat the command with such a token; in a terminal, the command prompts for the token unless VAULT_TOKEN is set',
  remedy: 'never',
};

/** Returns the number of revoked tokens. */
async function revokeTokens(call: OperatorCall, appRole: string): Promise<number> {
  const { client, token } = call;
  let revoked = 0;
  for (const accessor of await listTokens(call)) {
    const origin = await originOf(call, accessor);
    if (origin?.path !== 'auth/approle/login' || origin.meta?.role_name !== appRole) continue;
    await client.write({ path: 'auth/token/revoke-accessor', token, body: { accessor }, shape: ignoredAnswer });
    revoked += 1;
  }
  return revoked;
}

/** The login path and the AppRole of a token; undefined if the token has expired since it was listed. */
async function originOf(call: OperatorCall, accessor: string) {
  const { client, token } = call;
  try {
    const body = { accessor };
    return (await client.write({ path: 'auth/token/lookup-accessor', token, body, shape: tokenOrigin })).data;
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
    const { code, remedy } = error.complaint;
    if (code === 'VaultFailed' && remedy === 'never') return undefined;
    // HTTP 403 means either a missing permission or a token that has just expired. An expired token is no longer listed.
    if (code === 'VaultDenied' && !(await listTokens(call)).includes(accessor)) return undefined;
    throw error;
  }
}
