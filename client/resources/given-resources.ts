import { canonicalJson } from '../../cluster/canonical.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { addonOf } from '../../cluster/resources/user/addon.ts';
import { isSecret } from '../../cluster/resources/user/definition.ts';
import { parseResourceKey, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { StoredResource } from '../../activities/resources/resource-store.ts';
import { differences } from '../../cluster/declaration/differences.ts';
import type { Session } from '../session/session.ts';

/** How the definitions read from files differ from the stored definitions. */
export interface ResourceChanges {
  created: ResourceKey[];
  /** Changed objects, with a line for each changed field. For a Secret's data, the lines show the keys but never the values. */
  changed: { key: ResourceKey; lines: string[] }[];
  unchanged: ResourceKey[];
  /**
   * Objects that are stored, but not among the given definitions. Objects of add-ons are left out, because the declaration manages them.
   */
  others: ResourceKey[];
}

export type Definitions = ReadonlyMap<ResourceKey, { resource: StoredResource; revision: string }>;

/** Splits a Secret into the object, which the management etcd stores, and its data, which Vault stores. */
export function splitSecret(object: KubernetesObject): { object: KubernetesObject; content?: Record<string, string> } {
  if (!isSecret(object)) return { object };
  const { data, stringData, ...rest } = object;
  const encodedStringData = Object.entries(toStringRecord(stringData)).map(([key, value]) => [
    key,
    Buffer.from(value).toString('base64'),
  ]);
  return { object: rest, content: { ...toStringRecord(data), ...Object.fromEntries(encodedStringData) } };
}

function toStringRecord(value: unknown): Record<string, string> {
  if (typeof value !== 'object' || value === null) return {};
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, String(one ?? '')]));
}

/** Compares the desired objects with the stored definitions, and each Secret's data with the data in Vault. */
export async function diffDefinitions(
  session: Session,
  {
    cluster,
    desired,
    stored,
  }: { cluster: string; desired: ReadonlyMap<ResourceKey, KubernetesObject>; stored: Definitions },
): Promise<ResourceChanges> {
  const changes: ResourceChanges = { created: [], changed: [], unchanged: [], others: [] };
  for (const [key, definition] of desired) {
    const current = stored.get(key)?.resource;
    const { object, content } = splitSecret(definition);
    const lines =
      current === undefined
        ? []
        : [
            ...differences(current.object, object, ''),
            ...(content === undefined ? [] : await secretDataDiffLines(session, { cluster, key, content, current })),
          ];
    if (current === undefined) changes.created.push(key);
    else if (lines.length > 0) changes.changed.push({ key, lines });
    else changes.unchanged.push(key);
  }
  const userDefined = [...stored].filter(([, { resource }]) => addonOf(resource.object) === undefined);
  changes.others.push(...userDefined.flatMap(([key]) => (desired.has(key) ? [] : [key])));
  return changes;
}

interface SecretDataComparison {
  cluster: string;
  key: ResourceKey;
  content: Record<string, string>;
  current: StoredResource;
}

async function secretDataDiffLines(
  session: Session,
  { cluster, key, content, current }: SecretDataComparison,
): Promise<string[]> {
  const inVault = await session.vault().resourceSecret({ cluster, ...secretNamespaceAndName(key) });
  const before = inVault?.data ?? {};
  // An interrupted `resource set` may have stored the data in Vault, but not the definition that refers to the new Vault version.
  // So equal data still count as changed if the versions differ.
  if (canonicalJson(before) === canonicalJson(content))
    return inVault?.version === current.secretVersion ? [] : ['~ data: (hidden)'];
  const entries = [...new Set([...Object.keys(before), ...Object.keys(content)])];
  return entries.filter((entry) => before[entry] !== content[entry]).map((entry) => `~ data.${entry}: (hidden)`);
}

/** Returns the namespace and name under which Vault stores the data of a Secret. */
export function secretNamespaceAndName(key: ResourceKey): { namespace: string; name: string } {
  const { namespace = 'default', name } = parseResourceKey(key);
  return { namespace, name };
}

/** Returns the definition of the desired object `wish` for the management etcd. If it is a Secret, first stores its data in Vault. */
export async function prepareDefinition(
  session: Session,
  { cluster, wish, by }: { cluster: string; wish: KubernetesObject; by: string },
): Promise<StoredResource> {
  const { object, content } = splitSecret(wish);
  const at = new Date().toISOString();
  if (content === undefined) return { object, by, at };
  const { namespace = 'default', name } = object.metadata;
  const secretVersion = await session.vault().storeResourceSecret({ cluster, namespace, name, data: content });
  return { object, secretVersion, by, at };
}
