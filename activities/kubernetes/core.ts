import type { CoreV1Event, V1ConfigMap, V1Namespace, V1Node, V1Pod, V1Secret, V1Taint } from '@kubernetes/client-node';
import { z } from 'zod';
import { fieldManager } from '../../cluster/resources/object-drift.ts';
import { readAnswer } from '../answer.ts';
import { pathOf } from './discovery.ts';
import type { ApiServer } from './servers.ts';

/** An object in its JSON form: dates are strings. */
export type AsJson<T> = T extends Date ? string : T extends object ? { [K in keyof T]: AsJson<T[K]> } : T;

export type Node = AsJson<V1Node>;
export type Pod = AsJson<V1Pod>;
export type Event = AsJson<CoreV1Event>;
export type ConfigMap = AsJson<V1ConfigMap>;
export type NodeTaint = AsJson<V1Taint>;

/** The object types of the core API group, keyed by resource name. */
interface CoreResourceTypes {
  configmaps: ConfigMap;
  events: Event;
  namespaces: AsJson<V1Namespace>;
  nodes: Node;
  pods: Pod;
  secrets: AsJson<V1Secret>;
}

type Server = Pick<ApiServer, 'send'>;

interface ObjectName {
  name: string;
  namespace?: string;
}

interface Selection {
  /** If absent, all namespaces are selected. */
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
  /** Maximum number of objects per page. A page's `continue` token selects the next page. */
  limit?: string;
  continue?: string;
}

interface Page<T> {
  items: T[];
  metadata?: { continue?: string };
}

const pageSchema = z.object({
  metadata: z.object({ continue: z.string().exactOptional() }).exactOptional(),
  items: z.array(z.unknown()),
});

/** Reads one page of a list. The items are trusted to have the type `T`. */
export async function listPage<T>(
  { send }: Server,
  path: string,
  query: Record<string, string> = {},
): Promise<Page<T>> {
  return readAnswer(pageSchema, await send({ method: 'GET', path, query })) as Page<T>;
}

export const corePath = (plural: keyof CoreResourceTypes, objectName: Partial<ObjectName> = {}): string =>
  pathOf({ apiVersion: 'v1', plural, ...objectName });

export function listCore<K extends keyof CoreResourceTypes>(
  server: Server,
  plural: K,
  { namespace, ...query }: Selection = {},
): Promise<Page<CoreResourceTypes[K]>> {
  const path = corePath(plural, namespace === undefined ? {} : { namespace });
  return listPage(server, path, { ...query });
}

export async function readCore<K extends keyof CoreResourceTypes>(
  { send }: Server,
  plural: K,
  objectName: ObjectName,
): Promise<CoreResourceTypes[K]> {
  return (await send({ method: 'GET', path: corePath(plural, objectName) })) as CoreResourceTypes[K];
}

/** Sends a JSON merge patch: `null` removes a field, and a list replaces the existing list. */
export async function patchCore(
  { send }: Server,
  plural: keyof CoreResourceTypes,
  objectName: ObjectName,
  body: object,
): Promise<void> {
  const query = { fieldManager };
  await send({ method: 'PATCH', path: corePath(plural, objectName), query, contentType: mergePatch, body });
}

export const mergePatch = 'application/merge-patch+json';
