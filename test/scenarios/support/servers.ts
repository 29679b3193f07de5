import { ownCredentials, type ClientCredentials } from '../../../activities/access/own-credentials.ts';
import type { Deps } from '../../../activities/create-activities.ts';
import { acceptedDeclarations } from '../../../activities/reconcile/declarations.ts';
import { loadSettings } from '../../../activities/manager/settings.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { closeDeps, openDeps } from '../../../worker/deps.ts';
import { cluster, lab } from './harness.ts';

/** The latest accepted declaration, read from the management etcd. */
export function acceptedDeclaration(): Promise<Declaration> {
  return withDeps(({ store }) => latest(store));
}

/** The same kind of client certificates that the Temporal worker uses for the cluster's etcd and API servers. */
export function clientCredentials(): Promise<{ etcd: ClientCredentials; kubernetes: ClientCredentials }> {
  return withDeps(async ({ store, vault }) => {
    const declaration = await latest(store);
    const workerCredentials = ownCredentials(vault);
    return {
      etcd: await workerCredentials.etcd(declaration),
      kubernetes: await workerCredentials.kubernetes(declaration),
    };
  });
}

async function latest(store: Deps['store']): Promise<Declaration> {
  return (await acceptedDeclarations(store.declarations).get(cluster, 'latest')).declaration;
}

async function withDeps<T>(use: (deps: ReturnType<typeof openDeps>) => Promise<T>): Promise<T> {
  const deps = openDeps(loadSettings(lab.paths.settings));
  try {
    return await use(deps);
  } finally {
    closeDeps(deps);
  }
}
