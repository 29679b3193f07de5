import type { Facts, Placement } from './facts.ts';
import type { RolloutLimits } from './rollout.ts';

/**
 * A check that returns why a component on a node has to wait, or undefined if the component may proceed. `decide.ts` lists the blocks of
 * each component.
 */
export type Block = (facts: Facts) => (placement: Placement) => string | undefined;

export interface Blocks {
  /** These checks keep the new spec from being deployed on a node, even if the component is not running there. */
  newSpec: Block[];
  /** These checks keep a running container from being replaced. */
  replacement: Block[];
}

/** Combines blocks into one check that returns the first reason to wait. Blocks are evaluated lazily: most decisions never need them. */
export function combineBlocks(facts: Facts, blocks: Block[]): ReturnType<Block> {
  let checks: ReturnType<Block>[] | undefined;
  return (placement) => {
    checks ??= blocks.map((block) => block(facts));
    return checks.reduce<string | undefined>((found, check) => found ?? check(placement), undefined);
  };
}

/** Converts blocks to the limits that `rollOut` takes. */
export function limitsOf(facts: Facts, { newSpec, replacement }: Blocks): Omit<RolloutLimits, 'atOnce'> {
  return { blockNewSpec: combineBlocks(facts, newSpec), blockReplacement: combineBlocks(facts, replacement) };
}
