import { nameOf, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { AppliedResource } from '../../cluster/resources/user/applied.ts';
import { CkeError } from '../../cluster/errors.ts';
import { closestName } from '../../cluster/declaration/suggestion.ts';
import type { Definitions } from './given-resources.ts';

/** State of a resource, according to the records in the management etcd. */
export interface ResourceState {
  key: ResourceKey;
  state: 'applied' | 'to be applied' | 'refused' | 'to be deleted';
  because?: string;
  by?: string;
  at?: string;
}

/** Returns the state of each resource that is defined or still has to be deleted, sorted by key. */
export function statesOf(defined: Definitions, applied: ReadonlyMap<ResourceKey, AppliedResource>): ResourceState[] {
  const wanted = [...defined].map(([key, { resource, revision }]): ResourceState => {
    const known = applied.get(key);
    const { by, at } = resource;
    if (known?.refused?.revision === revision) return { key, state: 'refused', because: known.refused.because, by, at };
    return { key, state: known?.revision === revision ? 'applied' : 'to be applied', by, at };
  });
  const unwanted = [...applied]
    .filter(([key]) => !defined.has(key))
    .map(([key, { refused }]): ResourceState => ({
      key,
      state: 'to be deleted',
      ...(refused && { because: refused.because }),
    }));
  return [...wanted, ...unwanted].toSorted((a, b) => (a.key < b.key ? -1 : 1));
}

/**
 * Finds the resource that the user named by kind and `[NAMESPACE/]NAME`. The kind is case-insensitive, and its API group is optional.
 * @throws CkeError InvalidRequest when no resource matches, or several do
 */
export function findNamedResource(known: readonly ResourceKey[], kind: string, place: string): ResourceKey {
  const [name = '', namespace] = place.split('/').toReversed();
  const found = known.filter((key) => {
    const one = nameOf(key);
    const kinds = [one.kind, `${one.kind}.${one.group}`].map((text) => text.toLowerCase());
    const inNamespace = namespace === undefined || one.namespace === namespace;
    return kinds.includes(kind.toLowerCase()) && one.name === name && inNamespace;
  });
  const [only, ...others] = found;
  if (only !== undefined && others.length === 0) return only;
  const candidates = known.map((key) => `${nameOf(key).kind} ${namespacedNameOf(key)}`);
  const near = closestName(`${kind} ${place}`, candidates);
  throw new CkeError({
    code: 'InvalidRequest',
    message: only === undefined ? `no ${kind} ${place} is defined here` : `which ${kind} ${place}? There are several`,
    ...(only === undefined ? {} : { got: found.map((key) => namespacedNameOf(key)).join(', ') }),
    fix:
      only === undefined && near !== undefined
        ? `did you mean ${near}?`
        : 'cke-client resource list shows all resources',
    remedy: 'never',
  });
}

function namespacedNameOf(key: ResourceKey): string {
  const { namespace, name } = nameOf(key);
  return namespace === undefined ? name : `${namespace}/${name}`;
}
