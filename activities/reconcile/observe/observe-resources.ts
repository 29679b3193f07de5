import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { CkeError, describeOnOneLine } from '../../../cluster/errors.ts';
import { findingsOf, type ResourceFindings } from '../../../cluster/resources/user/findings.ts';
import { groupOf, parseResourceKey, type ResourceKey } from '../../../cluster/resources/user/resource-key.ts';
import type { AppliedResource } from '../../../cluster/resources/user/applied.ts';
import type { ListedResources } from '../../resources/listed-resources.ts';
import type { ApiServers } from '../../kubernetes/servers.ts';
import type { ObserveDeps } from './deps.ts';

interface ResourcesInput {
  deps: Pick<ObserveDeps, 'store' | 'kubernetes'>;
  declaration: Declaration;
  servers: ApiServers;
  /** When the observation began, RFC 3339. */
  at: string;
}

/**
 * Observes user-defined Kubernetes objects. Reads the revisions of their definitions and the records of applied objects, then lists the
 * live objects with one request per kind. Returns undefined if no object is defined or applied. Throws only when the management etcd does
 * not answer.
 */
export async function observeResources({
  deps: { store, kubernetes },
  declaration,
  servers,
  at,
}: ResourcesInput): Promise<ResourceFindings | undefined> {
  const [defined, applied] = await Promise.all([
    store.resources.revisions(declaration.name),
    store.resources.applied(declaration.name),
  ]);
  if (defined.size === 0 && applied.size === 0) return undefined;
  const { trusted_rest_mappings: mappings } = declaration;
  const kinds = kindsOf([...applied].filter(([key]) => defined.has(key)));
  const { live, unknown } = await kubernetes
    .listResources({ ...servers, mappings, kinds })
    .catch(markKindsUnknownOnError(kinds));
  return findingsOf({ declaration, at, defined, applied, live, unknown });
}

type Kind = { apiVersion: string; kind: string };

/** Returns the distinct kinds of the applied objects, each with the API version in which it was applied. */
function kindsOf(applied: [ResourceKey, AppliedResource][]): Kind[] {
  const kinds = applied.map(([key, { apiVersion }]): [string, Kind] => {
    const { group, kind } = parseResourceKey(key);
    return [`${group}/${kind}`, { apiVersion, kind }];
  });
  return [...new Map(kinds).values()];
}

function markKindsUnknownOnError(kinds: Kind[]) {
  return (error: unknown): ListedResources => {
    if (!(error instanceof CkeError)) throw error;
    const because = describeOnOneLine(error.complaint);
    const names = kinds.map(({ apiVersion, kind }) => `${groupOf(apiVersion)}/${kind}`);
    return { live: new Map(), unknown: new Map(names.map((name) => [name, because])) };
  };
}
