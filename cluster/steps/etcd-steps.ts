import type { ContainerTarget, StepBase, Target } from './base.ts';
import { asAWhole, nodesIn } from './definition.ts';

/** Starts a new etcd cluster on all control planes, with a new token (W-04). The cluster starts empty, or with the data of a snapshot. */
export interface BootstrapEtcd extends StepBase {
  kind: 'bootstrap-etcd';
  targets: Target[];
  /** `machine:/path` of the snapshot. */
  restore?: string;
}

/** Creates the etcd users and roles, and enables authentication. Idempotent. */
export interface EnableEtcdAuthentication extends StepBase {
  kind: 'enable-etcd-authentication';
  because: string;
}

/**
 * Recreates one member with its settled spec, or starts a stopped one. Leadership moves to another member first. With a settled spec a
 * member does not start on an emptied directory (W-06).
 */
export interface RestartEtcdMember extends StepBase {
  kind: 'restart-etcd-member';
  target: ContainerTarget;
  /**
   * Set when etcd has no quorum. The step then does not wait for the member to be in sync.
   * - `start` starts the stopped container as it is, whatever its spec.
   * - `settle` recreates the container of a departing voter with the settled spec.
   */
  manner?: 'start' | 'settle';
}

export const etcdSteps = {
  'bootstrap-etcd': asAWhole<BootstrapEtcd>({
    phase: 'etcd-bootstrap',
    component: 'etcd',
    title: (step) =>
      step.restore === undefined
        ? `bootstrap etcd on ${nodesIn(step)}`
        : `restore etcd on ${nodesIn(step)} from ${step.restore}`,
    async run({ targets, restore }, mandate, activities) {
      const places = targets.map(({ node }) => ({ ...mandate, node, component: 'etcd' as const }));
      if (restore === undefined) {
        // Token and memberships are recorded before the first process runs (W-04).
        await activities.recordBootstrap(mandate);
        await onAll(places, async (place) => {
          await activities.createDataDirectory(place);
          await activities.installFiles(place);
          await activities.replaceContainer(place);
        });
      } else {
        // The old cluster is stopped everywhere before the first directory is written, and no member starts before all directories are
        // complete (W-09).
        await onAll(places, (place) => activities.stopForRestore(place));
        await onAll(places, (place) => activities.restoreDirectory(place));
        await onAll(places, async (place) => {
          await activities.installFiles(place);
          await activities.replaceContainer(place);
        });
      }
      await activities.concludeBootstrap(mandate);
    },
    after: (_step, seen, { bornEtcd }) => bornEtcd(seen),
  }),

  'enable-etcd-authentication': asAWhole<EnableEtcdAuthentication>({
    phase: 'etcd-maintenance',
    title: ({ because }) => `enable etcd authentication: ${because}`,
    run: (_step, mandate, activities) => activities.enableEtcdAuthentication(mandate),
    after: (_step, seen, { authenticatedEtcd }) => authenticatedEtcd(seen),
  }),

  'restart-etcd-member': asAWhole<RestartEtcdMember>({
    phase: 'etcd-maintenance',
    component: 'etcd',
    title: ({ manner = 'restart', target }) => `${manner} the etcd member on ${target.node}: ${target.because}`,
    async run({ target: { node, containerId }, manner }, mandate, activities) {
      const place = { ...mandate, node };
      if (manner === 'start') return activities.startMember({ ...place, containerId: containerId ?? '' });
      const there = { ...place, ...(containerId !== undefined && { containerId }) };
      if (manner === 'settle') return activities.restartMember(there);
      await activities.installFiles({ ...place, component: 'etcd' });
      await activities.moveLeaderAway(place);
      await activities.restartMember(there);
      await activities.awaitMemberSynced(place);
    },
    after: ({ target }, seen, { withContainer }) => withContainer(seen, target.node, 'etcd'),
  }),
};

/** Visits all items at the same time, and throws the first failure after all visits have ended. */
async function onAll<T>(items: readonly T[], visit: (item: T) => Promise<void>): Promise<void> {
  const results = await Promise.allSettled(items.map(visit));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
