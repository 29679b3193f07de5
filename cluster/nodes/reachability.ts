import type { UnreachableNode } from '../observation.ts';
import { mayBePoweredOff } from '../maintenance/out-of-service.ts';
import { nothing, type PlanningRule } from '../reconcile/facts.ts';

/** Reports unreachable nodes and the failed steps of this operation as blockers, so that the outcome is not `converged`. */
export const reachability: PlanningRule = ({ declaration, observation, setAside }) => ({
  ...nothing,
  blockers: [
    ...declaration.nodes.flatMap(({ name }) => {
      const seen = observation.nodes[name];
      if (seen?.state === 'observed' || mayBePoweredOff({ declaration, observation }, name)) return [];
      const { code, kind = 'down', because, fix } = seen ?? notObserved(name);
      // Prefer the fix that comes with the error: if Docker is stopped or Vault is sealed, advice to bring the machine back is wrong.
      const advice =
        fix ?? (code === 'NodeUnreachable' ? `bring ${name} back, or take it out of the declaration` : undefined);
      return [
        { gate: 'node-unreachable', code, kind, node: name, because, ...(advice !== undefined && { fix: advice }) },
      ];
    }),
    ...setAside.map(({ step, node, component, code, because, fix }) => ({
      gate: 'step-failed',
      code,
      kind: step,
      ...(node !== undefined && { node }),
      ...(component && { component }),
      because,
      ...(fix !== undefined && { fix }),
    })),
  ],
});

const notObserved = (name: string): UnreachableNode => ({
  state: 'unreachable',
  code: 'NodeUnreachable',
  because: `${name} was not observed`,
});
