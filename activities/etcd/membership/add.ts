import { explainDrift } from '../../../cluster/components/drift.ts';
import { etcdDataDirectory, peerUrl } from '../../../cluster/components/specs/etcd.ts';
import { controlPlaneNames } from '../../../cluster/declaration/nodes.ts';
import { mayAddLearner, mayPromote } from '../../../cluster/etcd/membership/addition.ts';
import { requireAllowed } from '../../../cluster/etcd/require-allowed.ts';
import { mayStartEmpty } from '../../../cluster/etcd/directory.ts';
import { stableSeconds, secondsInSyncState, type ObservedEtcd } from '../../../cluster/etcd/quorum.ts';
import type { NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { readLabels } from '../../components/container-labels.ts';
import { replaceContainer } from '../../components/containers.ts';
import { staleMembershipError } from '../steps/bootstrap.ts';
import { memberDataAtRiskError, updateMembership, requireMembership } from './record.ts';
import { etcdAccessOf, observeEtcdOrThrow, observeEtcdUntilAllowed, type EtcdDeps } from '../steps/access.ts';

/** Adds a member as a learner. Its id is recorded before its process starts. */
export async function addLearner(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { declaration, node } = await deps.nodeLookup.declared(mandate);
  const etcdAccess = await etcdAccessOf(deps, declaration);
  const staying = controlPlaneNames(declaration);
  const learner = { peerUrl: peerUrl(node.address), wantedSize: staying.length, staying };
  const etcd = await observeEtcdUntilAllowed({
    deps,
    declaration,
    may: (seen) => mayAddLearner({ ...learner, etcd: seen, stableSeconds: stableSeconds(seen) }),
  });
  await deps.fence.mayAct(mandate);
  const memberId = await deps.etcd.addLearner({ ...etcdAccess, ...learner, stableSeconds: stableSeconds(etcd) });
  await updateMembership(deps, mandate, (membership) => {
    if (membership?.state !== 'first-start') throw staleMembershipError(mandate.node);
    return { ...membership, memberId };
  });
}

/**
 * Starts a new learner. A learner may start on an empty data directory only once (W-04). Later attempts only start its existing container
 * again.
 */
export async function startLearner(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const learnerNode = await deps.nodeLookup.declared(mandate);
  const membership = await requireMembership(deps, mandate);
  if (membership.state !== 'first-start') throw staleMembershipError(mandate.node);
  const etcd = await observeEtcdOrThrow(deps, learnerNode.declaration);
  const member = etcd.members.find(({ id }) => id === membership.memberId);
  const directory = await learnerNode.files.directoryState(
    etcdDataDirectory(learnerNode.declaration, membership.directory),
  );
  if (directory === 'absent') throw memberDataAtRiskError(mandate.node, 'W-06', 'its data directory is not there');
  if (directory === 'empty') {
    const { record } = await deps.store.records.getEtcdRecord(mandate.cluster);
    requireAllowed(mayStartEmpty({ record, ...(member && { member }) }), `start the etcd learner on ${mandate.node}`);
  }
  await replaceContainer({ nodeAccess: learnerNode, fence: deps.fence, mandate: { ...mandate, component: 'etcd' } });
}

/**
 * Promotes a learner to a voter. The learner must have been in sync for long enough. Its first-start container must also have been
 * replaced by a container with the `settled` spec, which exits if the member's data is missing (I-07).
 */
export async function promoteLearner(deps: EtcdDeps, mandate: NodeMandate & { memberId: string }): Promise<void> {
  const { memberId } = mandate;
  const learnerNode = await deps.nodeLookup.declared(mandate);
  const promotionFacts = (seen: ObservedEtcd) => ({
    memberId,
    staying: controlPlaneNames(learnerNode.declaration),
    caughtUpSeconds: secondsInSyncState(seen, memberId, 'synced'),
  });
  // While waiting, assume that the learner uses the right data directory. The spec comparison below checks that assumption, because the
  // container's spec names the mounted directory.
  const etcd = await observeEtcdUntilAllowed({
    deps,
    declaration: learnerNode.declaration,
    may: (seen) => mayPromote({ ...promotionFacts(seen), etcd: seen, directory: 'matches' }),
  });
  const container = await learnerNode.docker.inspect('etcd');
  const specLabel = container && readLabels(container.labels).spec;
  const runsWantedSpec =
    container?.state === 'running' && explainDrift(await learnerNode.wanted('etcd'), specLabel) === undefined;
  await deps.fence.mayAct(mandate);
  await deps.etcd.promote({
    ...(await etcdAccessOf(deps, learnerNode.declaration)),
    ...promotionFacts(etcd),
    directory: runsWantedSpec ? 'matches' : 'differs',
  });
}
