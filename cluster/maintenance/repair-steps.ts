import type { StepBase, Target } from '../reconcile/step-base.ts';
import { nodesAndReasons, onEachNode } from '../reconcile/step-definition.ts';

/**
 * Checks whether a machine is healthy. If so, the repair is complete. Targets are names of nodes, or addresses of machines outside of the
 * cluster.
 */
export interface CheckRepair extends StepBase {
  kind: 'check-repair';
  targets: Target[];
}

/** Runs the command of the repair's next step. */
export interface RepairMachine extends StepBase {
  kind: 'repair-machine';
  /** `runs` is set if the machine runs an etcd member. If that member is the leader, leadership is transferred before the command. */
  targets: (Target & { runs?: 'etcd' })[];
}

/** Abandons a drain that takes too long. The node becomes schedulable again, and the drain is retried later. */
export interface PostponeRepair extends StepBase {
  kind: 'postpone-repair';
  targets: Target[];
}

const phase = 'repairs';

export const repairSteps = {
  'check-repair': onEachNode<CheckRepair>({
    phase,
    title: (step) => `check the health of ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, activities }) => activities.checkRepair(nodeMandate),
    after: (draft, { node }, { predictRepaired }) => predictRepaired(draft, node),
  }),

  'repair-machine': onEachNode<RepairMachine>({
    phase,
    title: (step) => `repair ${nodesAndReasons(step)}`,
    async run({ target: { runs }, nodeMandate, activities }) {
      if (runs === 'etcd') await activities.moveLeaderAway(nodeMandate);
      await activities.repairMachine(nodeMandate);
    },
    after: (draft, { node }, { predictRepaired }) => predictRepaired(draft, node),
  }),

  'postpone-repair': onEachNode<PostponeRepair>({
    phase,
    title: (step) => `postpone the repair of ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, target: { because }, activities }) => activities.postponeRepair({ ...nodeMandate, because }),
    after: (draft, { node }, { predictRepaired }) => predictRepaired(draft, node),
  }),
};
