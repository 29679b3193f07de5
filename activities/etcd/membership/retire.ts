import { etcdDataDirectory, peerUrl } from '../../../cluster/components/specs/etcd.ts';
import { requireAllowed } from '../../../cluster/etcd/require-allowed.ts';
import { mayWipe, trashName } from '../../../cluster/etcd/directory.ts';
import type { ObservedEtcd } from '../../../cluster/etcd/quorum.ts';
import { allowed, refused, type Verdict } from '../../../cluster/etcd/verdict.ts';
import type { Membership } from '../../../cluster/observation.ts';
import type { NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { readLabels } from '../../components/container-labels.ts';
import { stopAndRemove } from '../../components/stop-and-remove.ts';
import { updateMembership, removedMembership } from './record.ts';
import { observeEtcdOrThrow, type EtcdDeps } from '../steps/access.ts';

/** Records a member as removed, but only after a quorum read of the member list confirms that the member is gone (W-08). */
export async function recordRemoval(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
  const etcd = await observeEtcdOrThrow(deps, declaration);
  await updateMembership(deps, mandate, (membership) => {
    if (membership === undefined || membership.state === 'removed') return membership;
    requireAllowed(
      checkMemberRemoved(etcd, mandate.node, membership),
      `record the etcd member of ${mandate.node} as removed`,
    );
    return { ...membership, state: 'removed' };
  });
}

/**
 * Checks that etcd lists neither the recorded member nor any other member on the node. Checking the id alone is not enough, because the
 * record may hold the id of an earlier member on that node.
 */
function checkMemberRemoved(etcd: ObservedEtcd, node: string, { memberId }: Membership): Verdict {
  const member = etcd.members.find(({ id, node: on }) => on === node || id === memberId);
  return member ? refused('W-08', `member ${member.id} is still in the member list`) : allowed;
}

/** Stops and removes the container of a removed member. */
export async function stopRemovedMember(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const nodeAccess = await deps.nodeLookup.declaredOrDeparted(mandate);
  const membership = await removedMembership(deps, mandate);
  if (membership === undefined) return;
  requireAllowed(
    checkMemberRemoved(await observeEtcdOrThrow(deps, nodeAccess.declaration), mandate.node, membership),
    `stop etcd on ${mandate.node}`,
  );
  const container = await nodeAccess.docker.inspect('etcd');
  if (container === undefined || readLabels(container.labels).cluster !== mandate.cluster) return;
  const { docker } = nodeAccess;
  await stopAndRemove({ docker, fence: deps.fence, mandate, containerId: container.id, seconds: 30 });
}

/**
 * Moves a removed member's data directory to the trash. The membership record says which member owns the directory, so the member id
 * need not be read from the data.
 */
export async function trashDirectory(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const nodeAccess = await deps.nodeLookup.declaredOrDeparted(mandate);
  const membership = await removedMembership(deps, mandate);
  if (membership?.memberId === undefined) return;
  const container = await nodeAccess.docker.inspect('etcd');
  const etcd = await observeEtcdOrThrow(deps, nodeAccess.declaration);
  const from = etcdDataDirectory(nodeAccess.declaration, membership.directory);
  const { memberId } = membership;
  const verdict = mayWipe({
    directory: { state: await nodeAccess.files.directoryState(from), memberId, clusterId: etcd.clusterId },
    container: container === undefined ? 'absent' : container.state === 'running' ? 'running' : 'stopped',
    etcd,
    peerUrl: peerUrl(nodeAccess.node.address),
    dataLossApproved: 'no',
  });
  requireAllowed(verdict, `put the data directory ${from} on ${mandate.node} into the trash`);
  await deps.fence.mayAct(mandate);
  const name = trashName({ memberId, epoch: mandate.epoch, at: Math.floor(Date.now() / 1000) });
  await nodeAccess.files.renamePath({ from, to: etcdDataDirectory(nodeAccess.declaration, `trash/${name}`) });
}
