import { z } from 'zod';
import type { TrustedRestMapping } from '../../cluster/declaration/maintenance.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { readAnswer } from '../answer.ts';
import { isMissing } from './failure.ts';
import type { SendRequest } from './request.ts';

/** The resource name and scope of a kind, which determine its API path. */
export interface ResourceMapping {
  plural: string;
  scope: 'namespaced' | 'cluster';
}

const listSchema = z.object({
  resources: z.array(z.object({ name: z.string(), kind: z.string(), namespaced: z.boolean() })),
});

/** Looks up a kind through API discovery. Results are cached per API version, and are fetched again if the kind is not in the cache. */
export type Discovery = (apiVersion: string, kind: string) => Promise<ResourceMapping | undefined>;

export function discoveryOf(send: SendRequest): Discovery {
  const cache = new Map<string, Map<string, ResourceMapping>>();
  return async (apiVersion, kind) => {
    const found = cache.get(apiVersion)?.get(kind);
    if (found !== undefined) return found;
    const kinds = await kindsOf(send, apiVersion);
    cache.set(apiVersion, kinds);
    return kinds.get(kind);
  };
}

/** Discovery that falls back to the declared `trusted_rest_mappings` for kinds that the API server does not know. */
export function withMappings(discover: Discovery, mappings: readonly TrustedRestMapping[]): Discovery {
  return async (apiVersion, kind) => {
    const found = await discover(apiVersion, kind);
    if (found !== undefined) return found;
    const declared = mappings.find((one) => one.kind === kind && apiVersionOf(one) === apiVersion);
    return declared && { plural: declared.resource, scope: declared.namespaced ? 'namespaced' : 'cluster' };
  };
}

const apiVersionOf = ({ group, version }: TrustedRestMapping): string =>
  group === '' ? version : `${group}/${version}`;

const versionPath = (apiVersion: string): string =>
  apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;

interface PathParts {
  apiVersion: string;
  plural: string;
  /** Absent for all namespaces, or for a cluster-scoped kind. */
  namespace?: string;
  /** The object's name. If absent, the path addresses the whole collection. */
  name?: string;
}

/** The path of an object or of a list, e.g. `/apis/apps/v1/namespaces/default/deployments/web`. */
export function pathOf({ apiVersion, plural, namespace, name }: PathParts): string {
  const namespaceSegments = namespace === undefined ? [] : ['namespaces', namespace];
  const segments = [...namespaceSegments, plural, ...(name === undefined ? [] : [name])];
  return [versionPath(apiVersion), ...segments.map(encodeURIComponent)].join('/');
}

/** The fields that identify an object. */
export type ObjectIdentity = Pick<KubernetesObject, 'apiVersion' | 'kind' | 'metadata'>;

/** Returns an object's API path, or undefined if its kind is unknown. A namespaced object without a namespace is placed in `default`. */
export async function resolveObjectPath(
  discover: Discovery,
  { apiVersion, kind, metadata }: ObjectIdentity,
): Promise<{ path: string; namespace?: string } | undefined> {
  const found = await discover(apiVersion, kind);
  if (found === undefined) return undefined;
  const namespaceField = found.scope === 'namespaced' ? { namespace: metadata.namespace ?? 'default' } : {};
  return {
    path: pathOf({ apiVersion, plural: found.plural, ...namespaceField, name: metadata.name }),
    ...namespaceField,
  };
}

async function kindsOf(send: SendRequest, apiVersion: string): Promise<Map<string, ResourceMapping>> {
  try {
    const { resources } = readAnswer(listSchema, await send({ method: 'GET', path: versionPath(apiVersion) }));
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
