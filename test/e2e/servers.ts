import { ownCredentials, type ClientCredentials } from '../../activities/credentials.ts';
import type { Ports } from '../../activities/create-activities.ts';
import { acceptedDeclarations } from '../../activities/declarations.ts';
import { loadSettings } from '../../activities/settings.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { closePorts, openPorts } from '../../worker/ports.ts';
import { cluster, lab } from './harness.ts';

/** The latest accepted declaration, read from the management etcd. */
export function acceptedDeclaration(): Promise<Declaration> {
  return withPorts(({ store }) => latest(store));
}

/** The same kind of client certificates that the Temporal worker uses for the cluster's etcd and API servers. */
export function clientCredentials(): Promise<{ etcd: ClientCredentials; kubernetes: ClientCredentials }> {
  return withPorts(async ({ store, vault }) => {
    const declaration = await latest(store);
    const workerCredentials = ownCredentials(vault);
    return {
      etcd: await workerCredentials.etcd(declaration),
      kubernetes: await workerCredentials.kubernetes(declaration),
    };
  });
}

async function latest(store: Ports['store']): Promise<Declaration> {
  return (await acceptedDeclarations(store.declarations).get(cluster, 'latest')).declaration;
}

async function withPorts<T>(use: (ports: ReturnType<typeof openPorts>) => Promise<T>): Promise<T> {
  const ports = openPorts(loadSettings(lab.paths.settings));
  try {
    return await use(ports);
  } finally {
    closePorts(ports);
  }
}
