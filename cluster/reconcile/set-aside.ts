import type { Step } from './step.ts';
import { setAsideOn, type Facts } from './facts.ts';

/** Removes the steps that have already failed in this operation. If a step failed for one target, it still runs for its other targets. */
export function withoutSetAside(facts: Facts, steps: Step[]): Step[] {
  if (facts.setAside.length === 0) return steps;
  const hasFailed = (step: Step, node?: string) =>
    setAsideOn(facts, node).some(
      (entry) =>
        entry.step === step.kind &&
        (entry.component === undefined || !('component' in step) || entry.component === step.component),
    );
  return steps.flatMap((step): Step[] => {
    if (hasFailed(step)) return [];
    if ('target' in step) return hasFailed(step, step.target.node) ? [] : [step];
    if (!('targets' in step) || step.kind === 'bootstrap-etcd') return [step];
    const targets = step.targets.filter(({ node }) => !hasFailed(step, node));
    return targets.length === 0 ? [] : [{ ...step, targets }];
  });
}
