import { componentSteps } from '../components/component-steps.ts';
import type { Component } from '../components/component.ts';
import type { ErrorCode } from '../errors.ts';
import { etcdSteps } from '../etcd/etcd-steps.ts';
import { membershipSteps } from '../etcd/membership/membership-steps.ts';
import { rebootSteps } from '../maintenance/reboot-steps.ts';
import { repairSteps } from '../maintenance/repair-steps.ts';
import { nodeSteps } from '../nodes/node-steps.ts';
import { objectSteps } from '../resources/object-steps.ts';
import type { Mandate } from './mandates.ts';
import type { Phase } from './step-base.ts';
import type { StepDefinition, Unit } from './step-definition.ts';

const definitions = {
  ...componentSteps,
  ...etcdSteps,
  ...membershipSteps,
  ...nodeSteps,
  ...rebootSteps,
  ...repairSteps,
  ...objectSteps,
};

type Definitions = typeof definitions;
type StepOf<D> = D extends StepDefinition<infer S> ? S : never;

/**
 * One action of a plan. The steps of a plan are independent of each other and run in parallel. A step that depends on another step comes
 * in a later round. Each kind of step has one definition, which holds its title, its activities and its predicted result.
 */
export type Step = { [K in keyof Definitions]: StepOf<Definitions[K]> }[keyof Definitions];

/** Returns the definition for this step's kind. The definition handles only steps of that kind, although its type accepts any step. */
export const stepDefinitionOf = (step: Step): StepDefinition<Step> => definitions[step.kind];

/** Describes a step in one line, e.g. `run kube-scheduler on cp-2: extra_args changed`. */
export const describeStep = (step: Step): string => stepDefinitionOf(step).title(step);

/**
 * Kinds of steps that are expected to recur unchanged in several rounds. An operation normally limits how often the same step may recur;
 * these kinds are exempt, and have their own limits.
 */
export const recurringStepKinds: ReadonlySet<Step['kind']> = new Set([
  'drain-node',
  'check-boot',
  'check-repair',
  'repair-machine',
] as const);

/**
 * Divides a step into units that run at the same time. The test simulator also uses these units, and runs them with simulated activities.
 */
export const unitsOf = (step: Step, mandate: Mandate): Unit[] => stepDefinitionOf(step).units(step, mandate);

export const phaseOf = (step: Step): Phase => stepDefinitionOf(step).phase(step);

/** Nodes that a step touches. */
export function nodesOf(step: Step): string[] {
  if ('targets' in step) return step.targets.map(({ node }) => node);
  return 'target' in step ? [step.target.node] : [];
}

/** A step that has failed in this operation. It is reported, and is not retried until the next operation. */
export interface SetAside {
  step: Step['kind'];
  /** Absent for a step that is not about a single node. */
  node?: string;
  component?: Component;
  code: ErrorCode;
  because: string;
  fix?: string;
}
