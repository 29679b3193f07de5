import { componentSpec } from '../../cluster/components/component-spec.ts';
import { componentInfo, type Component } from '../../cluster/components/component.ts';
import type { EtcdMembershipSpec } from '../../cluster/components/definition.ts';
import { explainDrift } from '../../cluster/components/drift.ts';
import { imageFromSpecLabel } from '../../cluster/components/image-from-label.ts';
import { specText, type ComponentSpec } from '../../cluster/components/spec.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import type { CompareSpec } from '../../cluster/reconcile/facts.ts';
import { declare, type FleetShape } from './model/fleet.ts';

type WantedSpecInput = Parameters<typeof componentSpec>[0];

/**
 * Caches the results of pure functions, because schedules (simulated sequences of events) make the same calls thousands of times.
 * The cache grows with every etcd member that is added, and is discarded after a few thousand schedules.
 */
export interface SpecCache {
  /** Every spec built so far, by the text of its container label. */
  specs: Map<string, ComponentSpec>;
  specOf(wanted: WantedSpecInput): ComponentSpec;
  textOf(wanted: WantedSpecInput): string;
  compare: CompareSpec;
  readImage: typeof imageFromSpecLabel;
  declare(shape: FleetShape): Declaration;
}

interface CachedSpec {
  spec: ComponentSpec;
  text: string;
  /** For each container label compared with this spec, how the label differs; undefined if it matches. */
  drift: Map<string | undefined, string | undefined>;
}

/**
 * One node's specs. Most are stored under their component's name. Specs that also depend on an etcd membership or on ciphers are stored
 * in `byMembershipOrCiphers`.
 */
type NodeSpecCache = Partial<Record<Component, CachedSpec>> & { byMembershipOrCiphers?: Map<string, CachedSpec> };

export function createSpecCache(): SpecCache {
  const specs = new Map<string, ComponentSpec>();
  const byText = new Map<string, CachedSpec>();
  const byContent = new Map<string, CachedSpec>();
  const byDeclaration = new WeakMap<Declaration, Map<NodeDeclaration, NodeSpecCache>>();
  const declarationsByShape = new Map<string, Declaration>();
  const images = new Map<string | undefined, string | undefined>();

  const build = (wanted: WantedSpecInput): CachedSpec =>
    getOrAdd(byContent, specCacheKey(wanted), () => {
      const spec = componentSpec(wanted);
      const text = specText(spec);
      specs.set(text, spec);
      return getOrAdd(byText, text, () => ({ spec, text, drift: new Map() }));
    });

  const cached = (wanted: WantedSpecInput): CachedSpec => {
    const { declaration, node, component, membership, ciphers } = wanted;
    const byNode = getOrAdd(byDeclaration, declaration, () => new Map<NodeDeclaration, NodeSpecCache>());
    const onNode = getOrAdd(byNode, node, (): NodeSpecCache => ({}));
    if (membership === undefined && ciphers === undefined) return (onNode[component] ??= build(wanted));
    const membershipOrCiphers = membership === undefined ? ciphers?.join() : membershipText(membership);
    return getOrAdd((onNode.byMembershipOrCiphers ??= new Map()), `${component} ${membershipOrCiphers}`, () =>
      build(wanted),
    );
  };

  return {
    specs,
    specOf: (wanted) => cached(wanted).spec,
    textOf: (wanted) => cached(wanted).text,
    compare: (wanted, label) => {
      const { spec, text, drift } = cached(wanted);
      if (label === text) return undefined;
      if (!drift.has(label)) drift.set(label, explainDrift(spec, label));
      return drift.get(label);
    },
    readImage: (label) => getOrAdd(images, label, () => imageFromSpecLabel(label)),
    declare: (shape) => getOrAdd(declarationsByShape, JSON.stringify(shape), () => declare(shape)),
  };
}

/** The cache key: every input of a spec that can change during a simulation. Node labels are not an input. */
function specCacheKey({ declaration, node, component, membership, ciphers }: WantedSpecInput): string {
  const controlPlanes = controlPlaneNames(declaration);
  const args = declaration.options[componentInfo[component].options].extra_args;
  const image = declaration.images[componentInfo[component].image];
  const member = membership ? membershipText(membership) : '';
  const parts = [component, node.name, image, controlPlanes.join(), args.join(' '), member];
  if (ciphers || declaration.trust) parts.push(ciphers?.join() ?? '', JSON.stringify(declaration.trust));
  return parts.join('|');
}

function membershipText(membership: EtcdMembershipSpec): string {
  return membership.start === 'settled' ? membership.directory : JSON.stringify(membership);
}

interface Lookup<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

function getOrAdd<K, V>(lookup: Lookup<K, V>, key: K, make: () => V): V {
  const found = lookup.get(key);
  if (found !== undefined) return found;
  const made = make();
  lookup.set(key, made);
  return made;
}
