import { componentSpec } from '../component-spec.ts';
import type { Component } from '../component.ts';
import { explainDrift } from '../drift.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { memoByIdentity } from '../../memo.ts';

interface Comparison {
  label: string | undefined;
  drift: string | undefined;
}

type ComparisonCache = Map<NodeDeclaration, Partial<Record<Component, Comparison>>>;

const lastCompared = memoByIdentity<Declaration, ComparisonCache>(() => new Map());

/**
 * Describes how the spec in a container's label differs from the component's wanted spec on a node. Returns undefined if the specs are
 * equal. The last result is cached, because labels rarely change and building the wanted spec is the slowest part of a decision.
 */
export function driftOnNode(
  wanted: Parameters<typeof componentSpec>[0],
  label: string | undefined,
): string | undefined {
  const { declaration, node, component, membership, ciphers } = wanted;
  // Skip the cache: memberships and ciphers come from records, which can change while the declaration stays the same.
  if (membership !== undefined || ciphers !== undefined) return explainDrift(componentSpec(wanted), label);
  const cache = lastCompared(declaration);
  const onNode = cache.get(node) ?? {};
  const last = onNode[component];
  if (last !== undefined && last.label === label) return last.drift;
  const drift = explainDrift(componentSpec(wanted), label);
  cache.set(node, { ...onNode, [component]: { label, drift } });
  return drift;
}
