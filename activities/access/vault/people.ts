import { z } from 'zod';
import { authorities } from '../../../cluster/certificates/certificate.ts';
import type { Complaint } from '../../../cluster/errors.ts';
import { workerTokenSettings } from './approle.ts';
import type { AppRoleCredentials } from '../../vault/credentials.ts';
import { ensureWritten } from '../../encryption/kms-access.ts';
import type { OperatorCall } from '../../vault/mounts.ts';
import { authorityMount, identityName, kmsLoginRolePath, payloadKeysPath, transitKeyPath } from '../../vault/paths.ts';
import {
  administratorRules,
  issuingRules,
  kubeconfigRoleRule,
  type Rule,
  ruleText,
  tokenRules,
  userSecretRules,
} from './policy.ts';
import { type PersonRole, personRoles } from './person-roles.ts';
import { revokeAppRoleLogins, type RevokedLogins } from './revoke-access.ts';
import { reservedEtcdUsers } from '../../certificates/vault/roles.ts';

/** Name of a person's AppRole. Cluster names have no dot, so this name can't collide with the Temporal worker's AppRole for any cluster. */
const appRoleOf = (cluster: string, person: string): string => `${identityName(cluster)}.${person}`;

/** The commands `status`, `plan`, `history` and `doctor` need to read public certificates and the keys for Temporal payloads. */
function viewerRules(cluster: string, namespace: string): Rule[] {
  return [
    ...authorities.flatMap((authority) => [
      { path: `${authorityMount(cluster, authority)}/issuers`, capabilities: ['list'] },
      { path: `${authorityMount(cluster, authority)}/issuer/+/json`, capabilities: ['read'] },
    ]),
    { path: kmsLoginRolePath(cluster), capabilities: ['read'] },
    { path: transitKeyPath(cluster), capabilities: ['read'] },
    { path: payloadKeysPath(namespace), capabilities: ['read'] },
    ...tokenRules,
  ];
}

/**
 * Beyond a viewer's rights, an operator may issue certificates for kubeconfigs and for applications' etcd users, and may access the data
 * of Secrets that are defined with `resource set`.
 */
function operatorRules(cluster: string): Rule[] {
  return [
    ...issuingRules(authorityMount(cluster, 'kubernetes'), 'admin-*'),
    kubeconfigRoleRule(cluster),
    ...issuingRules(authorityMount(cluster, 'etcd-client'), 'etcd-user-*', reservedEtcdUsers),
    ...userSecretRules(cluster),
  ];
}

function rulesOf(role: PersonRole, { cluster, namespace }: { cluster: string; namespace: string }): Rule[] {
  switch (role) {
    // Approvals go through Temporal, so an approver needs no additional rights in Vault.
    case 'viewer':
    case 'approver':
      return viewerRules(cluster, namespace);
    case 'operator':
      return [...viewerRules(cluster, namespace), ...operatorRules(cluster)];
    case 'administrator':
      return administratorRules(cluster, namespace);
  }
}

export interface PersonLogin {
  /** A DNS label. */
  person: string;
  role: PersonRole;
  /** Lifetime of the login in days. */
  days: number;
  /** Temporal's namespace. */
  namespace: string;
}

const policyNameOf = (cluster: string, role: PersonRole): string => `${identityName(cluster)}.${role}`;

/** Creates or updates the Vault policy of a role. Returns a description of each change. */
function ensurePolicy(call: OperatorCall, role: PersonRole, namespace: string): Promise<string[]> {
  const name = policyNameOf(call.cluster, role);
  const body = { policy: rulesOf(role, { cluster: call.cluster, namespace }).map(ruleText).join('') };
  return ensureWritten(call, { path: `sys/policies/acl/${name}`, body, what: `wrote the policy ${name}` });
}

/** Updates the policies that already exist for people's logins. Returns a description of each change. */
export async function updatePolicies(call: OperatorCall, { namespace }: { namespace: string }): Promise<string[]> {
  const { client, token, cluster } = call;
  const changes: string[] = [];
  for (const role of personRoles) {
    const path = `sys/policies/acl/${policyNameOf(cluster, role)}`;
    const exists = (await client.read({ path, token, shape: z.unknown() })) !== undefined;
    if (exists) changes.push(...(await ensurePolicy(call, role, namespace)));
  }
  return changes;
}

const secretIdAnswer = z.object({ data: z.object({ secret_id: z.string() }) });
const roleIdAnswer = z.object({ data: z.object({ role_id: z.string() }) });

/**
 * Creates a Vault login for one person, using the privileged Vault token in `call`. A person has only one role per cluster, so the role
 * given here also applies to the person's earlier logins.
 */
export async function makePersonLogin(call: OperatorCall, login: PersonLogin): Promise<AppRoleCredentials> {
  const { client, token, cluster } = call;
  const path = `auth/approle/role/${appRoleOf(cluster, login.person)}`;
  await ensurePolicy(call, login.role, login.namespace);
  const role = {
    ...workerTokenSettings,
    token_policies: [policyNameOf(cluster, login.role)],
    token_type: 'service',
    secret_id_ttl: login.days * 86_400,
  };
  await ensureWritten(call, { path, body: role, what: path });
  const id = await client.read({ path: `${path}/role-id`, token, shape: roleIdAnswer });
  const { data } = await client.write({ path: `${path}/secret-id`, token, body: {}, shape: secretIdAnswer });
  return { roleId: id?.data.role_id ?? '', secretId: data.secret_id };
}

const keyListAnswer = z.object({ data: z.object({ keys: z.array(z.string()) }) });

/** Lists the clusters for which a person has a Vault login. This includes clusters that are not declared yet or were destroyed. */
export async function clustersOfPerson(
  { client, token }: Pick<OperatorCall, 'client' | 'token'>,
  person: string,
): Promise<string[]> {
  const found = await client.list({
    path: 'auth/approle/role',
    token,
    shape: keyListAnswer,
    whenRefused: listDeniedComplaint,
  });
  const owners = (found?.data.keys ?? []).map((appRole) => /^cke-([^.]+)\.([^.]+)$/u.exec(appRole) ?? []);
  return owners.flatMap(([, cluster, owner]) => (cluster !== undefined && owner === person ? [cluster] : []));
}

const listDeniedComplaint: Complaint = {
  code: 'VaultDenied',
  message: 'this token may not list the AppRoles of Vault; nothing was changed',
  want: 'a token with the "list" capability on auth/approle/role',
  fix: 'repeat the command with such a token, or with --cluster NAME for each cluster',
  remedy: 'never',
};

/** Revokes all logins of one person, and deletes the person's AppRole. Returns undefined if there is no such AppRole for this cluster. */
export async function revokePersonLogin(call: OperatorCall, person: string): Promise<RevokedLogins | undefined> {
  const { client, token, cluster } = call;
  const appRole = appRoleOf(cluster, person);
  const path = `auth/approle/role/${appRole}`;
  if ((await client.read({ path, token, shape: z.unknown() })) === undefined) return undefined;
  const revoked = await revokeAppRoleLogins(call, appRole);
  await client.remove({ path, token });
  return revoked;
}
