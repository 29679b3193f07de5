import { etcdDataDirectory, etcdDataRoot } from '../../cluster/components/specs/etcd.ts';
import { nodesToClean, destructionStateOf } from '../../cluster/nodes/destruction.ts';
import { CkeError } from '../../cluster/errors.ts';
import { requireAllowed } from '../../cluster/etcd/require-allowed.ts';
import { mayWipeForDestruction, trashName } from '../../cluster/etcd/directory.ts';
import type { EtcdRecord, Membership } from '../../cluster/observation.ts';
import type { DestructionActivities } from '../contracts/campaigns.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Fence } from '../fence.ts';
import { readLabels } from '../components/container-labels.ts';
import type { Store } from '../store/store.ts';
import { fileOwnershipOf } from './departure.ts';
import type { LimitedNodeAccess, NodeLookup } from './node-lookup.ts';
import { stopAndRemove } from '../components/stop-and-remove.ts';

interface DestructionDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  declarations: AcceptedDeclarations;
  store: Pick<Store, 'records' | 'destructions' | 'history'>;
  /** Deletes the cluster's Temporal Schedules. */
  deleteSchedules: (cluster: string) => Promise<void>;
}

const stopSeconds = 30;

/**
 * Maximum number of attempts to update the etcd record. Control planes are cleaned up concurrently, so an update can conflict once with
 * each other control plane. The limit must therefore exceed the number of control planes.
 */
const maxAttempts = 10;

/**
 * Activities on the nodes of a cluster that is being destroyed. They can't touch a live cluster: they reach a node only through
 * `nodeLookup.departed`, which refuses a declared node unless a request to destroy the cluster is recorded.
 */
export function destructionActivities(deps: DestructionDeps): DestructionActivities {
  const { nodeLookup, fence, declarations, store } = deps;
  return {
    async beginDestruction({ cluster, by, data }) {
      const destruction = await store.destructions.begin(cluster, { by, data });
      const { declaration } = await declarations.get(cluster, destruction.revision);
      const { epoch, revision } = destruction;
      return {
        epoch,
        revision,
        data: destruction.data,
        ...nodesToClean(declaration, await store.records.all(cluster), destruction.left),
      };
    },

    async stopCondemnedMember(mandate) {
      const { docker } = await nodeLookup.departed(mandate);
      const container = await docker.inspect('etcd');
      if (container === undefined || readLabels(container.labels).cluster !== mandate.cluster) return;
      requireAllowed(
        mayWipeForDestruction({ cluster: await readDestructionState(deps, mandate) }),
        `stop etcd on ${mandate.node}`,
      );
      await stopAndRemove({ docker, fence, mandate, containerId: container.id, seconds: stopSeconds });
    },

    async giveUpData(mandate) {
      const nodeAccess = await nodeLookup.departed(mandate);
      const membership = await membershipIfAny(deps, mandate);
      if (membership === undefined) return;
      if ((await fileOwnershipOf(nodeAccess)) === 'ours')
        await disposeOfData(deps, { mandate, nodeAccess, membership });
      await dropMembership(deps, mandate);
    },

    async confirmClean(mandate) {
      const { docker } = await nodeLookup.departed(mandate);
      const ours = (await docker.list()).filter(({ labels }) => readLabels(labels).cluster === mandate.cluster);
      if (ours.length > 0)
        throw notClean(
          mandate,
          ours.map(({ name }) => name),
        );
    },

    async concludeDestruction({ cluster, revision, epoch, by, done, left }) {
      // Delete the cluster's Temporal Schedules before recording the result. Once the result is recorded, a new cluster can take this
      // name, and a late deletion would remove the new cluster's Schedules.
      if (left.length === 0) await deps.deleteSchedules(cluster);
      const { at, finishedAt = at } = await store.destructions.conclude(cluster, { left, epoch });
      const failed = left.map(({ node, because }) => ({
        step: `clean ${node}`,
        code: 'NodeUnreachable',
        message: because,
      }));
      const emptyReport = { rounds: 1, blockers: [], waits: [] };
      const report = { outcome: 'destroyed' as const, ...emptyReport, done, failed, revision, epoch };
      await store.history.append(cluster, { at: finishedAt, because: `${by} destroyed it`, requestedBy: by, report });
    },
  };
}

interface DataDisposal {
  mandate: Parameters<DestructionActivities['giveUpData']>[0];
  nodeAccess: LimitedNodeAccess;
  membership: Membership;
}

/**
 * Moves a node's etcd data to the trash directory. If the request to destroy the cluster asks for a purge, deletes both the data and
 * the trash instead. Throws if that request is not recorded, or if a container is using the data (W-01, W-02).
 */
async function disposeOfData(deps: DestructionDeps, { mandate, nodeAccess, membership }: DataDisposal): Promise<void> {
  const { docker, files, declaration } = nodeAccess;
  const { node, data, epoch } = mandate;
  const container = await docker.inspect('etcd');
  const state = container === undefined ? 'absent' : container.state === 'running' ? 'running' : 'stopped';
  requireAllowed(
    mayWipeForDestruction({ cluster: await readDestructionState(deps, mandate), container: state }),
    `discard the etcd data of ${node}`,
  );
  const remove = async (directory: string) => {
    await deps.fence.mayAct(mandate);
    await files.removeTree(etcdDataDirectory(declaration, directory));
  };
  const discard = async (directory: string, memberId = directory) => {
    if (data === 'purge') return remove(directory);
    const name = trashName({ memberId, epoch, at: Math.floor(Date.now() / 1000) });
    const [from, to] = [etcdDataDirectory(declaration, directory), etcdDataDirectory(declaration, `trash/${name}`)];
    await deps.fence.mayAct(mandate);
    await files.renamePath({ from, to });
  };
  await discard(membership.directory, membership.memberId);
  // A restore leaves the previous data directory in place (W-09). It would block the bootstrap of a new cluster (W-04).
  const findLeftover = () => files.findMemberDirectory(etcdDataRoot(declaration));
  for (let leftover = await findLeftover(); leftover !== undefined; leftover = await findLeftover())
    await discard(leftover);
  if (data === 'purge') await remove('trash');
}

async function membershipIfAny(
  { store }: DestructionDeps,
  { cluster, node }: NodeMandate,
): Promise<Membership | undefined> {
  const { record } = await store.records.getEtcdRecord(cluster);
  return record.state === 'never' ? undefined : record.memberships[node];
}

/**
 * Removes the node's membership from the etcd record by compare-and-swap. Retries on a conflict, because nodes are cleaned up
 * concurrently.
 */
async function dropMembership({ store, fence }: DestructionDeps, mandate: NodeMandate): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const { record, version } = await store.records.getEtcdRecord(mandate.cluster);
    if (record.state === 'never' || record.memberships[mandate.node] === undefined) return;
    const { [mandate.node]: _gone, ...memberships } = record.memberships;
    const changed: EtcdRecord = { ...record, memberships };
    await fence.mayAct(mandate);
    try {
      await store.records.putEtcdRecord(mandate.cluster, changed, { version, epoch: mandate.epoch });
    } catch (error) {
      if (attempt >= maxAttempts || !(error instanceof CkeError) || error.complaint.code !== 'StoreConflict')
        throw error;
    }
  }
}

async function readDestructionState(
  { store }: DestructionDeps,
  { cluster, epoch }: NodeMandate,
): Promise<'given up' | 'wanted'> {
  return destructionStateOf(await store.destructions.get(cluster), epoch);
}

function notClean({ node }: NodeMandate, names: string[]): CkeError {
  return new CkeError({
    code: 'NotHealthy',
    message: `${node} is not clean: it has containers of this cluster again: ${names.join(', ')}`,
    node,
    fix: 'repeat the command: cke-client destroy',
    remedy: 'never',
  });
}
