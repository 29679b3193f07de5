import type { StepBase, Target } from '../reconcile/step-base.ts';
import { nodesAndReasons, onEachNode } from '../reconcile/step-definition.ts';

/** Reboots a drained node. */
export interface RebootNode extends StepBase {
  kind: 'reboot-node';
  /** `runs` is set if the node runs an etcd member; if that member is the leader, leadership is moved before the reboot. */
  targets: (Target & { runs?: 'etcd' })[];
}

/** Checks whether a node has booted since the reboot command. If so, the reboot is complete. */
export interface CheckBoot extends StepBase {
  kind: 'check-boot';
  targets: Target[];
}

/** Abandons a drain that takes too long. The node becomes schedulable again, and the drain is retried later. */
export interface PostponeReboot extends StepBase {
  kind: 'postpone-reboot';
  targets: Target[];
}

const phase = 'reboots';

export const rebootSteps = {
  'reboot-node': onEachNode<RebootNode>({
    phase,
    title: (step) => `reboot ${nodesAndReasons(step)}`,
    async run({ target: { runs }, nodeMandate, activities }) {
      if (runs === 'etcd') await activities.moveLeaderAway(nodeMandate);
      await activities.rebootMachine(nodeMandate);
    },
    after: (draft, { node }, { predictRebooted }) => predictRebooted(draft, node),
  }),

  'check-boot': onEachNode<CheckBoot>({
    phase,
    title: (step) => `check the reboot of ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, activities }) => activities.checkBoot(nodeMandate),
    after: (draft, { node }, { predictRebooted }) => predictRebooted(draft, node),
  }),

  'postpone-reboot': onEachNode<PostponeReboot>({
    phase,
    title: (step) => `postpone the reboot of ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, target: { because }, activities }) => activities.postponeReboot({ ...nodeMandate, because }),
    after: (draft, { node }, { predictRebooted }) => predictRebooted(draft, node),
  }),
};
