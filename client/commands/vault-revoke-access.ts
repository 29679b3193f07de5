import { ensureCredentials } from '../../activities/vault/approle.ts';
import { createVaultClient, vaultServers } from '../../activities/vault/client.ts';
import { writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import { identityName } from '../../activities/vault/paths.ts';
import { clustersOfPerson, endPersonLogin } from '../../activities/vault/people.ts';
import { type EndedLogins, endLogins } from '../../activities/vault/revoke-access.ts';
import { withoutSecretId } from '../../activities/vault/secret-id.ts';
import { CkeError } from '../../cluster/errors.ts';
import { chosenCluster } from '../cluster-name.ts';
import { usesLogin } from '../contexts.ts';
import { type ClusterOptions, namedCluster, type YesOptions } from '../options.ts';
import type { Session } from '../session.ts';
import { askPerson, stdout } from '../terminal.ts';
import { vaultToken, type VaultTokenOptions } from '../vault-token.ts';

type RevokeOptions = ClusterOptions & VaultTokenOptions & YesOptions & { login?: string };

/**
 * `cke-client vault revoke-access`: revokes all secret-ids and tokens of the worker's AppRole. Use it after somebody has copied the
 * worker's login.
 */
export async function revokeAccess(session: Session, options: RevokeOptions): Promise<void> {
  const { vault, credentials_directory: directory } = session.settings;
  if (options.login !== undefined) return endPerson(session, options.login, options);
  if (vault.cert_file !== undefined) withoutSecretId('now');
  if (usesLogin(options)) throw notOnTheManager();
  const token = await vaultToken(options);
  const cluster = await chosenCluster(session, options);
  if (!options.yes) await demandYes(cluster);
  const call = { client: createVaultClient(vaultServers(vault)), token, cluster };
  const ended = await endLogins(call, identityName(cluster));
  const { credentials } = await ensureCredentials(call, undefined);
  await writeAppRoleCredentials({ directory, cluster }, credentials);
  stdout.write(endedText(cluster, ended));
}

/**
 * Ends one person's logins. Does not ask for confirmation, because only one person is affected, and a new login takes one command. The
 * person's user in the management etcd is shared by all clusters, so it is deleted only if no cluster is named.
 */
async function endPerson(session: Session, person: string, options: RevokeOptions): Promise<void> {
  const token = await vaultToken(options);
  const call = { client: createVaultClient(vaultServers(session.settings.vault)), token };
  const named = namedCluster(options);
  const clusters = named === undefined ? await clustersOfPerson(call, person) : [named];
  let found = 0;
  for (const cluster of clusters) {
    const ended = await endPersonLogin({ ...call, cluster }, person);
    if (ended === undefined) continue;
    found += 1;
    stdout.write(`${cluster}: ended ${ended.secretIds} secret-ids and ${ended.tokens} tokens of ${person}\n`);
  }
  const user = named === undefined ? await session.store().access.end(person) : 'unknown';
  // With a manager on three machines, people reach only the gateways, which check the user even while etcd's authentication is off.
  const isOut = user === 'ended' || (user === 'open' && session.settings.vault.cert_file !== undefined);
  if (isOut) stdout.write(`management etcd and Temporal: deleted the user ${person}\n`);
  if (found === 0) throw noOwnLogin(person, isOut ? '' : 'nothing was changed: ');
  if (!isOut) stdout.write(`${person}'s login file still opens Temporal and the management etcd.\n`);
}

function noOwnLogin(person: string, so: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${so}${person} has no login to Vault of their own`,
    got: 'a login file that an earlier release made without --role uses the worker’s AppRole',
    fix: 'end all of those: cke-client vault revoke-access',
    remedy: 'never',
  });
}

async function demandYes(cluster: string): Promise<void> {
  const question = `${cluster}: every login with the worker's AppRole ends.
  this machine      gets a new secret-id at once: its worker goes on
  other workers     can't reach the cluster's keys until you run there: cke-client init ${cluster}
  login files       that an earlier release made without --role end, too
Type yes to go on: `;
  const answer = await askPerson(question);
  if (answer?.toLowerCase() === 'yes') return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: logins are only ended after a yes, and ${answer === undefined ? 'nobody can be asked' : 'the answer was not yes'}`,
    fix: 'answer yes, or add --yes',
    remedy: 'never',
  });
}

function endedText(cluster: string, { secretIds, tokens }: EndedLogins): string {
  return `${cluster}: ended ${secretIds} secret-ids and ${tokens} tokens; this machine has a new secret-id.
Certificates issued with a revoked login stay valid. If an attacker may hold any, run: cke-client certificates rotate-ca kubernetes
`;
}

/** The new secret-id has to be stored where the worker reads it. */
function notOnTheManager(): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: 'nothing was changed: the worker would not find its new secret-id on this machine',
    fix: 'run the command on the manager',
    remedy: 'never',
  });
}
