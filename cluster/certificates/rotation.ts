import { kmsPluginAuthority } from './certificate.ts';
import { tokenSigner, type Rotatable, type Rotation } from './trust.ts';
import { componentsOf, componentSpec, shouldRunComponent } from '../components/component-spec.ts';
import { explainDrift } from '../components/drift.ts';
import type { Component } from '../components/component.ts';
import type { FileSpec } from '../components/spec.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { whyNotObserved, type Observation } from '../observation.ts';
import { describeResource } from '../resources/user/resource-key.ts';
import { conditionOf, describeContainerHealth } from '../components/rollout/placement.ts';
import { wantedSpec } from '../components/rollout/wanted-spec.ts';

/** A reason why a stage of a CA or signing key rotation is not complete. */
export interface RotationObstacle {
  node?: string;
  component?: Component;
  /** A full sentence that names the node and the component. */
  because: string;
}

export interface RotationFacts {
  declaration: Declaration;
  observation: Observation;
  /** The CA or signing key that is being rotated. */
  of: Rotatable;
  rotation: Rotation;
}

/**
 * Lists the reasons why the current stage of a rotation is not complete. On every declared node, each component that holds an affected
 * certificate, CA or key must run with the files of this stage. The stage is also incomplete while a node can't be observed (C-01), or
 * while a node is leaving the cluster, because a leaving node still connects to the others. Nodes that an operator has excluded are
 * ignored.
 */
export function rotationStageObstacles(facts: RotationFacts): RotationObstacle[] {
  const { declaration, observation, rotation } = facts;
  const isIncluded = (name: string) => !rotation.without.includes(name);
  const onDeclaredNodes = declaration.nodes
    .filter(({ name }) => isIncluded(name))
    .flatMap((node) => obstaclesOnNode(facts, node));
  const leaving = Object.keys(observation.departing ?? {})
    .filter(isIncluded)
    .map((node) => ({ node, because: `${node} is leaving the cluster and still has files from before the rotation` }));
  return [...onDeclaredNodes, ...leaving, ...tokenOverlapObstacles(facts), ...obstaclesInResources(facts)];
}

function obstaclesOnNode(facts: RotationFacts, node: NodeDeclaration): RotationObstacle[] {
  const { declaration, observation, of } = facts;
  const seen = observation.nodes[node.name];
  if (seen?.state !== 'observed')
    return [{ node: node.name, because: `${node.name} can't be observed: ${whyNotObserved(seen)}` }];
  const obstacles = componentsOf(declaration, node).flatMap((component): RotationObstacle[] => {
    const specInput = wantedSpec({ declaration, observation, node }, component);
    const obstacle = (because: string) => [
      { node: node.name, component, because: `${component} on ${node.name}: ${because}` },
    ];
    if (specInput === undefined) return obstacle('it is not a member yet');
    const spec = componentSpec(specInput);
    if (!spec.files.some((file) => isAffectedByRotation(file, of))) return [];
    const container = seen.containers[component];
    if (container === undefined) return obstacle('it is not there');
    const drift = explainDrift(spec, container.spec);
    if (drift !== undefined) return obstacle(drift);
    return conditionOf(container) === 'healthy' ? [] : obstacle(describeContainerHealth({ container }));
  });
  return [...obstacles, ...undeclaredKmsPluginObstacles(facts, node)];
}

/**
 * After vault-kms is removed from the declaration, it keeps running as long as API servers use it, but it gets no new certificate. So the
 * old CA must stay trusted until vault-kms is removed from the node (C-01).
 */
function undeclaredKmsPluginObstacles(
  { declaration, observation, of }: RotationFacts,
  node: NodeDeclaration,
): RotationObstacle[] {
  const seen = observation.nodes[node.name];
  if (of !== kmsPluginAuthority || seen?.state !== 'observed' || shouldRunComponent(declaration, node, 'vault-kms'))
    return [];
  if (seen.containers['vault-kms'] === undefined) return [];
  const because =
    `vault-kms on ${node.name}: it is no longer declared, but runs with its old certificate while an API server needs it; ` +
    'run cke-client secrets rotate-key';
  return [{ node: node.name, component: 'vault-kms', because }];
}

/** Whether a file holds a certificate, a CA or a key that is affected by rotating `of`. */
function isAffectedByRotation(file: FileSpec, of: Rotatable): boolean {
  switch (file.content) {
    case 'authority':
      return file.authority === of;
    case 'certificate':
    case 'private-key':
      return file.certificate.authority === of;
    case 'kubeconfig':
      return of === 'kubernetes' || file.certificate.authority === of;
    case 'service-account':
      return of === tokenSigner;
    default:
      return false;
  }
}

/**
 * Lists the user-defined objects that the rotation has not updated yet: webhooks, and the Secrets that hold the webhooks' certificates.
 */
function obstaclesInResources({ observation: { kubernetes }, of }: RotationFacts): RotationObstacle[] {
  if (kubernetes.state !== 'observed' || kubernetes.resources === undefined) return [];
  const { outdated, refused, unknown } = kubernetes.resources;
  const affected = [...outdated, ...refused].filter(({ holds }) => holds === of);
  const unobserved = of === 'kubernetes-webhook' ? unknown : [];
  return [
    ...affected.map(({ key, because }) => ({ because: `${describeResource(key)}: ${because}` })),
    ...unobserved.map(({ kind, because }) => ({ because: `resources of ${kind} can't be observed: ${because}` })),
  ];
}

/** The old signing key must stay trusted while its tokens may still be in use (C-06). */
function tokenOverlapObstacles({ declaration, observation, rotation }: RotationFacts): RotationObstacle[] {
  if (rotation.stage !== 'overlap') return [];
  const end = Date.parse(rotation.since) + declaration.ca_rotation.token_overlap_hours * 3_600_000;
  if (Date.parse(observation.at) >= end) return [];
  const until = new Date(end).toISOString();
  return [{ because: `tokens that ${rotation.from} has signed may be in use until ${until}` }];
}
