import { z } from 'zod';
import { CkeError, type Complaint } from '../../cluster/errors.ts';
import { newLoginText } from '../access/new-login-text.ts';
import type { Person } from '../access/new-login-text.ts';
import type { VaultClient } from './client.ts';
import type { AppRoleCredentials } from './credentials.ts';
import { certificateLoginMount, identityName } from './paths.ts';

const loginResponse = z.object({ auth: z.object({ client_token: z.string(), lease_duration: z.number().positive() }) });
const renewalResponse = z.object({ auth: z.object({ lease_duration: z.number().positive() }) });

/**
 * Milliseconds to wait before refused credentials are tried again. Vault locks an AppRole for 15 minutes after five refused logins that
 * are at most 15 minutes apart. While the AppRole is locked, Vault refuses even valid credentials.
 */
const backOffMs = 16 * 60_000;

interface RefusedLogin {
  /** The refused login request, including its credentials. */
  requestJson: string;
  error: CkeError;
  /** When the same request may be sent again, in milliseconds since the Unix epoch. */
  retryAt: number;
}

interface Session {
  token: string;
  /** Milliseconds since the Unix epoch. */
  renewAt: number;
  expiresAt: number;
}

/** A wildcard cluster name for logins by client certificate. Vault then uses the first role that matches the certificate. */
export const anyCluster = '';

export interface VaultLoginOptions {
  client: VaultClient;
  /** Absent for the worker. */
  person?: Person | undefined;
  /**
   * Called for each login, so that replaced credential files are used without a restart. Returns `certificate` to log in with the client
   * certificate.
   */
  credentials: (cluster: string) => Promise<AppRoleCredentials | 'certificate'>;
  now?: () => number;
}

/** Calls `call` with the cluster's token, which is valid for that cluster only. */
export type WithToken = <T>(cluster: string, call: (token: string) => Promise<T>) => Promise<T>;

/**
 * Logs in to Vault on demand. Tokens are cached in memory and shared by concurrent callers. Once half of a token's lifetime has passed,
 * the next call renews the token. An expired token is replaced. If Vault denies a call, the token may have been revoked, so the call is
 * retried once with a new token.
 */
export function createLogin({ client, credentials, person, now = Date.now }: VaultLoginOptions): WithToken {
  const sessions = new Map<string, Promise<Session>>();
  const refused = new Map<string, RefusedLogin>();

  const cacheSession = (cluster: string, pendingSession: Promise<Session>): Promise<Session> => {
    sessions.set(cluster, pendingSession);
    pendingSession.catch(() => {
      if (sessions.get(cluster) === pendingSession) sessions.delete(cluster);
    });
    return pendingSession;
  };

  const login = async (cluster: string): Promise<Session> => {
    const request = requestOf(cluster, await credentials(cluster));
    const requestJson = JSON.stringify(request);
    const last = refused.get(cluster);
    if (last?.requestJson === requestJson && now() < last.retryAt) throw last.error;
    try {
      const answer = await client.write({ ...request, shape: loginResponse });
      return sessionOf(answer.auth.client_token, answer.auth.lease_duration);
    } catch (error) {
      if (isDenied(error))
        throw new CkeError(request.path.includes('approle') ? loginsLocked(cluster) : certificateLoginDenied(cluster));
      if (!isInvalidCredentials(error)) throw error;
      const loginError = new CkeError(
        person ? personLoginRefused(cluster, person) : loginRefused(cluster, request.path),
      );
      refused.set(cluster, { requestJson, error: loginError, retryAt: now() + backOffMs });
      throw loginError;
    }
  };

  const sessionOf = (token: string, leaseSeconds: number): Session => ({
    token,
    renewAt: now() + leaseSeconds * 500,
    expiresAt: now() + leaseSeconds * 1000 - 5_000,
  });

  const renew = async (cluster: string, { token }: Session): Promise<Session> => {
    try {
      const answer = await client.write({ path: 'auth/token/renew-self', token, body: {}, shape: renewalResponse });
      return sessionOf(token, answer.auth.lease_duration);
    } catch (error) {
      if (!isDenied(error)) throw error;
      return await login(cluster);
    }
  };

  const cachedOrNewSession = (cluster: string) => sessions.get(cluster) ?? cacheSession(cluster, login(cluster));

  /** Replaces the cached session `entry` with a new session, unless another caller has just replaced `entry`. */
  const replaceSession = (cluster: string, entry: Promise<Session>, open: () => Promise<Session>): Promise<Session> => {
    const latest = sessions.get(cluster);
    return latest === undefined || latest === entry ? cacheSession(cluster, open()) : latest;
  };

  const freshEntry = async (cluster: string): Promise<{ entry: Promise<Session> }> => {
    const entry = cachedOrNewSession(cluster);
    const cached = await entry;
    if (now() < cached.renewAt) return { entry };
    return {
      entry: replaceSession(cluster, entry, () => (now() < cached.expiresAt ? renew(cluster, cached) : login(cluster))),
    };
  };

  return async (cluster, call) => {
    const { entry } = await freshEntry(cluster);
    const { token } = await entry;
    try {
      return await call(token);
    } catch (error) {
      if (!isDenied(error)) throw error;
    }
    const newSession = await replaceSession(cluster, entry, () => login(cluster));
    try {
      return await call(newSession.token);
    } catch (error) {
      throw isDenied(error) && person?.role !== undefined ? new CkeError(roleDeniedComplaint(cluster, person)) : error;
    }
  };
}

function requestOf(cluster: string, credentials: AppRoleCredentials | 'certificate') {
  if (credentials !== 'certificate')
    return { path: 'auth/approle/login', body: { role_id: credentials.roleId, secret_id: credentials.secretId } };
  const body = cluster === anyCluster ? {} : { name: identityName(cluster) };
  return { path: `auth/${certificateLoginMount}/login`, body };
}

function isDenied(error: unknown): boolean {
  return error instanceof CkeError && error.complaint.code === 'VaultDenied';
}

/** Whether Vault rejected the credentials as unknown (HTTP 400). A locked AppRole causes HTTP 403 instead, which `isDenied` detects. */
function isInvalidCredentials(error: unknown): boolean {
  return error instanceof CkeError && error.complaint.code === 'VaultFailed' && error.complaint.remedy === 'never';
}

function roleDeniedComplaint(cluster: string, { name, role }: Person): Complaint {
  return {
    code: 'VaultDenied',
    message: `Vault does not let ${name} do this for ${cluster}`,
    got: `a login for the role ${role}`,
    ...(role === 'administrator'
      ? { want: 'the manager itself', fix: 'run the same command on the manager' }
      : {
          want: 'the role operator (for kubeconfigs and the content of Secrets) or administrator (for SSH keys and everything else)',
          fix: newLoginText({ name, role: role === 'operator' ? 'administrator' : 'operator' }),
        }),
    remedy: 'never',
  };
}

function personLoginRefused(cluster: string, person: Person): Complaint {
  return {
    code: 'VaultDenied',
    message: `Vault refused the login of ${person.name} for ${cluster}`,
    got: 'the login has expired or was revoked',
    fix: newLoginText(person),
    remedy: 'never',
  };
}

function loginsLocked(cluster: string) {
  return {
    code: 'VaultDenied',
    message: `Vault has temporarily locked the AppRole of cluster ${cluster}`,
    got: 'HTTP 403; five refused logins lock an AppRole for 15 minutes',
    want: 'a valid secret-id on every machine, not an old one',
    fix: `cke-client init ${cluster}, which unlocks it at once`,
    remedy: 'retry',
  } as const;
}

function certificateLoginDenied(cluster: string): Complaint {
  return {
    code: 'VaultDenied',
    message: `Vault denied the login by certificate${cluster === anyCluster ? '' : ` of cluster ${cluster}`}`,
    got: 'HTTP 403; init --bound-cidr does not name this machine, or logins by certificate are not enabled in Vault',
    fix: `cke-client init ${cluster === anyCluster ? 'CLUSTER' : cluster}; if you use --bound-cidr, name every machine of the manager`,
    remedy: 'retry',
  };
}

function loginRefused(cluster: string, path: string) {
  const byAppRole = path.includes('approle');
  return {
    code: 'VaultDenied',
    message: `Vault refused the ${byAppRole ? 'AppRole login' : 'login by certificate'} of cluster ${cluster}`,
    got: byAppRole
      ? 'the role-id or the secret-id is not valid, the AppRole is gone, or init --bound-cidr does not name this machine'
      : 'Vault does not know the cluster, or another CA signed the certificate',
    fix: `cke-client init ${cluster}`,
    remedy: 'never',
  } as const;
}
