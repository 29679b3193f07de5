import type { StepBase, Target } from './base.ts';
import { asAWhole } from './definition.ts';

/**
 * Changes of etcd's members. Each activity below has one irreversible effect, checks its rules against the current state, and can be
 * repeated. Work that has to wait (for a learner to catch up, or for the pause before the next change) is a step of its own in a later
 * round.
 */

/** Adds a learner with a data directory of its own, and starts it (I-05). Continues an interrupted attempt. */
export interface AddEtcdMember extends StepBase {
  kind: 'add-etcd-member';
  target: Target;
}

/** Gives a learner its settled spec once it is in sync. With that spec it does not start on an emptied directory (W-06). */
export interface SettleEtcdMember extends StepBase {
  kind: 'settle-etcd-member';
  target: Target;
}

/** Makes a settled learner a voter (I-07). */
export interface PromoteEtcdMember extends StepBase {
  kind: 'promote-etcd-member';
  target: Target;
  memberId: string;
}

/** Kinds of removals, each with rules of its own (I-08, I-09, I-13). A member that lost its data is added again as a new one (W-05). */
export type RemovalManner = 'healthy-voter' | 'failed-voter' | 'lost-data' | 'learner';

/** Removes a member from the member list, by its id. Its data are not touched yet (W-08). */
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
  'add-etcd-member': asAWhole<AddEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `add an etcd learner on ${target.node}: ${target.because}`,
    // Records the membership first, then adds the member, and only then starts its process (W-04).
    async run({ target: { node } }, mandate, activities) {
      const place = { ...mandate, node };
      await activities.pullImages(place);
      await activities.takeEtcdSnapshot(place);
      await activities.recordMembership(place);
      await activities.createDataDirectory(place);
      await activities.installFiles({ ...place, component: 'etcd' });
      await activities.addLearner(place);
      await activities.startLearner(place);
    },
    after: ({ target }, seen, { addedMember }) => addedMember(seen, target.node),
  }),

  'settle-etcd-member': asAWhole<SettleEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `settle the etcd learner on ${target.node}: ${target.because}`,
    async run({ target: { node } }, mandate, activities) {
      const place = { ...mandate, node };
      await activities.recordSettled(place);
      await activities.restartMember(place);
      await activities.awaitMemberSynced(place);
    },
    after: ({ target }, seen, { settledMember }) => settledMember(seen, target.node),
  }),

  'promote-etcd-member': asAWhole<PromoteEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `promote the etcd learner on ${target.node}: ${target.because}`,
    run: ({ target: { node }, memberId }, mandate, activities) =>
      activities.promoteLearner({ ...mandate, node, memberId }),
    after: ({ memberId }, seen, { promotedMember }) => promotedMember(seen, memberId),
  }),

  'remove-etcd-member': asAWhole<RemoveEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `remove the etcd member of ${target.node}: ${target.because}`,
    async run({ target: { node }, memberId, manner }, mandate, activities) {
      const removal = { ...mandate, node, memberId, manner };
      await activities.takeEtcdSnapshot(removal);
      if (manner === 'healthy-voter') await activities.moveLeaderAway(removal);
      await activities.removeMember(removal);
      await activities.recordRemoval(removal);
      // The process of a removed member exits by itself, and Docker would restart it again and again, which would delay every observation.
      if (manner === 'healthy-voter') await activities.stopRemovedMember(removal);
    },
    after: ({ target, memberId }, seen, { removedMember }) => removedMember(seen, memberId, target.node),
  }),

  'retire-etcd-member': asAWhole<RetireEtcdMember>({
    ...onEtcd,
    title: ({ target }) => `clean up after the removed etcd member on ${target.node}: ${target.because}`,
    // Runs only after the removal: a member that is still in the member list keeps its process and its data (W-08).
    async run({ target: { node } }, mandate, activities) {
      const place = { ...mandate, node };
      await activities.recordRemoval(place);
      await activities.stopRemovedMember(place);
      await activities.trashDirectory(place);
      await activities.dropMembership(place);
    },
    after: ({ target }, seen, { retiredMember }) => retiredMember(seen, target.node),
  }),
};
