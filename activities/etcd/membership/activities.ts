import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import type { EtcdActivities } from '../../../cluster/reconcile/step-activities.ts';
import { staleMembershipError } from '../steps/bootstrap.ts';
import { addLearner, promoteLearner, startLearner } from './add.ts';
import { updateMembership, recordMembership } from './record.ts';
import { removeMember } from './remove.ts';
import { recordRemoval, stopRemovedMember, trashDirectory } from './retire.ts';
import type { EtcdDeps } from '../steps/access.ts';

export type MembershipActivities = Pick<
  EtcdActivities,
  | 'takeEtcdSnapshot'
  | 'recordMembership'
  | 'addLearner'
  | 'startLearner'
  | 'recordSettled'
  | 'promoteLearner'
  | 'removeMember'
  | 'recordRemoval'
  | 'stopRemovedMember'
  | 'trashDirectory'
  | 'dropMembership'
>;

export interface MembershipDeps extends EtcdDeps {
  /** Takes a snapshot of the cluster's etcd, verifies it, stores it on the Temporal worker's machine, and records it (W-10). */
  snapshotBeforeChange: (declaration: Declaration) => Promise<void>;
}

/**
 * Activities that change etcd's membership. Each activity reads the current state, checks its safety rules, acts once, and verifies the
 * result. A retry continues from the state that the earlier attempt left (E-05).
 */
export function membershipActivities(deps: MembershipDeps): MembershipActivities {
  return {
    async takeEtcdSnapshot(mandate) {
      const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
      await deps.snapshotBeforeChange(declaration);
    },
    recordMembership: (mandate) => recordMembership(deps, mandate),
    addLearner: (mandate) => addLearner(deps, mandate),
    startLearner: (mandate) => startLearner(deps, mandate),
    recordSettled: (mandate) =>
      updateMembership(deps, mandate, (membership) => {
        if (membership?.memberId === undefined || membership.state === 'removed')
          throw staleMembershipError(mandate.node);
        return { ...membership, state: 'settled' };
      }),
    promoteLearner: (mandate) => promoteLearner(deps, mandate),
    removeMember: (mandate) => removeMember(deps, mandate),
    recordRemoval: (mandate) => recordRemoval(deps, mandate),
    stopRemovedMember: (mandate) => stopRemovedMember(deps, mandate),
    trashDirectory: (mandate) => trashDirectory(deps, mandate),
    dropMembership: (mandate) =>
      updateMembership(deps, mandate, (membership) => {
        if (membership !== undefined && membership.state !== 'removed') throw staleMembershipError(mandate.node);
        return undefined;
      }),
  };
}
