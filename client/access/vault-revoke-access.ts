import { ensureCredentials } from '../../activities/access/vault/approle.ts';
import { createVaultClient, vaultClientOptionsOf } from '../../activities/vault/client.ts';
import { writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import { identityName } from '../../activities/vault/paths.ts';
import { clustersOfPerson, revokePersonLogin } from '../../activities/access/vault/people.ts';
import { type RevokedLogins, revokeAppRoleLogins } from '../../activities/access/vault/revoke-access.ts';
import { skipSecretIdRenewal } from '../../activities/access/vault/secret-id.ts';
import { CkeError } from '../../cluster/errors.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { usesLogin } from '../session/contexts.ts';
import { type ClusterOptions, namedCluster, type YesOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { isYes } from '../cli/is-yes.ts';
import { askPerson, stdout } from '../terminal/terminal.ts';
import { vaultToken, type VaultTokenOptions } from '../session/vault-token.ts';

type RevokeOptions = ClusterOptions & VaultTokenOptions & YesOptions & { login?: string };

/**
 * `cke-client vault revoke-access`: revokes all secret-ids and tokens of the Temporal worker's AppRole. Use it after somebody has
 * copied that AppRole's credentials.
 */
export async function revokeAccess(session: Session, options: RevokeOptions): Promise<void> {
  const { vault, credentials_directory: directory } = session.settings;
  if (options.login !== undefined) return revokePersonLogins(session, options.login, options);
  // A manager that logs in by certificate has no secret-id to revoke. `skipSecretIdRenewal('now')` throws an error that says so.
  if (vault.cert_file !== undefined) skipSecretIdRenewal('now');
  if (usesLogin(options)) throw notOnTheManager();
  const token = await vaultToken(options);
  const cluster = await chosenCluster(session, options);
  if (!options.yes) await requireYes(cluster);
  const vaultAccess = { client: createVaultClient(vaultClientOptionsOf(vault)), token, cluster };
  const revoked = await revokeAppRoleLogins(vaultAccess, identityName(cluster));
  const { credentials } = await ensureCredentials(vaultAccess, undefined);
  await writeAppRoleCredentials({ directory, cluster }, credentials);
  stdout.write(revokedText(cluster, revoked));
}

/**
 * Revokes one person's logins. Does not ask for confirmation, because only one person is affected, and one command creates a new login.
 * The person's users in the management etcd apply to all clusters, so they are deleted only if the command names no cluster.
 */
async function revokePersonLogins(session: Session, person: string, options: RevokeOptions): Promise<void> {
  const token = await vaultToken(options);
  const vaultAccess = { client: createVaultClient(vaultClientOptionsOf(session.settings.vault)), token };
  const named = namedCluster(options);
  const clusters = named === undefined ? await clustersOfPerson(vaultAccess, person) : [named];
  let clustersWithLogin = 0;
  for (const cluster of clusters) {
    const revoked = await revokePersonLogin({ ...vaultAccess, cluster }, person);
    if (revoked === undefined) continue;
    clustersWithLogin += 1;
    stdout.write(`${cluster}: revoked ${revoked.secretIds} secret-ids and ${revoked.tokens} tokens of ${person}\n`);
  }
  const userOutcome = named === undefined ? await session.store().access.revoke(person) : 'unknown';
  // `open` means that etcd's authentication is off, so deleting the user does not normally lock the person out. The exception is a manager
  // on three machines (`vault.cert_file` is set): there, people connect only through gateways, which always check the user.
  const isLockedOut =
    userOutcome === 'ended' || (userOutcome === 'open' && session.settings.vault.cert_file !== undefined);
  if (isLockedOut) stdout.write(`management etcd and Temporal: deleted the user ${person}\n`);
  if (clustersWithLogin === 0)
    throw noPersonalLoginError(person, userOutcome === 'unknown' ? 'nothing was changed: ' : '');
  if (!isLockedOut) stdout.write(`${person}'s login file still gives access to Temporal and the management etcd.\n`);
}

function noPersonalLoginError(person: string, prefix: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${prefix}${person} has no login to Vault of their own`,
    got: `if an earlier release created ${person}'s login file without --role, that file uses the worker’s AppRole`,
    fix: 'to revoke all logins with the worker’s AppRole: cke-client vault revoke-access',
    remedy: 'never',
  });
}

async function requireYes(cluster: string): Promise<void> {
  const question = `${cluster}: every login with the Temporal worker's AppRole will be revoked.
  this machine      gets a new secret-id at once, so its worker keeps running
  Temporal workers  on other machines can't reach the cluster's keys until you run this on each machine: cke-client init ${cluster}
  login files       are also revoked if an earlier release created them without --role
Type yes to go on: `;
  const answer = await askPerson(question);
  if (isYes(answer)) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: revoking logins needs confirmation, and ${answer === undefined ? 'there is no terminal to ask on' : 'the answer was not yes'}`,
    fix: 'answer yes, or add --yes',
    remedy: 'never',
  });
}

function revokedText(cluster: string, { secretIds, tokens }: RevokedLogins): string {
  return `${cluster}: revoked ${secretIds} secret-ids and ${tokens} tokens; this machine has a new secret-id.
Certificates issued with a revoked login stay valid. If an attacker may have one, run: cke-client certificates rotate-ca kubernetes
`;
}

/** The command writes the new secret-id to a local file for the Temporal worker to read, so it must run on the manager. */
function notOnTheManager(): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: 'nothing was changed: the Temporal worker would not find its new secret-id on this machine',
    fix: 'run the command on the manager',
    remedy: 'never',
  });
}
