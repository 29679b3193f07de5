import type { RemovalManner } from '../../reconcile/step-activities.ts';
import type { StepBase, Target } from '../../reconcile/step-base.ts';
import { singleUnitStep } from '../../reconcile/step-definition.ts';

/**
 * Steps that change etcd's membership. Each activity that they call has one irreversible effect, checks its safety rules against the
 * current state, and is safe to retry. A step is planned only once its preconditions hold. For example, a learner is added in one round,
 * and is promoted in a later round, after it has caught up.
 */

/** Adds a learner with a data directory of its own, and starts it (I-05). Resumes an earlier attempt that was interrupted. */
export interface AddEtcdMember extends StepBase {
  kind: 'add-etcd-member';
  target: Target;
}

/**
 * Restarts an in-sync learner with its settled spec: the container spec that a member uses after its first start. With that spec, the
 * container exits if the data directory is empty (W-06).
 */
export interface SettleEtcdMember extends StepBase {
  kind: 'settle-etcd-member';
  /** Absent in plans of older releases, whose running workflows have to replay without the activity `installFiles`. */
  installsFiles?: true;
  target: Target;
}

/** Promotes a learner to a voter. The learner must already run with its settled spec (I-07). */
export interface PromoteEtcdMember extends StepBase {
  kind: 'promote-etcd-member';
  target: Target;
  memberId: string;
}

/** Removes a member from the member list, by its id. The member's data directory is not touched yet (W-08). */
export interface RemoveEtcdMember extends StepBase {
  kind: 'remove-etcd-member';
  target: Target;
  memberId: string;
  manner: RemovalManner;
}

/** Stops the container of a removed member, and moves its data directory into the trash (W-01, W-02, W-08). */
export interface RetireEtcdMember extends StepBase {
  kind: 'retire-etcd-member';
  target: Target;
}

const onEtcd = { phase: 'etcd-maintenance', component: 'etcd' } as const;

export const membershipSteps = {
  'add-etcd-member': singleUnitStep<AddEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `add an etcd learner on ${target.node}: ${target.because}`,
    // Writes our own record of the member first, then adds the member to etcd, and only then starts its process (W-04).
    async run({ target: { node } }, mandate, activities) {
      const nodeMandate = { ...mandate, node };
      await activities.pullImages(nodeMandate);
      await activities.takeEtcdSnapshot(nodeMandate);
      await activities.recordMembership(nodeMandate);
      await activities.createDataDirectory(nodeMandate);
      await activities.installFiles({ ...nodeMandate, component: 'etcd' });
      await activities.addLearner(nodeMandate);
      await activities.startLearner(nodeMandate);
    },
    after: ({ target }, draft, { predictMemberAdded }) => predictMemberAdded(draft, target.node),
  }),

  'settle-etcd-member': singleUnitStep<SettleEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `restart the etcd learner on ${target.node} with its final spec: ${target.because}`,
    async run({ target: { node }, installsFiles }, mandate, activities) {
      const nodeMandate = { ...mandate, node };
      // The wanted files may have changed while the learner caught up. The new container's label will claim that it has them.
      if (installsFiles) await activities.installFiles({ ...nodeMandate, component: 'etcd' });
      await activities.recordSettled(nodeMandate);
      await activities.restartMember(nodeMandate);
      await activities.awaitMemberSynced(nodeMandate);
    },
    after: ({ target }, draft, { predictMemberSettled }) => predictMemberSettled(draft, target.node),
  }),

  'promote-etcd-member': singleUnitStep<PromoteEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `promote the etcd learner on ${target.node}: ${target.because}`,
    run: ({ target: { node }, memberId }, mandate, activities) =>
      activities.promoteLearner({ ...mandate, node, memberId }),
    after: ({ memberId }, draft, { predictMemberPromoted }) => predictMemberPromoted(draft, memberId),
  }),

  'remove-etcd-member': singleUnitStep<RemoveEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `remove the etcd member of ${target.node}: ${target.because}`,
    async run({ target: { node }, memberId, manner }, mandate, activities) {
      const removal = { ...mandate, node, memberId, manner };
      await activities.takeEtcdSnapshot(removal);
      if (manner === 'healthy-voter') await activities.moveLeaderAway(removal);
      await activities.removeMember(removal);
      await activities.recordRemoval(removal);
      // A removed member's process exits, and Docker would keep restarting it. That restart loop would slow down every observation.
      if (manner === 'healthy-voter') await activities.stopRemovedMember(removal);
    },
    after: ({ target, memberId }, draft, { predictMemberRemoved }) =>
      predictMemberRemoved(draft, memberId, target.node),
  }),

  'retire-etcd-member': singleUnitStep<RetireEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `clean up after the removed etcd member on ${target.node}: ${target.because}`,
    // Runs only after the removal: a member that is still in the member list keeps its process and its data (W-08).
    async run({ target: { node } }, mandate, activities) {
      const nodeMandate = { ...mandate, node };
      await activities.recordRemoval(nodeMandate);
      await activities.stopRemovedMember(nodeMandate);
      await activities.trashDirectory(nodeMandate);
      await activities.dropMembership(nodeMandate);
    },
    after: ({ target }, draft, { predictMemberRetired }) => predictMemberRetired(draft, target.node),
  }),
};
