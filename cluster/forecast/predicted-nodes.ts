import { canonicalJson } from '../canonical.ts';
import { componentSpec, componentsOf } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import { wantedSpec } from '../components/rollout/wanted-spec.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { nodeNamed } from '../declaration/nodes.ts';
import type { ContainerObservation, ObservedNode, KubernetesNode, Observation } from '../observation.ts';

export interface PredictionInput {
  declaration: Declaration;
  observation: Observation;
}

/**
 * A copy of an observation, which the `Effects` functions mutate in place. Copying the observation again for each node of a step would
 * take time quadratic in the number of nodes.
 */
export interface Draft extends PredictionInput {
  /** Node objects by name: they override those in `observation`. */
  nodeObjects: Map<string, KubernetesNode>;
}

/** Applies `change` to the observation of a declared or departing node. A node that was not observed stays unknown. */
function changeNode({ observation }: Draft, name: string, change: (node: ObservedNode) => ObservedNode): void {
  const { nodes, departing = {} } = observation;
  const seen = nodes[name];
  const departingNode = departing[name];
  if (seen?.state === 'observed') nodes[name] = change(seen);
  else if (departingNode?.seen.state === 'observed')
    departing[name] = { ...departingNode, seen: change(departingNode.seen) };
}

export const predictPrepared = (draft: Draft, name: string): void =>
  changeNode(draft, name, (node) => ({ ...node, preflight: 'passed' }));

export const predictCniPrograms = (draft: Draft, name: string): void =>
  changeNode(draft, name, (seen) => {
    const { cniPrograms: _, ...node } = seen;
    return node;
  });

/** Predicts that the component runs with the wanted spec. */
export function predictContainerRunning(draft: Draft, name: string, component: Component): void {
  const { declaration, observation } = draft;
  const node = nodeNamed(declaration, name);
  if (node === undefined || !(component === 'etcd' || componentsOf(declaration, node).includes(component))) return;
  const wanted = wantedSpec({ declaration, observation, node }, component);
  if (wanted === undefined) return;
  const spec = canonicalJson(componentSpec(wanted));
  const container: ContainerObservation = {
    id: `predicted-${component}-${name}`,
    state: 'running',
    upSeconds: 1,
    spec,
    epoch: 0,
    certificates: [],
    health: { state: 'healthy' },
  };
  changeNode(draft, name, (seen) => ({
    ...seen,
    containers: { ...seen.containers, [component]: container },
    damage: withoutComponent(seen.damage, component),
    ...(component === 'etcd' && { etcdDirectory: 'intact' as const }),
  }));
}

function withoutComponent(damage: ObservedNode['damage'], component: Component): Partial<Record<Component, string>> {
  const { [component]: _gone, ...rest } = damage ?? {};
  return rest;
}

export function predictContainerRemoved(draft: Draft, name: string, component: Component): void {
  changeNode(draft, name, (seen) => {
    const { [component]: _gone, ...containers } = seen.containers;
    return { ...seen, containers };
  });
}
