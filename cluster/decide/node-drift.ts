import { componentSpec } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import { explainDrift } from '../components/drift.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { memoByIdentity } from '../memo.ts';

interface Compared {
  label: string | undefined;
  drift: string | undefined;
}

type Last = Map<NodeDeclaration, Partial<Record<Component, Compared>>>;

const lastCompared = memoByIdentity<Declaration, Last>(() => new Map());

/**
 * Why a container with this label differs from the component's wanted spec on a node; undefined when it does not. Labels rarely change, so
 * the last answer is cached: building the spec takes most of the time of a decision.
 */
export function driftOnNode(
  wanted: Parameters<typeof componentSpec>[0],
  label: string | undefined,
): string | undefined {
  const { declaration, node, component, membership, ciphers } = wanted;
  // Memberships and ciphers come from records, which can change while the declaration stays the same.
  if (membership !== undefined || ciphers !== undefined) return explainDrift(componentSpec(wanted), label);
  const known = lastCompared(declaration);
  const onNode = known.get(node) ?? {};
  const last = onNode[component];
  if (last !== undefined && last.label === label) return last.drift;
  const drift = explainDrift(componentSpec(wanted), label);
  known.set(node, { ...onNode, [component]: { label, drift } });
  return drift;
}
