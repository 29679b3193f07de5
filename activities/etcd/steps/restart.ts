import { imageFromSpecLabel } from '../../../cluster/components/image-from-label.ts';
import { etcdDataDirectory, isSettledSpec } from '../../../cluster/components/specs/etcd.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { isControlPlane } from '../../../cluster/declaration/nodes.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { mayStartVoter } from '../../../cluster/etcd/directory.ts';
import { leaderOf, type ObservedEtcd } from '../../../cluster/etcd/quorum.ts';
import { nextLeader } from '../../../cluster/etcd/restart.ts';
import { mayRestartMember } from '../../../cluster/etcd/restarts.ts';
import type { EtcdObservation, Membership } from '../../../cluster/observation.ts';
import type { NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { readLabels } from '../../components/container-labels.ts';
import { containerGoneError, replaceContainer } from '../../components/containers.ts';
import type { InspectedContainer } from '../../nodes/docker/container-calls.ts';
import type { LimitedNodeAccess } from '../../nodes/node-lookup.ts';
import { etcdAccessOf, observeEtcdUntilAllowed, type EtcdDeps } from './access.ts';
import { staleMembershipError } from './bootstrap.ts';
import { requireReadableData } from './data.ts';

/** If the member on this node is the leader, transfers leadership to another member that is in sync (I-08). */
export async function moveLeaderAway(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
  const etcdAccess = await etcdAccessOf(deps, declaration);
  const seen = await deps.etcd.observe(etcdAccess);
  const to = seen.state === 'observed' ? successorIfLeader(declaration, seen, mandate.node) : undefined;
  if (to !== undefined) await moveLeaderTo(deps, mandate, { etcdAccess, to });
}

/**
 * Returns the id of the member that should take over as leader. Returns undefined if the member on the node `fromNode` is not the leader,
 * or if no other member is in sync.
 */
function successorIfLeader(declaration: Declaration, seen: ObservedEtcd, fromNode: string): string | undefined {
  const leader = leaderOf(seen);
  if (leader?.node !== fromNode) return undefined;
  // Prefer members that stay in the cluster. A member that is about to be removed would have to transfer leadership again.
  const staying = seen.members.filter(({ node }) => node !== undefined && isControlPlane(declaration, node));
  return nextLeader({ ...seen, members: staying }, leader.id) ?? nextLeader(seen, leader.id);
}

interface LeaderTransfer {
  /** The nodes and credentials for connecting to etcd. */
  etcdAccess: Awaited<ReturnType<typeof etcdAccessOf>>;
  /** Member id of the new leader. */
  to: string;
}

async function moveLeaderTo(
  { fence, etcd }: EtcdDeps,
  mandate: NodeMandate,
  { etcdAccess, to }: LeaderTransfer,
): Promise<void> {
  await fence.mayAct(mandate);
  await etcd.moveLeader({ ...etcdAccess, to });
}

/**
 * Restarts a member, after checking these rules against the current state:
 * - A voter is started only on an intact data directory (W-05, W-06). A running voter whose directory was emptied is left running,
 *   because it would not start again once stopped.
 * - A voter is stopped only while the other voters form a quorum (I-03). Clusters of one or two voters accept the outage.
 */
export async function restartMember(deps: EtcdDeps, mandate: NodeMandate & { containerId?: string }): Promise<void> {
  const nodeAccess = await deps.nodeLookup.ofMember(mandate);
  const membership = await activeMembership(deps, mandate);
  const spec = membership.state === 'settled' ? 'settled' : 'first';
  await requireStartable(mandate, { nodeAccess, membership, spec });
  // The checks run after the pull and the other calls to the node, which may take minutes: their result must be fresh when the member stops.
  const beforeStop = async ({ state, labels }: InspectedContainer) => {
    if (state !== 'running') return;
    const image = imageFromSpecLabel(readLabels(labels).spec);
    await requireReadableData(deps, nodeAccess.declaration, { node: mandate.node, image });
    await requireRestartable(deps, mandate, nodeAccess.declaration);
  };
  await replaceContainer({ nodeAccess, fence: deps.fence, mandate: { ...mandate, component: 'etcd' }, beforeStop });
}

/** Starts a stopped member (W-05, W-06). Works without a quorum, since starting members can restore the quorum. */
export async function startMember(deps: EtcdDeps, mandate: NodeMandate & { containerId: string }): Promise<void> {
  const nodeAccess = await deps.nodeLookup.declaredOrDeparted(mandate);
  const membership = await activeMembership(deps, mandate);
  const container = await nodeAccess.docker.inspect(mandate.containerId);
  if (container === undefined) throw containerGoneError({ ...mandate, component: 'etcd' });
  const spec = isSettledSpec(readLabels(container.labels).spec ?? '') ? 'settled' : 'first';
  await requireStartable(mandate, { nodeAccess, membership, spec });
  await deps.fence.mayAct(mandate);
  if ((await nodeAccess.docker.start(mandate.containerId)) === 'gone')
    throw containerGoneError({ ...mandate, component: 'etcd' });
}

interface StartCheck {
  nodeAccess: LimitedNodeAccess;
  membership: Membership;
  spec: 'settled' | 'first';
}

/** Throws unless the member's data directory and spec allow a safe start (W-05, W-06). Called right before the start. */
async function requireStartable({ node }: NodeMandate, { nodeAccess, membership, spec }: StartCheck): Promise<void> {
  const directory = etcdDataDirectory(nodeAccess.declaration, membership.directory);
  const verdict = mayStartVoter({ directory: await nodeAccess.files.directoryState(directory), spec });
  if (verdict.kind !== 'allowed') throw restartRefusedError(node, `${verdict.because} (${directory})`);
}

async function activeMembership({ store }: EtcdDeps, { cluster, node }: NodeMandate): Promise<Membership> {
  const { record } = await store.records.getEtcdRecord(cluster);
  const membership = record.state === 'never' ? undefined : record.memberships[node];
  if (membership === undefined || membership.state === 'removed') throw staleMembershipError(node);
  return membership;
}

/**
 * Waits until the other members can keep the quorum without this member. If this member is the leader at that point, transfers
 * leadership and repeats the check.
 */
async function requireRestartable(deps: EtcdDeps, mandate: NodeMandate, declaration: Declaration): Promise<void> {
  const may = (etcd: EtcdObservation) => mayRestartMember(declaration, etcd, mandate.node);
  const checkQuorumAndPickSuccessor = async () => {
    const seen = await observeEtcdUntilAllowed({ deps, declaration, may });
    const verdict = may(seen);
    if (verdict.kind !== 'allowed') throw restartRefusedError(mandate.node, verdict.because);
    return successorIfLeader(declaration, seen, mandate.node);
  };
  const to = await checkQuorumAndPickSuccessor();
  if (to === undefined) return;
  await moveLeaderTo(deps, mandate, { etcdAccess: await etcdAccessOf(deps, declaration), to });
  if ((await checkQuorumAndPickSuccessor()) !== undefined)
    throw restartRefusedError(mandate.node, 'it is the leader again, although leadership was moved to another member');
}

function restartRefusedError(node: string, because: string): CkeError {
  return new CkeError({
    code: 'QuorumAtRisk',
    message: `the etcd member on ${node} is not restarted: ${because}`,
    node,
    fix: `cke-client why ${node}`,
    remedy: 'never',
  });
}
