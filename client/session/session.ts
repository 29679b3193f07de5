import type { Client } from '@temporalio/client';
import type { Person } from '../../activities/access/new-login-text.ts';
import { etcdCredentials } from '../../activities/manager/pem-files.ts';
import type { Settings } from '../../activities/manager/settings.ts';
import { version, versionOfWorker } from '../../activities/manager/version.ts';
import { createStore, type Store } from '../../activities/store/store.ts';
import { vaultClientOptionsOf } from '../../activities/vault/client.ts';
import { readAppRoleCredentials, writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import { createVault, type Vault, type VaultOptions } from '../../activities/vault/vault.ts';
import type { ConnectionOptions } from '../cli/options.ts';
import { stderr } from '../terminal/terminal.ts';
import { clientSettings, loggedInPerson } from './contexts.ts';
import { operatorName } from './operator.ts';
import { storeWithRequester } from './store-with-requester.ts';
import { connectTemporal, workersOf } from './temporal.ts';
import { openTunnel } from './tunnel.ts';

/** One command's connections to the manager's Temporal, etcd and Vault. Each connection is opened on first use. */
export interface Session {
  settings: Settings;
  /** The person who logged in with `cke-client login`. Undefined when the client runs on the manager with the worker's credentials. */
  person?: Person | undefined;
  temporal(): Promise<Client>;
  store(): Store;
  /** Vault, logged in as the person or as the worker. Used for all requests that do not need an operator's privileged Vault token. */
  vault(): Vault;
}

/** Runs one command in a new session, then closes the session's connections and its SSH tunnel. */
export async function inSession<T>(options: ConnectionOptions, command: (session: Session) => Promise<T>): Promise<T> {
  const settings = clientSettings(options);
  const person = loggedInPerson(options, settings);
  const tunnel = await openTunnel(settings);
  const { session, close } = openSession(tunnel.settings, person);
  try {
    return await command(session);
  } finally {
    await close();
    tunnel.close();
  }
}

function openSession(settings: Settings, person: Person | undefined): { session: Session; close: () => Promise<void> } {
  let client: Client | undefined;
  let versionCheck: Promise<void> | undefined;
  let store: Store | undefined;
  const connect = async () => {
    const connected = await connectTemporal(settings, session.vault(), operatorName({ person }));
    versionCheck ??= warnOfWorkerVersion(connected);
    return connected;
  };
  const session: Session = {
    settings,
    person,
    temporal: async () => (client ??= await connect()),
    store: () =>
      (store ??= storeWithRequester(openStore(settings, person), { person, temporal: () => session.temporal() })),
    vault: () => openVault(settings, { person }),
  };
  const close = async () => {
    store?.close();
    await versionCheck;
    await client?.connection.close();
  };
  return { session, close };
}

/**
 * Timeout for connecting to etcd. It is long because connecting takes seconds on a busy machine.
 * If etcd is down, the connection fails at once.
 */
const storeTimeoutMilliseconds = 15_000;

export function openStore({ etcd, ssh }: Settings, person?: Person): Store {
  const credentials = etcdCredentials(etcd);
  // The store uses the paths of the TLS files only to suggest an etcdctl command in its errors. That command would not work
  // through an SSH tunnel, so the paths are omitted when a tunnel is used.
  const files = ssh === undefined ? etcd : undefined;
  return createStore({ endpoints: etcd.endpoints, credentials, files, person, timeoutMs: storeTimeoutMilliseconds });
}

export function openVault(
  { vault, credentials_directory: directory }: Settings,
  options: Pick<VaultOptions, 'person'> = {},
): Vault {
  return createVault({
    ...vaultClientOptionsOf(vault),
    credentials: (cluster) => readAppRoleCredentials({ directory, cluster }),
    saveCredentials: (cluster, fresh) => writeAppRoleCredentials({ directory, cluster }, fresh),
    ...options,
  });
}

/** Longest wait for the workers' versions, in milliseconds. */
const timeoutMilliseconds = 1_000;

/** Prints a warning to standard error when all known workers have a different version than this client. Never fails. */
async function warnOfWorkerVersion(client: Client): Promise<void> {
  const workers = await client.connection
    .withDeadline(Date.now() + timeoutMilliseconds, () => workersOf(client))
    .catch(() => []);
  const warning = versionWarning(version, workers);
  if (warning !== undefined) stderr.write(`${warning}\n`);
}

/**
 * Returns a warning if no worker has the client's version. One matching worker is enough, because after an upgrade Temporal keeps listing
 * the old workers for some minutes.
 */
export function versionWarning(clientVersion: string, workers: string[]): string | undefined {
  const versions = [...new Set(workers.flatMap((identity) => versionOfWorker(identity) ?? []))];
  if (versions.length === 0 || versions.includes(clientVersion)) return undefined;
  return `warning: this cke-client is version ${clientVersion}, but the manager's worker is version ${versions.join(' and ')}: install the same version of both`;
}
