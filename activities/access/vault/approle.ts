import { z } from 'zod';
import { CkeError } from '../../../cluster/errors.ts';
import type { AppRoleCredentials } from '../../vault/credentials.ts';
import { ensureWritten, withoutHostMask } from '../../encryption/kms-access.ts';
import type { OperatorCall } from '../../vault/mounts.ts';
import { identityName } from '../../vault/paths.ts';
import { clusterPolicy } from './policy.ts';
import { secretIdTtlSeconds } from './secret-id.ts';

const ignoredAnswer = z.unknown();
const secretIdLookupAnswer = z.object({ data: z.record(z.string(), z.unknown()) });
const roleIdAnswer = z.object({ data: z.object({ role_id: z.string() }) });
const secretIdAnswer = z.object({ data: z.object({ secret_id: z.string() }) });

/** Creates or updates the cluster's policy and AppRole. Returns a description of each change. */
export async function ensureAppRole(
  call: OperatorCall,
  { namespace, ...networks }: LoginNetworks & { namespace: string },
): Promise<string[]> {
  const name = identityName(call.cluster);
  return [
    ...(await ensureWritten(call, {
      path: `sys/policies/acl/${name}`,
      body: { policy: clusterPolicy(call.cluster, namespace) },
      what: `wrote the policy ${name}`,
    })),
    ...(await ensureWritten(call, {
      path: `auth/approle/role/${name}`,
      body: { ...appRoleSettings(name), ...appRoleCidrSettings(networks) },
      what: `wrote the AppRole ${name}`,
    })),
  ];
}

/** The Temporal worker's Vault tokens expire unless renewed within an hour. They last a day at most, so that a stolen token expires. */
export const workerTokenSettings = {
  token_no_default_policy: true,
  token_period: 3600,
  token_explicit_max_ttl: 86_400,
};

/** Settings of the worker's AppRole. The secret-id has a TTL, and the worker replaces the secret-id long before it expires. */
function appRoleSettings(policy: string) {
  return {
    ...workerTokenSettings,
    bind_secret_id: true,
    token_policies: [policy],
    token_type: 'service',
    secret_id_num_uses: 0,
    secret_id_ttl: secretIdTtlSeconds,
  };
}

export interface LoginNetworks {
  /** Networks (CIDRs) from which this program may log in to Vault. An empty list leaves Vault's current setting unchanged. */
  boundCidrs: readonly string[];
}

/** Settings that restrict tokens to the networks. A single address is written without a mask, as Vault stores it. */
export function tokenCidrSettings({ boundCidrs }: LoginNetworks) {
  return boundCidrs.length === 0 ? {} : { token_bound_cidrs: boundCidrs.map(withoutHostMask) };
}

/** Settings that restrict both tokens and secret-ids to the networks. For secret-ids, Vault requires a mask even on a single address. */
function appRoleCidrSettings({ boundCidrs }: LoginNetworks) {
  const withMasks = boundCidrs.map((cidr) => (cidr.includes('/') ? cidr : `${cidr}/${cidr.includes(':') ? 128 : 32}`));
  return boundCidrs.length === 0 ? {} : { ...tokenCidrSettings({ boundCidrs }), secret_id_bound_cidrs: withMasks };
}

const authMethodsAnswer = z.object({ data: z.object({ 'approle/': z.object({ accessor: z.string() }) }) });

/**
 * Unlocks the AppRole, which Vault locks after repeated failed logins. Does nothing if the token lacks the permission; the operator
 * then has to wait 15 minutes for the lock to expire.
 */
export async function unlockAppRole({ client, token }: OperatorCall, roleId: string): Promise<void> {
  const accessor =
    (await client.read({ path: 'sys/auth', token, shape: authMethodsAnswer }))?.data['approle/'].accessor ?? '';
  const path = `sys/locked-users/${accessor}/unlock/${roleId}`;
  await client.write({ path, token, body: {}, shape: ignoredAnswer }).catch((error: unknown) => {
    if (!(error instanceof CkeError) || error.complaint.code !== 'VaultDenied') throw error;
  });
}

export interface AppRoleAccess {
  credentials: AppRoleCredentials;
  /** `kept` means that the given credentials are still valid. `new` means that `credentials` has a new secret-id. */
  secretId: 'kept' | 'new';
}

/** Returns credentials for the cluster's AppRole. Reuses `existing` if Vault still accepts it, and otherwise creates a new secret-id. */
export async function ensureCredentials(
  { client, token, cluster }: OperatorCall,
  existing: AppRoleCredentials | undefined,
): Promise<AppRoleAccess> {
  const rolePath = `auth/approle/role/${identityName(cluster)}`;
  const roleId = (await client.read({ path: `${rolePath}/role-id`, token, shape: roleIdAnswer }))?.data.role_id ?? '';
  if (existing?.roleId === roleId) {
    // Vault answers 204 without a body for an unknown secret-id.
    const body = { secret_id: existing.secretId };
    const found = await client.write({ path: `${rolePath}/secret-id/lookup`, token, body, shape: ignoredAnswer });
    if (secretIdLookupAnswer.safeParse(found).success) return { credentials: existing, secretId: 'kept' };
  }
  const answer = await client.write({ path: `${rolePath}/secret-id`, token, body: {}, shape: secretIdAnswer });
  return { credentials: { roleId, secretId: answer.data.secret_id }, secretId: 'new' };
}
