import { toEnrolledNode } from '../../cluster/declaration/enrolled.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { DepartureActivities, NodeActivities } from '../../cluster/reconcile/step-activities.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Fence } from '../fence.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import { runRecordedDrainPass } from '../maintenance/recorded-drain.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import { readLabels } from '../components/container-labels.ts';
import { fileContainerName } from './docker/container-names.ts';
import type { Store } from '../store/store.ts';
import type { LimitedNodeAccess, NodeLookup } from './node-lookup.ts';
import { requireRebootCommand } from '../maintenance/reboots.ts';
import { stopAndRemove } from '../components/stop-and-remove.ts';

interface DepartureDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  store: Pick<Store, 'records' | 'reboots'>;
  kubernetes: Pick<Kubernetes, 'evictPods' | 'deleteNode' | 'schedulability'>;
  credentials: OwnCredentials;
}

/** Activities that clean up nodes that were removed from the declaration. `nodeLookup.departed` throws if the node is still declared. */
export function departureActivities(deps: DepartureDeps): DepartureActivities & Pick<NodeActivities, 'enrolNode'> {
  const { nodeLookup, fence, store, kubernetes } = deps;
  return {
    async enrolNode(mandate) {
      const { node } = await nodeLookup.declared(mandate);
      await fence.mayAct(mandate);
      await store.records.enrolNode(mandate.cluster, mandate.node, toEnrolledNode(node), mandate);
    },

    async evictPods(mandate) {
      const { node, epoch } = mandate;
      const nodeAccess = await (mandate.before === 'departure'
        ? nodeLookup.departed(mandate)
        : nodeLookup.declared(mandate));
      if (mandate.before === 'reboot') await requireRebootCommand(deps, mandate, nodeAccess);
      const servers = await serversOf(deps.credentials, nodeAccess.declaration);
      const mayAct = () => fence.mayAct(mandate);
      const { before } = mandate;
      const isMaintenance = before === 'reboot' || before === 'repair';
      const protection = isMaintenance && { protection: nodeAccess.declaration[before] ?? {} };
      const drain = { servers, node, purpose: before, epoch, records: store.records, kubernetes, mayAct };
      await runRecordedDrainPass({ ...drain, ...protection });
    },

    async removeContainer(mandate) {
      const { docker } = await nodeLookup.departed(mandate);
      const container = await docker.inspect(mandate.component);
      if (container === undefined || readLabels(container.labels).cluster !== mandate.cluster) return;
      await stopAndRemove({ docker, fence, mandate, containerId: container.id, seconds: 30 });
    },

    async deleteNodeObject(mandate) {
      const nodeAccess = await nodeLookup.departed(mandate);
      const servers = await serversOf(deps.credentials, nodeAccess.declaration);
      await fence.mayAct(mandate);
      await kubernetes.deleteNode({ ...servers, node: mandate.node });
    },

    async removeFiles(mandate) {
      const nodeAccess = await nodeLookup.departed(mandate);
      await requireNoEtcdMembership(deps, mandate);
      if ((await fileOwnershipOf(nodeAccess)) === 'none of ours') return;
      await fence.mayAct(mandate);
      await nodeAccess.files.removeFileSets(mandate);
    },

    async removeFileContainer(mandate) {
      const { docker } = await nodeLookup.departed(mandate);
      const container = await docker.inspect(fileContainerName);
      if (container === undefined || readLabels(container.labels).cluster !== mandate.cluster) return;
      await fence.mayAct(mandate);
      await docker.remove(container.id);
    },

    async forgetNode(mandate) {
      await nodeLookup.departed(mandate);
      await requireNoEtcdMembership(deps, mandate);
      await fence.mayAct(mandate);
      await store.records.removeNode(mandate.cluster, mandate.node, mandate);
    },
  };
}

/**
 * Whether the node may hold files of this cluster that must be removed. The node holds none if another cluster has taken over the machine.
 * The node also holds none if it was never prepared: it has neither the file container nor the rivers image, which that container runs.
 */
export async function fileOwnershipOf({ docker, declaration }: LimitedNodeAccess): Promise<'ours' | 'none of ours'> {
  const container = await docker.inspect(fileContainerName);
  if (container !== undefined)
    return readLabels(container.labels).cluster === declaration.name ? 'ours' : 'none of ours';
  return (await docker.hasImage(declaration.images.rivers)) ? 'ours' : 'none of ours';
}

/** W-08: refuses to clean a node whose etcd membership is still recorded, because the member or its data may still exist. */
async function requireNoEtcdMembership({ store }: DepartureDeps, { cluster, node }: NodeMandate): Promise<void> {
  const { record } = await store.records.getEtcdRecord(cluster);
  if (record.state === 'never' || record.memberships[node] === undefined) return;
  throw new CkeError({
    code: 'QuorumAtRisk',
    message: `${node} can't be cleaned up: its etcd membership is still recorded`,
    node,
    want: 'the etcd member and its record to be removed first (safety rule W-08 in docs/reference/rules.md#w-08)',
    remedy: 'never',
  });
}
