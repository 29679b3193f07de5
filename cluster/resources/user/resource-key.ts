import type { KubernetesObject } from '../kubernetes-object.ts';

/** Identifies a user-defined object, independently of its API version. */
export interface ResourceName {
  /** Empty for the core API. */
  group: string;
  kind: string;
  namespace?: string;
  name: string;
}

/** `group/kind/namespace/name`: a unique string for each object. The core group and a missing namespace are written as `-`. */
export type ResourceKey = string;

const none = '-';

/** The group of an API version: `apps` for `apps/v1`, empty for `v1`. */
export function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
}

export function resourceKey({
  apiVersion,
  kind,
  metadata,
}: Pick<KubernetesObject, 'apiVersion' | 'kind' | 'metadata'>) {
  const { namespace, name } = metadata;
  return resourceKeyOfName({ group: groupOf(apiVersion), kind, name, ...(namespace !== undefined && { namespace }) });
}

export function resourceKeyOfName({ group, kind, namespace, name }: ResourceName): ResourceKey {
  return [group || none, kind, namespace ?? none, name].join('/');
}

/** The parts of a key. No part contains a slash. */
export function parseResourceKey(key: ResourceKey): ResourceName {
  const [group = none, kind = '', namespace = none, name = ''] = key.split('/');
  return { group: group === none ? '' : group, kind, name, ...(namespace !== none && { namespace }) };
}

/** Formats a key for messages, e.g. `Deployment web/api`, `Widget.example.com default/a` or `Namespace web`. */
export function describeResource(key: ResourceKey): string {
  const { group, kind, namespace, name } = parseResourceKey(key);
  const omitGroup = !group.includes('.') || group.endsWith('.k8s.io');
  return `${omitGroup ? kind : `${kind}.${group}`} ${namespace === undefined ? name : `${namespace}/${name}`}`;
}

export function resourceListText(keys: ResourceKey[]): string {
  const [first = ''] = keys;
  return keys.length === 1
    ? describeResource(first)
    : `${keys.length} resources, starting with ${describeResource(first)}`;
}
