import type { Declaration, DeclarationParts } from '../declaration.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { closestName } from '../problems/suggestion.ts';

/** Reports nodes whose pool is not declared. */
export function poolProblems({ nodes, poolNames }: Pick<DeclarationParts, 'nodes' | 'poolNames'>): Problem[] {
  return nodes.flatMap(({ index, pool }) => {
    if (pool === undefined || poolNames.includes(pool)) return [];
    const suggestion = closestName(pool, poolNames);
    const hint = suggestion === undefined ? 'declare it in pools, or remove this field' : `did you mean ${suggestion}?`;
    const want = poolNames.length === 0 ? 'a pool that is declared' : `one of ${poolNames.slice(0, 12).join(', ')}`;
    return [problemAt(['nodes', index, 'pool'], pool, { code: 'unknown-pool', want, hint })];
  });
}

/** Warns about pools without nodes. Such a pool is not an error, because a user may remove its last node first and the pool later. */
export function emptyPoolWarnings({ nodes, pools }: Pick<Declaration, 'nodes' | 'pools'>): Problem[] {
  const used = new Set(nodes.map(({ pool }) => pool));
  return pools.flatMap(({ name }, index) => {
    if (used.has(name)) return [];
    const finding = {
      code: 'idle-pool',
      want: `a node with pool: ${name}`,
      hint: 'this pool has no nodes, so it has no effect',
    };
    return [problemAt(['pools', index, 'name'], name, finding)];
  });
}
