import { Context } from '@temporalio/activity';
import { asActivities } from '../../activities/activity.ts';
import type { Activities } from '../../activities/contracts/activities.ts';
import type { Decision, Round } from '../../activities/contracts/operations.ts';
import type { OperationReport, Plan } from '../../cluster/plan.ts';
import type { UpdateNodeAttributes } from '../../cluster/nodes/node-steps.ts';

export interface Script {
  /** Returns the result of each observation, numbered from 1. A result without a plan means that there is nothing to do. */
  look?: (lookNumber: number, round: Round) => Partial<Decision>;
  /** Runs as the activity of every step. By default, steps do nothing. */
  step?: (at: { node: string }) => Promise<void>;
  /** Further activities. They override the default activities of operations and of the watch. */
  overrides?: Partial<Activities>;
}

/** Activities that follow a script, and a record of their calls. */
export interface ScriptedActivities {
  activities: Partial<Activities>;
  /** The input of each `observeAndDecide` call. */
  looks: Round[];
  /** Each call's activity name and node (if any), e.g. `updateNodeAttributes cp-1`, in the order in which the calls began. */
  calls: string[];
  /** The report of each `finishOperation` call. */
  finished: OperationReport[];
  /** Makes the `watchCluster` activity return. */
  endWatch: () => void;
}

export const nothingToDo: Plan = { phase: 'converged', steps: [], blockers: [], waits: [] };

/** Builds a step that runs one activity per node. */
export function nodeAttributesStep(nodes: string[], because = 'a label is missing'): UpdateNodeAttributes {
  return { kind: 'update-node-attributes', disruption: 'none', targets: nodes.map((node) => ({ node, because })) };
}

/** Builds an observation result whose plan has the given steps. */
export function decisionWithSteps(...steps: Plan['steps']): Partial<Decision> {
  return { plan: { ...nothingToDo, phase: 'node-attributes', steps } };
}

/**
 * Builds fake activities. Only the workflow tests use fakes, because these tests check the timing of activity calls. The
 * fakes send heartbeats and report failures like the real activities.
 */
export function scriptActivities({ look, step, overrides }: Script): ScriptedActivities {
  const recorded: Pick<ScriptedActivities, 'looks' | 'calls' | 'finished'> = { looks: [], calls: [], finished: [] };
  const watchEnded = Promise.withResolvers<void>();
  let epoch = 0;
  const activities = asActivities({
    observeAndDecide: async (round: Round) => {
      const observedAt = new Date().toISOString();
      recorded.looks.push(round);
      const decision = look?.(recorded.looks.length, round);
      epoch = round.epoch ?? epoch + 1;
      return { plan: nothingToDo, epoch, revision: 1, intervalSeconds: 3600, lanes: 10, observedAt, ...decision };
    },
    finishOperation: async ({ report }: { report: OperationReport }) => void recorded.finished.push(report),
    watchCluster: async () => watchEnded.promise,
    ...overrides,
    /** Handles every activity that is not defined above, which means the activities of steps. */
    default: async ({ node = '' }: { node?: string }) => {
      recorded.calls.push(`${Context.current().info.activityType} ${node}`.trim());
      await step?.({ node });
    },
  });
  return { ...recorded, activities, endWatch: watchEnded.resolve };
}
