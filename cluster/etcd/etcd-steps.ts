import type { ContainerTarget, StepBase, Target } from '../reconcile/step-base.ts';
import { singleUnitStep, nodeListText } from '../reconcile/step-definition.ts';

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
 * Recreates one member with its settled spec, or starts a stopped member. Leadership is moved to another member first. The settled spec is
 * the container spec for a member that has been started before. With this spec, etcd exits if the data directory is empty (W-06).
 */
export interface RestartEtcdMember extends StepBase {
  kind: 'restart-etcd-member';
  target: ContainerTarget;
  /**
   * If set, the step neither moves leadership nor waits for the member to be in sync, so it also works without a quorum.
   * - `start` starts the stopped container as it is, whatever its spec.
   * - `settle` recreates the container with the settled spec. Used for a voter that is no longer declared but whose vote is still needed.
   */
  manner?: 'start' | 'settle';
}

export const etcdSteps = {
  'bootstrap-etcd': singleUnitStep<BootstrapEtcd>({
    phase: 'etcd-bootstrap',
    component: 'etcd',
    title: (step) =>
      step.restore === undefined
        ? `bootstrap etcd on ${nodeListText(step)}`
        : `restore etcd on ${nodeListText(step)} from ${step.restore}`,
    async run({ targets, restore }, mandate, activities) {
      const nodeMandates = targets.map(({ node }) => ({ ...mandate, node, component: 'etcd' as const }));
      if (restore === undefined) {
        // The cluster token and the members are recorded before any etcd process starts (W-04).
        await activities.recordBootstrap(mandate);
        await runAllOrThrow(nodeMandates, async (nodeMandate) => {
          await activities.createDataDirectory(nodeMandate);
          await activities.installFiles(nodeMandate);
          await activities.replaceContainer(nodeMandate);
        });
      } else {
        // All old members are stopped before any data directory is restored. No member starts until all data directories are restored
        // (W-09).
        await runAllOrThrow(nodeMandates, (nodeMandate) => activities.stopForRestore(nodeMandate));
        await runAllOrThrow(nodeMandates, (nodeMandate) => activities.restoreDirectory(nodeMandate));
        await runAllOrThrow(nodeMandates, async (nodeMandate) => {
          await activities.installFiles(nodeMandate);
          await activities.replaceContainer(nodeMandate);
        });
      }
      await activities.concludeBootstrap(mandate);
    },
    after: (_step, draft, { predictEtcdBootstrap }) => predictEtcdBootstrap(draft),
  }),

  'enable-etcd-authentication': singleUnitStep<EnableEtcdAuthentication>({
    phase: 'etcd-maintenance',
    title: ({ because }) => `enable etcd authentication: ${because}`,
    run: (_step, mandate, activities) => activities.enableEtcdAuthentication(mandate),
    after: (_step, draft, { predictEtcdAuthEnabled }) => predictEtcdAuthEnabled(draft),
  }),

  'restart-etcd-member': singleUnitStep<RestartEtcdMember>({
    phase: 'etcd-maintenance',
    component: 'etcd',
    title: ({ manner = 'restart', target }) =>
      manner === 'settle'
        ? `restart the etcd member on ${target.node} with its final spec: ${target.because}`
        : `${manner} the etcd member on ${target.node}: ${target.because}`,
    async run({ target: { node, containerId }, manner }, mandate, activities) {
      const nodeMandate = { ...mandate, node };
      if (manner === 'start') return activities.startMember({ ...nodeMandate, containerId: containerId ?? '' });
      const withContainerId = { ...nodeMandate, ...(containerId !== undefined && { containerId }) };
      if (manner === 'settle') return activities.restartMember(withContainerId);
      await activities.installFiles({ ...nodeMandate, component: 'etcd' });
      await activities.moveLeaderAway(nodeMandate);
      await activities.restartMember(withContainerId);
      await activities.awaitMemberSynced(nodeMandate);
    },
    after: ({ target }, draft, { predictContainerRunning }) => predictContainerRunning(draft, target.node, 'etcd'),
  }),
};

/** Calls `visit` for all items in parallel. Waits for every call to finish, and then throws the first error, if any. */
async function runAllOrThrow<T>(items: readonly T[], visit: (item: T) => Promise<void>): Promise<void> {
  const results = await Promise.allSettled(items.map(visit));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
