import { setTimeout as sleep } from 'node:timers/promises';
import { asActivities } from './activity.ts';
import { approvalActivities } from './approvals/approvals.ts';
import { restoreActivities } from './backups/begin-restore.ts';
import { certificateViewActivities } from './certificates/certificate-views.ts';
import type { Activities } from './contracts/activities.ts';
import { campaignActivities } from './reconcile/campaigns.ts';
import { ownCredentials } from './access/own-credentials.ts';
import { acceptedDeclarations } from './reconcile/declarations.ts';
import { recordEncryption } from './encryption/first-record.ts';
import { keyChangeActivities } from './encryption/key-change.ts';
import type { EtcdClusters } from './etcd/clusters.ts';
import { createFence } from './fence.ts';
import type { Kubernetes } from './kubernetes/kubernetes.ts';
import type { Nodes } from './nodes/nodes.ts';
import { followSigningRequests } from './certificates/follow-signing-requests.ts';
import { serversOf } from './kubernetes/servers-of.ts';
import { notifyActivities } from './notifications/notify.ts';
import { operationActivities, viewActivities } from './reconcile/operation.ts';
import { observeCluster } from './reconcile/observe/observe-cluster.ts';
import { createQuietNodeCache } from './reconcile/observe/quiet-nodes.ts';
import { peopleActivities } from './access/people.ts';
import { recoveryActivities } from './backups/recover.ts';
import { rotationActivities } from './certificates/rotations.ts';
import { inventoryActivities } from './inventory/inventory.ts';
import { awaitHealthyActivity } from './components/await-healthy.ts';
import { bootActivities } from './maintenance/boot-taints.ts';
import { certificateActivities } from './certificates/certificate-steps.ts';
import { containerActivities } from './components/containers.ts';
import { departureActivities } from './nodes/departure.ts';
import { destructionActivities } from './nodes/destruction.ts';
import { etcdActivities } from './etcd/steps/etcd.ts';
import { membershipActivities } from './etcd/membership/activities.ts';
import { kubernetesActivities } from './kubernetes/steps.ts';
import { imageActivities, nodeFileActivities } from './components/node-files.ts';
import { rebootActivities } from './maintenance/reboots.ts';
import { repairActivities } from './maintenance/repairs.ts';
import { resourceActivities } from './resources/resource-steps.ts';
import { signingActivities } from './certificates/signing-steps.ts';
import { createNodeLookup } from './nodes/node-lookup.ts';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { Observation } from '../cluster/observation.ts';
import type { Store } from './store/store.ts';
import { backupActivities } from './backups/backups.ts';
import { drillActivities } from './backups/drill.ts';
import { snapshotBeforeChange } from './backups/snapshots.ts';
import { etcdUserActivities } from './access/etcd-users.ts';
import { sshKeyActivities } from './access/ssh-keys.ts';
import { vaultUpkeepActivities } from './manager/vault-upkeep.ts';
import type { Vault } from './vault/vault.ts';
import { watchActivities, type WatchDeps } from './reconcile/watch.ts';

/** The external systems that activities use. Each system has one interface, called a port. */
export interface Deps {
  store: Store;
  vault: Vault;
  nodes: Nodes;
  etcd: EtcdClusters;
  kubernetes: Kubernetes;
  /** Directory on this machine for etcd snapshots, unless a declaration sets `etcd_backup.directory`. */
  snapshotDirectory: string;
  /** Called with each observation that an operation makes, to update the Temporal worker's metrics. */
  onObservation?: (observed: { declaration: Declaration; observation: Observation }) => void;
  /** Signals a cluster's entity workflow. */
  wake: WatchDeps['wake'];
  /** Makes this Temporal worker poll the cluster's own task queue, which holds the activities that observe the cluster. */
  pollClusterQueue: WatchDeps['pollClusterQueue'];
  /** Aborted when this Temporal worker shuts down. */
  stopping: WatchDeps['stopping'];
  /** Deletes the Temporal Schedules of a destroyed cluster; succeeds if there are none. */
  deleteSchedules: (cluster: string) => Promise<void>;
}

/** Creates all activities that a Temporal worker registers. */
export function createActivities(deps: Deps): Activities {
  const {
    store,
    vault,
    nodes,
    etcd,
    kubernetes,
    snapshotDirectory,
    onObservation,
    wake,
    pollClusterQueue,
    stopping,
    deleteSchedules,
  } = deps;
  const declarations = acceptedDeclarations(store.declarations);
  const credentials = ownCredentials(vault);
  const fence = createFence(store.epochs);
  const pause = (seconds: number) => sleep(seconds * 1000);
  const nodeLookup = createNodeLookup({ declarations, nodes, store, vault });
  const etcdDeps = { nodeLookup, fence, declarations, store, etcd, credentials, pause };
  const observe = { store, nodes, etcd, kubernetes, credentials, vault };
  const quietNodeCache = createQuietNodeCache();
  const observeWithUpgradeChecks = (declaration: Declaration) =>
    observeCluster(observe, declaration, { upgrades: 'judged' });
  const campaignDeps = {
    store,
    declarations,
    vault,
    kubernetes,
    credentials,
    look: (declaration: Declaration) => observeCluster(observe, declaration),
    now: () => new Date(),
  };
  const observingActivities = {
    ...operationActivities({
      store,
      declarations,
      observe,
      quiet: quietNodeCache,
      ...(onObservation && { seen: onObservation }),
    }),
    ...viewActivities({ store, declarations, observe }),
    ...certificateViewActivities({ declarations, observe }),
  };
  const watchSigningRequests: WatchDeps['watchSigningRequests'] = ({ cluster, ...rest }) =>
    followSigningRequests({
      ...rest,
      servers: async () => serversOf(credentials, (await declarations.get(cluster, 'latest')).declaration),
    });
  const longRetryActivities = {
    ...approvalActivities({ store }),
    ...peopleActivities({ store }),
    ...notifyActivities({ declarations, vault }),
    ...campaignActivities({ store, declarations, observe }),
    ...vaultUpkeepActivities({ vault, store }),
    ...etcdUserActivities({ declarations, store, etcd, credentials }),
    ...restoreActivities({ store, declarations, etcd, nodes, credentials, vault, snapshots: snapshotDirectory }),
    ...sshKeyActivities({ declarations, nodes, vault }),
    ...rotationActivities(campaignDeps),
    ...keyChangeActivities({ ...campaignDeps, etcd }),
  };
  const steps = {
    ...nodeFileActivities({ nodeLookup, fence, vault, store }),
    ...imageActivities({ nodeLookup }),
    ...containerActivities({ nodeLookup, fence }),
    ...awaitHealthyActivity({ nodeLookup, credentials, kubernetes }),
    ...certificateActivities({ nodeLookup, fence, store }),
    ...etcdActivities({
      ...etcdDeps,
      recordEncryption: (declaration) => recordEncryption({ store, vault }, declaration),
    }),
    ...membershipActivities({
      ...etcdDeps,
      snapshotBeforeChange: (declaration) =>
        snapshotBeforeChange({ store, etcd, credentials, snapshotDirectory }, declaration),
    }),
    ...departureActivities({ nodeLookup, fence, store, kubernetes, credentials }),
    ...destructionActivities({ nodeLookup, fence, declarations, store, deleteSchedules }),
    ...kubernetesActivities({ declarations, fence, store, kubernetes, credentials }),
    ...resourceActivities({ declarations, fence, store, kubernetes, credentials, vault }),
    ...bootActivities({ nodeLookup, fence, kubernetes, credentials }),
    ...rebootActivities({ nodeLookup, fence, store, kubernetes, credentials, pause }),
    ...repairActivities({ declarations, fence, store }),
    ...signingActivities({ declarations, fence, kubernetes, credentials, vault }),
  };
  return {
    ...asActivities(observingActivities, { attempts: 20, attemptsIfVaultUnavailable: 4 }),
    ...asActivities(longRetryActivities, { attempts: 20 }),
    ...asActivities(backupActivities({ declarations, store, etcd, vault, credentials, snapshotDirectory }), {
      attempts: 10,
    }),
    ...asActivities(
      recoveryActivities({ store, declarations, etcd, nodes, credentials, vault, snapshots: snapshotDirectory, pause }),
    ),
    ...asActivities(drillActivities({ declarations, store, vault, credentials })),
    ...asActivities(inventoryActivities({ store, look: observeWithUpgradeChecks }), { attempts: 3 }),
    ...asActivities(steps),
    ...asActivities(
      watchActivities({
        store,
        declarations,
        nodes,
        quiet: quietNodeCache,
        watchSigningRequests,
        pollClusterQueue,
        stopping,
        wake,
      }),
      {
        attempts: Infinity,
      },
    ),
  };
}
