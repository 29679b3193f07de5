import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import type { EtcdActivities } from '../../contracts/steps.ts';
import { staleMembershipError } from '../etcd-bootstrap.ts';
import { addLearner, promoteLearner, startLearner } from './add.ts';
import { updateMembership, recordMembership } from './record.ts';
import { removeMember } from './remove.ts';
import { recordRemoval, stopRemovedMember, trashDirectory } from './retire.ts';
import type { EtcdPorts } from '../etcd-access.ts';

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

export interface MembershipPorts extends EtcdPorts {
  /** Takes a snapshot of the cluster's etcd, verifies it, stores it on the Temporal worker's machine, and records it (W-10). */
  snapshotBeforeChange: (declaration: Declaration) => Promise<void>;
}

/**
 * Activities that change etcd's membership. Each activity reads the current state, checks its safety rules, acts once, and verifies the
 * result. A retry continues from the state that the earlier attempt left (E-05).
 */
export function membershipActivities(ports: MembershipPorts): MembershipActivities {
  return {
    async takeEtcdSnapshot(mandate) {
      const { declaration } = await ports.declarations.get(mandate.cluster, mandate.revision);
      await ports.snapshotBeforeChange(declaration);
    },
    recordMembership: (mandate) => recordMembership(ports, mandate),
    addLearner: (mandate) => addLearner(ports, mandate),
    startLearner: (mandate) => startLearner(ports, mandate),
    recordSettled: (mandate) =>
      updateMembership(ports, mandate, (membership) => {
        if (membership?.memberId === undefined || membership.state === 'removed')
          throw staleMembershipError(mandate.node);
        return { ...membership, state: 'settled' };
      }),
    promoteLearner: (mandate) => promoteLearner(ports, mandate),
    removeMember: (mandate) => removeMember(ports, mandate),
    recordRemoval: (mandate) => recordRemoval(ports, mandate),
    stopRemovedMember: (mandate) => stopRemovedMember(ports, mandate),
    trashDirectory: (mandate) => trashDirectory(ports, mandate),
    dropMembership: (mandate) =>
      updateMembership(ports, mandate, (membership) => {
        if (membership !== undefined && membership.state !== 'removed') throw staleMembershipError(mandate.node);
        return undefined;
      }),
  };
}
