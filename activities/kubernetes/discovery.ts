import { z } from 'zod';
import type { TrustedRestMapping } from '../../cluster/declaration/maintenance.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { isMissing } from './failure.ts';
import type { ApiServer } from './servers.ts';

/** API path of a kind. */
export interface KindPath {
  plural: string;
  scope: 'namespaced' | 'cluster';
}

const listSchema = z.object({
  resources: z.array(z.object({ name: z.string(), kind: z.string(), namespaced: z.boolean() })),
});

/** The kinds that an API server serves, by API version; read again when a kind is missing. */
export type Discovery = (apiVersion: string, kind: string) => Promise<KindPath | undefined>;

export function discoveryOf(send: ApiServer['send']): Discovery {
  const known = new Map<string, Map<string, KindPath>>();
  return async (apiVersion, kind) => {
    const found = known.get(apiVersion)?.get(kind);
    if (found !== undefined) return found;
    const kinds = await kindsOf(send, apiVersion);
    known.set(apiVersion, kinds);
    return kinds.get(kind);
  };
}

/** Discovery that falls back to the declared `trusted_rest_mappings` for kinds that the API server does not know. */
export function withMappings(discover: Discovery, mappings: readonly TrustedRestMapping[]): Discovery {
  return async (apiVersion, kind) => {
    const found = await discover(apiVersion, kind);
    if (found !== undefined) return found;
    const declared = mappings.find((one) => one.kind === kind && versionOf(one) === apiVersion);
    return declared && { plural: declared.resource, scope: declared.namespaced ? 'namespaced' : 'cluster' };
  };
}

const versionOf = ({ group, version }: TrustedRestMapping): string => (group === '' ? version : `${group}/${version}`);

const versionPath = (apiVersion: string): string =>
  apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;

interface Located {
  apiVersion: string;
  plural: string;
  /** Absent for all namespaces, or for a cluster-scoped kind. */
  namespace?: string;
  /** Name of an object. Without a name, the path is that of the list. */
  name?: string;
}

/** The path of an object or of a list, e.g. `/apis/apps/v1/namespaces/default/deployments/web`. */
export function pathOf({ apiVersion, plural, namespace, name }: Located): string {
  const within = namespace === undefined ? [] : ['namespaces', namespace];
  const words = [...within, plural, ...(name === undefined ? [] : [name])];
  return [versionPath(apiVersion), ...words.map(encodeURIComponent)].join('/');
}

/** The fields that identify an object. */
export type Named = Pick<KubernetesObject, 'apiVersion' | 'kind' | 'metadata'>;

/** Path of an object, in the namespace `default` unless it names another; undefined when its kind is unknown. */
export async function placeOf(
  discover: Discovery,
  { apiVersion, kind, metadata }: Named,
): Promise<{ path: string; namespace?: string } | undefined> {
  const found = await discover(apiVersion, kind);
  if (found === undefined) return undefined;
  const within = found.scope === 'namespaced' ? { namespace: metadata.namespace ?? 'default' } : {};
  return { path: pathOf({ apiVersion, plural: found.plural, ...within, name: metadata.name }), ...within };
}

async function kindsOf(send: ApiServer['send'], apiVersion: string): Promise<Map<string, KindPath>> {
  try {
    const { resources } = listSchema.parse(await send({ method: 'GET', path: versionPath(apiVersion) }));
    return new Map(
      resources
        .filter(({ name }) => !name.includes('/'))
        .map(({ name, kind, namespaced }) => [kind, { plural: name, scope: namespaced ? 'namespaced' : 'cluster' }]),
    );
  } catch (error) {
    if (isMissing(error)) return new Map();
    throw error;
  }
}
