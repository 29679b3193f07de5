import { fieldManager, objectDrift } from '../../cluster/resources/object-drift.ts';
import { objectKey, type KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { listPage, mergePatch } from './core.ts';
import { type ObjectIdentity, pathOf, resolveObjectPath } from './discovery.ts';
import { isMissing } from './failure.ts';
import type { ApiServer } from './servers.ts';

/** Applies one object with a forced server-side apply. Overwrites the fields that we set, and keeps all other fields. Idempotent. */
export async function applyLiveObject(server: ApiServer, object: KubernetesObject): Promise<void> {
  const query = { fieldManager, force: 'true' };
  const contentType = 'application/apply-patch+yaml';
  await server.send({
    method: 'PATCH',
    path: await requireObjectPath(server, object),
    query,
    contentType,
    body: object,
  });
}

/** Sends `object` as a merge patch to the live object of the same name, with our field manager. */
export async function mergePatchObject(server: ApiServer, object: KubernetesObject): Promise<void> {
  const path = await requireObjectPath(server, object);
  await server.send({ method: 'PATCH', path, query: { fieldManager }, contentType: mergePatch, body: object });
}

/** The live object, or undefined when there is none. */
export async function readLiveObject(server: ApiServer, object: ObjectIdentity): Promise<unknown> {
  try {
    return await server.send({ method: 'GET', path: await requireObjectPath(server, object) });
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

/** If the API server does not know the kind, throws a plain Error. The server pool then tries another API server, which may know it. */
async function requireObjectPath({ discover }: ApiServer, object: ObjectIdentity): Promise<string> {
  const resolved = await resolveObjectPath(discover, object);
  return resolved?.path ?? unknownKind(object);
}

function unknownKind({ apiVersion, kind }: Pick<KubernetesObject, 'apiVersion' | 'kind'>): never {
  throw new Error(`the API server does not know ${kind} of ${apiVersion}`);
}

/** Live objects by their key. */
export type LiveObjects = ReadonlyMap<string, unknown>;

/** Lists the live objects that have `labels` and are of a kind in `wanted`. Sends one request per kind and namespace. */
export async function listLabelledObjects(
  server: ApiServer,
  wanted: readonly KubernetesObject[],
  labels: Readonly<Record<string, string>>,
): Promise<LiveObjects> {
  const selector = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const kinds = new Map(wanted.map((one) => [`${one.apiVersion} ${one.kind} ${one.metadata.namespace ?? ''}`, one]));
  const lists = await Promise.all([...kinds.values()].map((one) => listObjectsOfKind(server, one, selector.join(','))));
  return new Map(lists.flat());
}

async function listObjectsOfKind(
  { send, discover }: ApiServer,
  { apiVersion, kind, metadata: { namespace } }: KubernetesObject,
  labelSelector: string,
): Promise<[string, unknown][]> {
  const { plural } = (await discover(apiVersion, kind)) ?? unknownKind({ apiVersion, kind });
  const path = pathOf({ apiVersion, plural, ...(namespace !== undefined && { namespace }) });
  const { items } = await listPage<KubernetesObject>({ send }, path, { labelSelector });
  return items.map((item) => [objectKey({ kind, metadata: item.metadata }), item]);
}

/** Returns the wanted objects that are missing or differ from their live object, each with the reason. */
export function findOutdatedObjects(
  wanted: readonly KubernetesObject[],
  live: LiveObjects,
): { key: string; because: string }[] {
  return wanted.flatMap((object) => {
    const key = objectKey(object);
    const because = objectDrift(object, live.get(key));
    return because === undefined ? [] : [{ key, because }];
  });
}
