import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import type { Observation } from '../../../cluster/observation.ts';
import type { EtcdClusters } from '../../etcd/clusters.ts';
import type { Kubernetes } from '../../kubernetes/kubernetes.ts';
import type { Nodes } from '../../nodes/nodes.ts';
import type { OwnCredentials } from '../../access/own-credentials.ts';
import type { Store } from '../../store/store.ts';
import type { Vault } from '../../vault/vault.ts';

/** Everything that an observation needs. */
export interface ObserveDeps {
  store: Pick<Store, 'records' | 'resources'>;
  nodes: Nodes;
  etcd: Pick<EtcdClusters, 'observe' | 'withDataVersions'>;
  kubernetes: Pick<Kubernetes, 'observe' | 'probe' | 'listResources'>;
  credentials: OwnCredentials;
  vault: Pick<Vault, 'authorityBundle'>;
}

/** Observes a cluster once. */
export type ClusterObserver = (declaration: Declaration) => Promise<Observation>;
