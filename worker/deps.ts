import { dirname, join } from 'node:path';
import type { Deps } from '../activities/create-activities.ts';
import { createEtcdClusters } from '../activities/etcd/clusters.ts';
import { createKubernetes } from '../activities/kubernetes/kubernetes.ts';
import { createNodes } from '../activities/nodes/nodes.ts';
import { etcdCredentials } from '../activities/manager/pem-files.ts';
import type { Settings } from '../activities/manager/settings.ts';
import { createStore } from '../activities/store/store.ts';
import { vaultClientOptionsOf } from '../activities/vault/client.ts';
import { readAppRoleCredentials, writeAppRoleCredentials } from '../activities/vault/credentials.ts';
import { createVault } from '../activities/vault/vault.ts';

/**
 * Creates the worker's clients for external systems: the management etcd, Vault, the nodes, and each cluster's etcd and Kubernetes API.
 */
export function openDeps({
  etcd,
  vault,
  credentials_directory,
}: Settings): Omit<Deps, 'wake' | 'pollClusterQueue' | 'stopping' | 'deleteSchedules'> {
  const store = createStore({
    endpoints: etcd.endpoints,
    files: etcd,
    credentials: etcdCredentials(etcd),
  });
  const secrets = createVault({
    ...vaultClientOptionsOf(vault),
    credentials: (cluster) => readAppRoleCredentials({ directory: credentials_directory, cluster }),
    saveCredentials: (cluster, fresh) => writeAppRoleCredentials({ directory: credentials_directory, cluster }, fresh),
  });
  const nodes = createNodes({
    privateKey: (cluster, address) => secrets.sshPrivateKey({ cluster, address }),
    hostKeys: store.hostKeys,
  });
  return {
    store,
    vault: secrets,
    nodes,
    etcd: createEtcdClusters(),
    kubernetes: createKubernetes(),
    snapshotDirectory: join(dirname(credentials_directory), 'snapshots'),
  };
}

/** Closes all connections: to nodes, clusters and the management etcd. */
export function closeDeps({ nodes, etcd, store }: Pick<Deps, 'nodes' | 'etcd' | 'store'>): void {
  nodes.close();
  etcd.close();
  store.close();
}
