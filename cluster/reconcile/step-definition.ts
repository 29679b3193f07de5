import type { Component } from '../components/component.ts';
import type { Effects } from '../forecast/effects.ts';
import type { Draft } from '../forecast/predicted-nodes.ts';
import type { Mandate, NodeMandate } from './mandates.ts';
import type { StepActivities } from './step-activities.ts';
import type { StepBase, Target, Phase } from './step-base.ts';

/** A part of a step that succeeds or fails independently. A unit is either the work on one node or the whole step. */
export interface Unit {
  title: string;
  node?: string;
  component?: Component;
  run(activities: StepActivities): Promise<void>;
}

/** Defines how one kind of step is described, run and forecast. Created by `onEachNode` or `singleUnitStep`. */
export interface StepDefinition<S extends StepBase> {
  phase(step: S): Phase;
  /** One line for people, e.g. `run kube-scheduler on cp-2: extra_args changed`. */
  title(step: S): string;
  /** Splits the step into units, which run in parallel. Each unit is a sequence of activities. */
  units(step: S, mandate: Mandate): Unit[];
  /** Predicts the step's effect for `cke-client plan`: changes the draft observation as if the step had succeeded. */
  after(step: S, draft: Draft, effects: Effects): void;
}

type Common<S> = { phase: Phase | ((step: S) => Phase); title: (step: S) => string };

interface NodeRunContext<S, T> {
  step: S;
  target: T;
  /** The operation's mandate plus the name of the target node: the input of every activity for this node. */
  nodeMandate: NodeMandate;
  activities: StepActivities;
}

/** A step that runs on each target node separately: a failure on one node does not stop the others. */
export function onEachNode<S extends StepBase & { targets: Target[]; component?: Component }>({
  phase,
  title,
  run,
  after,
}: Common<S> & {
  run: (on: NodeRunContext<S, S['targets'][number]>) => Promise<void>;
  after: (draft: Draft, target: Target, effects: Effects, step: S) => void;
}): StepDefinition<S> {
  return {
    phase: phaseFrom(phase),
    title,
    units: (step, mandate) =>
      step.targets.map((target) => ({
        title: title({ ...step, targets: [target] }),
        node: target.node,
        ...(step.component && { component: step.component }),
        run: (activities) => run({ step, target, nodeMandate: { ...mandate, node: target.node }, activities }),
      })),
    after: (step, draft, effects) => {
      for (const target of step.targets) after(draft, target, effects, step);
    },
  };
}

/** A step that succeeds or fails as a whole. */
export function singleUnitStep<S extends StepBase & { target?: Target }>({
  phase,
  title,
  component,
  run,
  after,
}: Common<S> & {
  component?: Component;
  run: (step: S, mandate: Mandate, activities: StepActivities) => Promise<void>;
  after: (step: S, draft: Draft, effects: Effects) => void;
}): StepDefinition<S> {
  return {
    phase: phaseFrom(phase),
    title,
    units: (step, mandate) => [
      {
        title: title(step),
        ...(step.target && { node: step.target.node }),
        ...(component && { component }),
        run: (activities) => run(step, mandate, activities),
      },
    ],
    after,
  };
}

const phaseFrom = <S>(phase: Common<S>['phase']): ((step: S) => Phase) =>
  typeof phase === 'function' ? phase : () => phase;

/** Formats the step's nodes, e.g. `cp-1, cp-2`. */
export const nodeListText = ({ targets }: { targets: Target[] }): string => listNames(targets.map(({ node }) => node));

/** Formats the step's nodes and up to three reasons, e.g. `cp-1, cp-2: extra_args changed`. */
export function nodesAndReasons(step: { targets: Target[] }): string {
  const reasons = new Set(step.targets.map(({ because }) => because));
  return `${nodeListText(step)}: ${[...reasons].slice(0, 3).join('; ')}`;
}

export function listNames(names: string[]): string {
  if (names.length <= 5) return names.join(', ');
  return `${names.slice(0, 4).join(', ')} and ${names.length - 4} more`;
}
