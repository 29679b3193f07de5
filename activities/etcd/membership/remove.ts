import { etcdDataDirectory } from '../../../cluster/components/specs/etcd.ts';
import { failedVoterGraceSeconds } from '../../../cluster/etcd/membership/failed.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { controlPlanes, isControlPlane, controlPlaneNames } from '../../../cluster/declaration/nodes.ts';
import { requireAllowed } from '../../../cluster/etcd/require-allowed.ts';
import { memberById, stableSeconds, secondsInSyncState, type ObservedEtcd } from '../../../cluster/etcd/quorum.ts';
import {
  failureCause,
  mayRemoveFailedVoter,
  mayRemoveHealthyVoter,
  mayRemoveLearner,
} from '../../../cluster/etcd/membership/removal.ts';
import { refused, type Verdict } from '../../../cluster/etcd/verdict.ts';
import type { Membership } from '../../../cluster/observation.ts';
import type { EtcdActivities } from '../../../cluster/reconcile/step-activities.ts';
import type { NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { memberDataAtRiskError, requireMembership, recordedMembership } from './record.ts';
import { etcdAccessOf, observeEtcdUntilAllowed, type EtcdDeps } from '../steps/access.ts';

type Removal = Parameters<EtcdActivities['removeMember']>[0];

/**
 * Removes a member from etcd. Each reason for a removal has its own safety rules. The member of a declared control plane is removed only
 * if it is a learner that never started, or if it has lost its data.
 */
export async function removeMember(deps: EtcdDeps, mandate: Removal): Promise<void> {
  const { memberId, manner, node } = mandate;
  const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
  const etcdAccess = await etcdAccessOf(deps, declaration);
  const recorded = await recordedMembership(deps, mandate);
  const facts = { declaration, recorded };
  const etcd = await observeEtcdUntilAllowed({ deps, declaration, may: (seen) => mayRemove(mandate, facts, seen) });
  const member = memberById(etcd, memberId);
  if (member === undefined) return;
  const action = `remove the etcd member of ${node}`;
  if (member.node !== node) requireAllowed(refused('I-11', `member ${memberId} does not belong to ${node}`), action);
  if (manner !== 'learner' && manner !== 'lost-data' && isControlPlane(declaration, node))
    requireAllowed(refused('I-09', `${node} is declared as a control plane`), action);
  if (manner === 'lost-data') await requireDataStillLost(deps, mandate);
  await deps.fence.mayAct(mandate);
  if (manner === 'learner') return deps.etcd.removeLearner({ ...etcdAccess, memberId, recorded });
  if (manner === 'healthy-voter')
    return deps.etcd.removeHealthyVoter({ ...etcdAccess, ...healthyVoterFacts(mandate, declaration, etcd) });
  await deps.etcd.removeFailedVoter({ ...etcdAccess, ...failedVoterFacts(mandate, etcd) });
}

interface RemovalFacts {
  declaration: Declaration;
  recorded: Membership | undefined;
}

function mayRemove(removal: Removal, { declaration, recorded }: RemovalFacts, etcd: ObservedEtcd): Verdict {
  const { manner, memberId } = removal;
  if (manner === 'learner') return mayRemoveLearner({ etcd, memberId, recorded });
  if (manner === 'healthy-voter')
    return mayRemoveHealthyVoter({ ...healthyVoterFacts(removal, declaration, etcd), etcd });
  return mayRemoveFailedVoter({ ...failedVoterFacts(removal, etcd), etcd });
}

const healthyVoterFacts = ({ memberId }: Removal, declaration: Declaration, etcd: ObservedEtcd) => ({
  memberId,
  wantedSize: controlPlanes(declaration).length,
  staying: controlPlaneNames(declaration),
  stableSeconds: stableSeconds(etcd),
});

const failedVoterFacts = ({ memberId, manner }: Removal, etcd: ObservedEtcd) => ({
  memberId,
  cause: failureCause(memberById(etcd, memberId), manner === 'lost-data' ? 'directory-lost' : 'not-declared'),
  failedSeconds: secondsInSyncState(etcd, memberId, 'not'),
  graceSeconds: failedVoterGraceSeconds,
});

/**
 * Confirms, right before the removal, that the member's data is still lost (W-05). If the data is back, the removal is refused, so that
 * the member can be started again.
 */
async function requireDataStillLost(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const nodeAccess = await deps.nodeLookup.declared(mandate);
  const membership = await requireMembership(deps, mandate);
  const container = await nodeAccess.docker.inspect('etcd');
  const state = await nodeAccess.files.directoryState(etcdDataDirectory(nodeAccess.declaration, membership.directory));
  if (container?.state !== 'running' && state !== 'intact') return;
  throw memberDataAtRiskError(
    mandate.node,
    'W-05',
    container?.state === 'running' ? 'the member is running' : 'its data directory is intact',
  );
}
