import type { Facts, Placement } from './facts.ts';
import type { RolloutLimits } from './rollout.ts';

/** Says why a component on a node has to wait; undefined when it need not. `decide.ts` lists the blocks of each component. */
export type Block = (facts: Facts) => (one: Placement) => string | undefined;

export interface Blocks {
  /** The new spec is not deployed on a node, even if nothing runs there. */
  newSpec: Block[];
  /** A running container is not replaced. */
  replacement: Block[];
}

/** The reason of the first block that has one. Blocks read the facts only when they are asked, which most decisions never do. */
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
