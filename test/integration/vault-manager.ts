import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { readAppRoleCredentials, writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster, type InitialiseOptions } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { tryRun, type RunResult } from '../../lab/command.ts';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { startTestStore } from '../fixtures/test-store.ts';
import { findOpenBao } from './openbao.ts';
import { startVault, type TestVault } from './vault-server.ts';

/** Servers that implement Vault's API. Each function returns the program's path, or undefined if the program is unavailable. */
export const vaultPrograms: Record<'Vault' | 'OpenBao', () => Promise<string | undefined>> = {
  Vault: async () => (await resolveTools(['vault'], silentProgress()))('vault'),
  OpenBao: findOpenBao,
};

/**
 * A manager for one declared and initialised cluster. It has Vault, a management etcd, and the Temporal worker's credential files and
 * settings, but no Temporal server.
 */
export interface TestManager {
  server: TestVault;
  cluster: string;
  /** The credentials currently in the worker's files. */
  credentials: () => Promise<AppRoleCredentials>;
  /** Creates the Vault client of a Temporal worker. It uses this manager's credential files, or `copy` (older credentials) if given. */
  workerVault: (copy?: AppRoleCredentials) => Vault;
  /** Initialises the cluster in Vault, saves the worker's credentials, and returns the changes that were made. */
  init: (options?: Partial<InitialiseOptions>) => Promise<string[]>;
  /** Runs `cke-client` with the settings and an operator's token. `variables` are added to the environment. */
  cke: (args: string[], variables?: Record<string, string>) => Promise<RunResult>;
  stop: () => Promise<void>;
}

export async function startManager(program: string): Promise<TestManager> {
  const cluster = 'production';
  const [server, { store, etcd, down }] = await Promise.all([startVault(program), startTestStore()]);
  const { caFile, address, directory: home, rootToken: token } = server;
  const text = readFileSync(new URL('../../examples/production.yaml', import.meta.url), 'utf8');
  await store.access.setUp('root');
  await store.access.enableAuth();
  await store.declarations.put(cluster, text, { kubernetesVersion, defaults: 1, by: 'alice' });
  const directory = join(home, 'credentials');
  const [ca_file, cert_file, key_file] = ['ca.crt', 'root.crt', 'root.key'].map((name) => etcd.authority.file(name));
  const settings = {
    temporal: { address: '127.0.0.1:1' },
    etcd: { endpoints: [etcd.member('m1').clientUrl], ca_file, cert_file, key_file },
    vault: { address, ca_file: caFile },
    credentials_directory: directory,
  };
  writeFileSync(join(home, 'cke.yaml'), JSON.stringify(settings));
  mkdirSync(join(home, 'ca'));
  for (const name of ['ca.crt', 'ca.key']) copyFileSync(etcd.authority.file(name), join(home, 'ca', name));
  const connection = { addresses: [address], caFile };
  const credentials = () => readAppRoleCredentials({ directory, cluster });
  const init = async (options: Partial<InitialiseOptions> = {}) => {
    const existing = await credentials().catch(() => undefined);
    const result = await initialiseCluster({ ...connection, token, cluster, credentials: existing, ...options });
    await writeAppRoleCredentials({ directory, cluster }, result.credentials);
    return result.changes;
  };
  await init();
  return {
    server,
    cluster,
    credentials,
    init,
    workerVault: (copy) => {
      let copiedCredentials = copy;
      return createVault({
        ...connection,
        credentials: async () => copiedCredentials ?? credentials(),
        saveCredentials: async (_cluster, fresh) => {
          if (copiedCredentials === undefined) await writeAppRoleCredentials({ directory, cluster }, fresh);
          else copiedCredentials = fresh;
        },
      });
    },
    cke: (args, variables) =>
      tryRun(execPath, [new URL('../../client/main.ts', import.meta.url).pathname, ...args], {
        cwd: home,
        env: { ...env, CKE_CONFIG: join(home, 'cke.yaml'), VAULT_TOKEN: token, XDG_CONFIG_HOME: home, ...variables },
      }),
    stop: async () => {
      await Promise.all([server.stop(), down()]);
    },
  };
}
