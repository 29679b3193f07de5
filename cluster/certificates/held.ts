import { componentsOf } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import type { Observation } from '../observation.ts';
import type { IssuedCertificate } from './certificate.ts';

/**
 * Returns the certificates that a component on a node uses. These are the certificates that its container was started with, unless the
 * container was later observed using newer ones.
 */
export function heldCertificates(
  { nodes, records }: Pick<Observation, 'nodes' | 'records'>,
  node: string,
  component: Component,
): IssuedCertificate[] {
  const observedNode = nodes[node];
  const container = observedNode?.state === 'observed' ? observedNode.containers[component] : undefined;
  if (container === undefined) return [];
  const reloaded = records.takenUp?.[component]?.[node];
  return reloaded?.containerId === container.id ? reloaded.certificates : container.certificates;
}

/** The certificates of all components on all observed nodes of the declaration. */
export function allHeldCertificates({
  declaration,
  observation,
}: {
  declaration: Declaration;
  observation: Pick<Observation, 'nodes' | 'records'>;
}): { node: string; component: Component; certificate: IssuedCertificate }[] {
  return declaration.nodes.flatMap((node) =>
    componentsOf(declaration, node).flatMap((component) =>
      heldCertificates(observation, node.name, component).map((certificate) => ({
        node: node.name,
        component,
        certificate,
      })),
    ),
  );
}
