import { shouldRunComponent } from '../component-spec.ts';
import { components, type Component } from '../component.ts';
import type { NodeDeclaration } from '../../declaration/declaration.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import type { Step } from '../../reconcile/step.ts';
import { apiServerPlacements } from './api-servers.ts';
import { whyDrainNeedsFormerControlPlane } from '../../nodes/departing.ts';
import { isPluginInUse } from '../../encryption/kms-plugins.ts';
import {
  unusableControlPlanes,
  nothing,
  placements,
  usableNode,
  type Facts,
  type PlanningRule,
} from '../../reconcile/facts.ts';

/**
 * Stops our containers that a node should not run, such as kube-proxy after it was disabled, or a control plane component on a worker
 * node. etcd is excluded, because separate rules remove etcd members.
 */
export const unexpectedComponents: PlanningRule = (facts) => ({
  ...nothing,
  steps: [...stopOnDeclaredNodes(facts), ...stopOnDepartingNodes(facts)],
});

function stopOnDeclaredNodes(facts: Facts): Step[] {
  return components.flatMap((component): Step[] => {
    if (component === 'etcd') return [];
    const nodes = facts.declaration.nodes.filter((node) => isUnexpected(facts, node, component));
    if (nodes.length === 0) return [];
    const targets = (component === 'kube-apiserver' ? nodes.slice(0, 1) : nodes).map(({ name }) => {
      const id = usableNode(facts, name)?.containers[component]?.id;
      return { node: name, because: `it is not declared for ${name}`, ...(id !== undefined && { containerId: id }) };
    });
    return [{ kind: 'stop-component', component, targets, disruption: 'restart' }];
  });
}

const controlPlaneComponents = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

/**
 * Stops the API server, controller-manager and scheduler on control planes that were removed from the declaration. They are stopped once
 * `mayRemoveApiServer` allows it, even if the node's etcd member is not removed yet. The node's other containers are removed
 * together with the node.
 */
function stopOnDepartingNodes(facts: Facts): Step[] {
  const leaving = Object.values(facts.observation.departing ?? {}).flatMap(({ node, seen }) =>
    seen.state === 'observed' &&
    controlPlaneComponents.some((component) => seen.containers[component]) &&
    mayRemoveApiServer(facts, node)
      ? [{ node: node.name, containers: seen.containers }]
      : [],
  );
  return controlPlaneComponents.flatMap((component): Step[] => {
    if (leaving.length === 0 || (component !== 'kube-apiserver' && !hasSuccessor(facts, component))) return [];
    const targets = leaving.flatMap(({ node, containers }) => {
      const container = containers[component];
      if (container?.spec === undefined) return [];
      return [{ node, because: 'it has left the declaration', containerId: container.id }];
    });
    return targets.length === 0 ? [] : [{ kind: 'stop-component', component, targets, disruption: 'none' }];
  });
}

/** Whether the node has a container that it should not run and that may be removed now. Only containers with our label count. */
function isUnexpected(facts: Facts, node: NodeDeclaration, component: Component): boolean {
  const seen = usableNode(facts, node.name);
  if (seen?.containers[component]?.spec === undefined) return false;
  if (shouldRunComponent(facts.declaration, node, component)) return false;
  if (component === 'vault-kms') return !isPluginInUse(facts, node);
  if (component === 'kube-apiserver') return mayRemoveApiServer(facts, node);
  if (component === 'kube-controller-manager' || component === 'kube-scheduler') return hasSuccessor(facts, component);
  return component !== 'etcd-rivers' || seen.containers['kube-apiserver'] === undefined;
}

/** whether a declared control plane has a healthy instance, which can take over the leader lease. */
const hasSuccessor = (facts: Facts, component: Component): boolean =>
  placements(facts, component, controlPlanes(facts.declaration)).some(({ condition }) => condition === 'healthy');

/**
 * Whether the node's API server may be stopped permanently. All declared API servers must be healthy, the node's address must
 * be gone from the API endpoints, and no drain may depend on the API server.
 */
function mayRemoveApiServer(facts: Facts, { address }: NodeDeclaration): boolean {
  const { kubernetes } = facts.observation;
  if (kubernetes.state !== 'observed' || unusableControlPlanes(facts).length > 0) return false;
  const { ready, notReady } = kubernetes.apiEndpoints;
  if (ready.includes(address) || notReady.includes(address)) return false;
  if (whyDrainNeedsFormerControlPlane(facts) !== undefined) return false;
  return apiServerPlacements(facts).every((one) => one.condition === 'healthy');
}
