import type { Placement } from '../components/rollout/placement.ts';
import type { RolloutLimits } from '../components/rollout/rollout.ts';
import type { Facts, Reason } from './facts.ts';

/**
 * A check that returns why a change to a component on a node has to wait, or undefined if the change may proceed. `decide.ts` lists these
 * checks for each component.
 */
export type Block = (facts: Facts) => (placement: Placement) => Reason | undefined;

export interface Blocks {
  /** These checks keep the new spec from being deployed on a node, even if the component is not running there. */
  newSpec: Block[];
  /** These checks keep a running container from being replaced. */
  replacement: Block[];
}

/** Combines checks into one that returns the first reason to wait. The checks are evaluated lazily: most decisions never need them. */
export function combineBlocks(facts: Facts, blocks: Block[]): ReturnType<Block> {
  let checks: ReturnType<Block>[] | undefined;
  return (placement) => {
    checks ??= blocks.map((block) => block(facts));
    return checks.reduce<Reason | undefined>((found, check) => found ?? check(placement), undefined);
  };
}

/** Converts a component's checks to the limits that `rollOut` takes. */
export function rolloutLimitsOf(facts: Facts, { newSpec, replacement }: Blocks): Omit<RolloutLimits, 'atOnce'> {
  return { blockNewSpec: combineBlocks(facts, newSpec), blockReplacement: combineBlocks(facts, replacement) };
}
