import { parseResourceKey, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { AppliedResource } from '../../cluster/resources/user/applied.ts';
import { CkeError } from '../../cluster/errors.ts';
import { closestName } from '../../cluster/declaration/problems/suggestion.ts';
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
    const record = applied.get(key);
    const { by, at } = resource;
    if (record?.refused?.revision === revision)
      return { key, state: 'refused', because: record.refused.because, by, at };
    return { key, state: record?.revision === revision ? 'applied' : 'to be applied', by, at };
  });
  const toDelete = [...applied]
    .filter(([key]) => !defined.has(key))
    .map(([key, { refused }]): ResourceState => ({
      key,
      state: 'to be deleted',
      ...(refused && { because: refused.because }),
    }));
  return [...wanted, ...toDelete].toSorted((a, b) => (a.key < b.key ? -1 : 1));
}

/**
 * Finds the resource that the user named by kind and `[NAMESPACE/]NAME`. The kind is case-insensitive, and its API group is optional.
 * @throws CkeError InvalidRequest when no resource matches, or several do
 */
export function findNamedResource(known: readonly ResourceKey[], kind: string, namespacedName: string): ResourceKey {
  const [name = '', namespace] = namespacedName.split('/').toReversed();
  const found = known.filter((key) => {
    const candidate = parseResourceKey(key);
    const kinds = [candidate.kind, `${candidate.kind}.${candidate.group}`].map((text) => text.toLowerCase());
    const inNamespace = namespace === undefined || candidate.namespace === namespace;
    return kinds.includes(kind.toLowerCase()) && candidate.name === name && inNamespace;
  });
  const [only, ...others] = found;
  if (only !== undefined && others.length === 0) return only;
  const candidates = known.map((key) => `${parseResourceKey(key).kind} ${namespacedNameOf(key)}`);
  const suggestion = closestName(`${kind} ${namespacedName}`, candidates);
  throw new CkeError({
    code: 'InvalidRequest',
    message:
      only === undefined
        ? `no ${kind} ${namespacedName} is defined here`
        : `which ${kind} ${namespacedName}? There are several`,
    ...(only === undefined ? {} : { got: found.map((key) => namespacedNameOf(key)).join(', ') }),
    fix:
      only === undefined && suggestion !== undefined
        ? `did you mean ${suggestion}?`
        : 'cke-client resource list shows all resources',
    remedy: 'never',
  });
}

function namespacedNameOf(key: ResourceKey): string {
  const { namespace, name } = parseResourceKey(key);
  return namespace === undefined ? name : `${namespace}/${name}`;
}
