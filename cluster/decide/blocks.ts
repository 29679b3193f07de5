import type { Facts, Placement } from './facts.ts';
import type { RolloutLimits } from './rollout.ts';

/** Says why a component on a node has to wait; undefined when it need not. `decide.ts` lists the blocks of each component. */
export type Block = (facts: Facts) => (one: Placement) => string | undefined;

export interface Blocks {
  /** Blocks that keep the new spec from being deployed on a node, even if nothing runs there. */
  newSpec: Block[];
  /** Blocks that keep a running container from being replaced. */
  replacement: Block[];
}

/** Returns the first reason that any block reports. Blocks are evaluated lazily, because most decisions never need them. */
export function firstReason(facts: Facts, blocks: Block[]): ReturnType<Block> {
  let reasons: ReturnType<Block>[] | undefined;
  return (one) => {
    reasons ??= blocks.map((block) => block(facts));
    return reasons.reduce<string | undefined>((found, why) => found ?? why(one), undefined);
  };
}

/** The blocks as `rollOut` takes them. */
export function limitsOf(facts: Facts, { newSpec, replacement }: Blocks): Omit<RolloutLimits, 'atOnce'> {
  return { blockNewSpec: firstReason(facts, newSpec), blockReplacement: firstReason(facts, replacement) };
}
