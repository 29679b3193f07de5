import { z } from 'zod';
import { CkeError } from '../../../cluster/errors.ts';
import type { VaultClient } from '../../vault/client.ts';
import type { AppRoleCredentials } from '../../vault/credentials.ts';
import { identityName } from '../../vault/paths.ts';

const secondsPerDay = 86_400;

/** A secret-id is valid for 30 days. Vault caps this at its maximum lease TTL, which is 32 days by default. */
export const secretIdTtlSeconds = 30 * secondsPerDay;

export interface RenewSecretIdRequest {
  client: VaultClient;
  /** Token of the cluster's own AppRole. The renewal needs no operator token. */
  token: string;
  cluster: string;
  credentials: AppRoleCredentials;
  /** Stores the new credentials for the next login. */
  save: (credentials: AppRoleCredentials) => Promise<void>;
  /**
   * `due`: renew only if the current secret-id expires soon, and let the old secret-id expire, since another machine may still use it.
   * `now`: renew at once, and destroy the old secret-id.
   */
  when: 'due' | 'now';
}

const freshSecretId = z.object({ data: z.object({ secret_id: z.string() }) });
const loginAnswer = z.object({ auth: z.object({ client_token: z.string() }) });
const secretIdLookupAnswer = z.object({ data: z.object({ creation_time: z.string(), expiration_time: z.string() }) });

/**
 * Replaces the secret-id of a cluster's AppRole. Creates a new secret-id, tests it by logging in, and stores it. If `when` is `now`, also
 * destroys the old secret-id. The stored credentials stay valid if this is interrupted at any point. A new secret-id that was never stored
 * simply expires.
 * @throws CkeError with one of the Vault error codes, such as VaultDenied if an older release of this program initialised the cluster
 */
export async function renewSecretId(request: RenewSecretIdRequest): Promise<'kept' | 'renewed'> {
  const { client, token, cluster, credentials, save, when } = request;
  const role = `auth/approle/role/${identityName(cluster)}`;
  const old = { secret_id: credentials.secretId };
  if (when === 'due' && !(await isDue(request, `${role}/secret-id/lookup`))) return 'kept';
  const fresh = await client.write({ path: `${role}/secret-id`, token, body: {}, shape: freshSecretId });
  const newCredentials = { roleId: credentials.roleId, secretId: fresh.data.secret_id };
  const login = { role_id: newCredentials.roleId, secret_id: newCredentials.secretId };
  await client.write({ path: 'auth/approle/login', body: login, shape: loginAnswer });
  await save(newCredentials);
  if (when === 'now') await client.write({ path: `${role}/secret-id/destroy`, token, body: old, shape: z.unknown() });
  return 'renewed';
}

async function isDue({ client, token, credentials }: RenewSecretIdRequest, path: string): Promise<boolean> {
  const body = { secret_id: credentials.secretId };
  const found = secretIdLookupAnswer.safeParse(await client.write({ path, token, body, shape: z.unknown() }));
  return !found.success || secretIdExpiresSoon(found.data.data, Date.now());
}

/**
 * Whether less than a third of the secret-id's lifetime is left, or less than two days (the check runs only once a day). Also true for the
 * non-expiring secret-ids of older releases, because Vault reports their expiry as the year 1. Pure.
 */
export function secretIdExpiresSoon(
  { creation_time: createdAt, expiration_time: expiresAt }: z.infer<typeof secretIdLookupAnswer>['data'],
  now: number,
): boolean {
  const lifetimeMs = Date.parse(expiresAt) - Date.parse(createdAt);
  return Date.parse(expiresAt) - now < Math.max(lifetimeMs / 3, 2 * secondsPerDay * 1000);
}

/**
 * Used instead of `renewSecretId` when this machine logs in to Vault with a client certificate.
 * @throws CkeError InvalidRequest if `when` is `now`
 */
export function skipSecretIdRenewal(when: RenewSecretIdRequest['when']): 'kept' {
  if (when === 'due') return 'kept';
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'this manager logs in to Vault with its client certificate: there is no secret-id to replace',
    fix: 'replace the files configured as vault.cert_file and vault.key_file in the settings, then restart the worker',
    remedy: 'never',
  });
}

/** The `save` function of a client that can't store credentials. Always throws, so the secret-id is not replaced. */
export function refuseToSaveCredentials(): Promise<never> {
  const message = 'the secret-id cannot be replaced here: this client has nowhere to store the new secret-id';
  throw new CkeError({ code: 'InvalidRequest', message, remedy: 'never' });
}
