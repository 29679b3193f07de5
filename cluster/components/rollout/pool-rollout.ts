import { canonicalJson } from '../../canonical.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { optionsOf } from '../../declaration/pools.ts';
import { combine, type Contribution } from '../../reconcile/facts.ts';
import type { Placement } from './placement.ts';
import { isOutdated, rollOut, type RolloutLimits } from './rollout.ts';

type WithPools = Pick<Declaration, 'options' | 'pools'>;

/**
 * Rolls out kubelet or kube-proxy pool by pool. Pools with equal settings count as one pool. Each pool needs its own canary, and a failure
 * in one pool does not hold up the other pools. `atOnce` is the limit for all pools together.
 */
export function rollOutByPool(declaration: WithPools, placements: Placement[], limits: RolloutLimits): Contribution {
  const down = countDownContainers(placements);
  const paused = new Set(placements.filter(({ isPaused }) => isPaused).map(({ node }) => node.name));
  const contributions: Contribution[] = [];
  for (const group of groupBySettings(declaration, placements)) {
    const plannedRestarts = contributions.flatMap(restartedNodes).filter((node) => !paused.has(node)).length;
    const atOnce = limits.atOnce - plannedRestarts - (down - countDownContainers(group));
    contributions.push(rollOut(group, { ...limits, atOnce, ...(plannedRestarts > 0 && { atLeast: 0 }) }));
  }
  return combine(contributions);
}

function groupBySettings(declaration: WithPools, placements: Placement[]): Placement[][] {
  const [first] = placements;
  if (first === undefined) return [];
  if (declaration.pools.length === 0) return [placements];
  const settings = (node: Pick<NodeDeclaration, 'pool'>): string => {
    const { kubelet, 'kube-proxy': proxy } = optionsOf(declaration, node);
    return canonicalJson(first.component === 'kubelet' ? kubelet : proxy);
  };
  const settingsByPool = new Map(declaration.pools.map(({ name }) => [name, settings({ pool: name })]));
  const defaultSettings = settings({});
  return [
    ...Map.groupBy(placements, ({ node: { pool } }) => settingsByPool.get(pool ?? '') ?? defaultSettings).values(),
  ];
}

function countDownContainers(placements: Placement[]): number {
  return placements.filter((one) => one.condition !== 'healthy' && !isOutdated(one)).length;
}

function restartedNodes({ steps }: Contribution): string[] {
  const targets = steps.flatMap((step) =>
    step.kind === 'run-component' && step.disruption === 'restart' ? step.targets : [],
  );
  return targets.map(({ node }) => node);
}
