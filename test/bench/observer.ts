import { ownCredentials } from '../../activities/access/own-credentials.ts';
import { acceptedDeclarations } from '../../activities/reconcile/declarations.ts';
import { observeCluster } from '../../activities/reconcile/observe/observe-cluster.ts';
import { closeDeps, openDeps } from '../../worker/deps.ts';
import type { BenchLab } from './bench-lab.ts';

export interface BenchObserver {
  /** Observes the cluster as a worker does at the start of each round. */
  observe(): Promise<void>;
  close(): void;
}

/** The same kind of client certificates that the worker uses for the cluster's etcd and API servers. */
export async function clientCredentialsOf({ settings, cluster }: Pick<BenchLab, 'settings' | 'cluster'>) {
  const deps = openDeps(settings);
  try {
    const credentials = ownCredentials(deps.vault);
    const { declaration } = await acceptedDeclarations(deps.store.declarations).get(cluster, 'latest');
    return { etcd: await credentials.etcd(declaration), kubernetes: await credentials.kubernetes(declaration) };
  } finally {
    closeDeps(deps);
  }
}

/** Sets up the worker's observation code to run in this process. */
export async function createBenchObserver({
  settings,
  cluster,
}: Pick<BenchLab, 'settings' | 'cluster'>): Promise<BenchObserver> {
  const deps = openDeps(settings);
  const credentials = ownCredentials(deps.vault);
  const { declaration } = await acceptedDeclarations(deps.store.declarations).get(cluster, 'latest');
  return {
    async observe() {
      const seen = await observeCluster({ ...deps, credentials }, declaration);
      const missing = Object.entries(seen.nodes).filter(([, node]) => node.state !== 'observed');
      if (missing.length > 0)
        throw new Error(`could not observe these nodes: ${missing.map(([name]) => name).join(', ')}`);
    },
    close: () => closeDeps(deps),
  };
}
