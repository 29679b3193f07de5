import { loadSettings, type Settings } from '../../activities/manager/settings.ts';
import { clustersWithCredentials } from '../../activities/manager/payloads/key-file.ts';
import { createVaultClient, vaultClientOptionsOf } from '../../activities/vault/client.ts';
import type { Store } from '../../activities/store/store.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { makePersonLogin, type PersonLogin } from '../../activities/access/vault/people.ts';
import type { PersonRole } from '../../activities/access/vault/person-roles.ts';
import { isDnsLabel } from '../../cluster/declaration/kubernetes-names.ts';
import { CkeError } from '../../cluster/errors.ts';
import { makeClientCertificate } from './client-certificate.ts';
import { clientSettings } from '../session/contexts.ts';
import { loginFileText } from './login-file.ts';
import { newLogin } from './new-login.ts';
import { type ConnectionOptions } from '../cli/options.ts';
import { openStore } from '../session/session.ts';
import { stderr, stdout } from '../terminal/terminal.ts';
import { vaultToken, type VaultTokenOptions } from '../session/vault-token.ts';

type LoginFileOptions = ConnectionOptions &
  VaultTokenOptions & {
    ca: string;
    ssh?: string;
    address?: string;
    name?: string;
    ttl: number;
    role?: PersonRole;
    /** Path of a settings file with the ports through which people reach the manager. The login file gets these ports. */
    people?: string;
  };

/** `cke-client login-file PERSON`: runs on the manager, and prints a file that lets the person use the manager from another machine. */
export async function printLoginFile(person: string, options: LoginFileOptions): Promise<void> {
  const file = await makeLoginFile(person, options);
  const warning = await unenforcedRoleWarning(person, options);
  stdout.write(file);
  stderr.write(
    `the file is valid for ${options.ttl} days and gives access to the manager: send it as securely as a private key.\n`,
  );
  stderr.write('Next, on the other machine: cke-client login FILE\n');
  stderr.write(warning);
}

/** Returns a warning if the management etcd does not enforce the person's role, with a fix if there is one. Otherwise returns ''. */
async function unenforcedRoleWarning(person: string, options: LoginFileOptions): Promise<string> {
  const settings = clientSettings(options);
  // `vault.cert_file` is set when the manager runs on three machines. People reach such a manager through gateways, which enforce roles
  // even if etcd does not.
  if (settings.vault.cert_file !== undefined) return '';
  const state = await withStore(settings, (store) => store.access.state());
  if (state === 'off')
    return `the role of ${person} is not enforced yet.
The management etcd gives every login all rights, because login files from release 0.1.0 may still be in use.
When everybody has a new login file, run: docker compose exec etcd etcdctl auth enable\n`;
  return state === 'no roles' && options.role !== undefined
    ? `the management etcd has no roles, so --role limits only what ${person} gets from Vault\n`
    : '';
}

async function makeLoginFile(person: string, options: LoginFileOptions): Promise<string> {
  const { ca: caDirectory, ssh, address, name, ttl: days, people } = options;
  const settings = clientSettings(options);
  const personSettings = people === undefined ? settings : loadSettings(people);
  const role = roleFor(personSettings, options);
  const { namespace } = settings.temporal;
  const credentials = role && (await createPersonLogins(settings, options, { person, role, days, namespace }));
  const commonName = await createPersonEtcdUser(settings, person, role);
  const certificate = await makeClientCertificate({ caDirectory, commonName, days, ...(role && { role }) });
  const login = newLogin({
    context: name ?? contextName(ssh ?? address ?? personSettings.temporal.address),
    settings: personSettings,
    certificate,
    credentials: credentials ?? new Map(),
    ...(ssh !== undefined && { ssh }),
    ...(address !== undefined && { address }),
  });
  return loginFileText(
    login,
    `For ${person}: cke-client login FILE. It gives access to the manager: keep it as safe as a private key.`,
  );
}

/**
 * Returns the person's role. Returns undefined if people log in to Vault by client certificate, because Vault gives every certificate
 * login all rights.
 */
function roleFor({ vault }: Settings, { role }: LoginFileOptions): PersonRole | undefined {
  if (vault.cert_file === undefined) return role ?? 'administrator';
  if (role !== undefined) throw rolesUnsupported();
  return undefined;
}

/** Creates the person's user in the management etcd. Returns the user name, which becomes the certificate's common name. */
async function createPersonEtcdUser(
  settings: Settings,
  person: string,
  role: PersonRole = 'administrator',
): Promise<string> {
  const clusters = await clustersOf(settings);
  return withStore(settings, (store) => store.access.grantRole(person, role, clusters));
}

/**
 * Returns the clusters for which the worker has AppRole credentials. If the worker logs in to Vault by certificate, returns all declared
 * clusters.
 */
async function clustersOf(settings: Settings): Promise<string[]> {
  if (settings.vault.cert_file === undefined) return clustersWithCredentials(settings.credentials_directory);
  return withStore(settings, (store) => store.declarations.clusters());
}

async function withStore<T>(settings: Settings, use: (store: Store) => Promise<T>): Promise<T> {
  const store = openStore(settings);
  try {
    return await use(store);
  } finally {
    store.close();
  }
}

/** Creates the person's own AppRole login for each cluster. Needs the token of a Vault operator. */
async function createPersonLogins(
  settings: Settings,
  options: VaultTokenOptions,
  login: PersonLogin,
): Promise<Map<string, AppRoleCredentials>> {
  if (!isDnsLabel(login.person) || login.person.length > maxNameLength) throw invalidPersonName(login.person);
  const token = await vaultToken(options);
  const client = createVaultClient(vaultClientOptionsOf(settings.vault));
  const logins = new Map<string, AppRoleCredentials>();
  for (const cluster of await clustersOf(settings))
    logins.set(cluster, await makePersonLogin({ client, token, cluster }, login));
  return logins;
}

function rolesUnsupported(): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: 'this manager can’t limit what one person reads in Vault',
    got: 'vault.cert_file is set, so Vault gives the same rights to everyone with a certificate from the manager’s CA',
    fix: 'leave out --role',
    remedy: 'never',
  });
}

/** A certificate's common name has at most 64 characters, and consists of the person's name plus a random suffix of 9 characters. */
const maxNameLength = 55;

function invalidPersonName(person: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: 'the person’s name is not valid in Vault or in a certificate',
    got: JSON.stringify(person.slice(0, 80)),
    want: `up to ${maxNameLength} lower-case letters, digits and hyphens`,
    remedy: 'never',
  });
}

/** Turns `alice@manager.example.com:22` into `manager-example-com`. */
export function contextName(address: string): string {
  const host = address.replace(/^.*@/u, '').replace(/:\d+$/u, '');
  return host
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/gu, '-')
    .replaceAll(/^-|-$/gu, '')
    .slice(0, 63);
}
