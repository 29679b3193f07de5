import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { componentDefinitions } from './component-spec.ts';
import type { Component } from './component.ts';
import type { HealthPort } from './definition.ts';

export type { HealthPort };

/** The health port of a component on a node; undefined if the component has none. */
export function healthPortOf(
  declaration: Declaration,
  node: NodeDeclaration,
  component: Component,
): HealthPort | undefined {
  const { healthPort } = componentDefinitions[component];
  return healthPort === 'none' ? undefined : healthPort({ declaration, node });
}
