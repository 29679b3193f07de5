import { isMapping } from '../declaration/mapping.ts';

/**
 * The fields that one field manager owns, in the FieldsV1 format of `metadata.managedFields`. Each key is called a token here:
 * - `f:name` is a field.
 * - `k:{…}` is the list entry that has these keys.
 * - `v:…` is a value in a set.
 * - `.` is the enclosing field itself.
 *
 * A field without children is owned as a whole.
 */
export interface FieldSet {
  [token: string]: FieldSet;
}

/** An entry of `managedFields`. */
export interface ManagedFields {
  manager?: string;
  operation?: string;
  fieldsV1?: FieldSet;
}

/** Returns the `managedFields` entries of a live object. */
export function managedFieldsOf(live: unknown): ManagedFields[] {
  if (!isMapping(live) || !isMapping(live['metadata'])) return [];
  const entries = live['metadata']['managedFields'];
  return Array.isArray(entries) ? entries.filter((entry): entry is ManagedFields => isMapping(entry)) : [];
}

/** The token of an item in a keyed list; undefined when the field manager does not own the item. */
export function entryToken(fields: FieldSet | undefined, item: unknown): string | undefined {
  return Object.keys(fields ?? {}).find((token) => token.startsWith('k:') && hasKeys(item, keysOf(token)));
}

/** Whether a list is keyed: its entries are identified by keys, and each entry has its own owner. */
export function isKeyed(fields: FieldSet | undefined): fields is FieldSet {
  return Object.keys(fields ?? {}).some((token) => token.startsWith('k:'));
}

/** Returns the list item that a `k:{…}` or `v:…` token identifies. */
export function itemOf(list: unknown, token: string): unknown {
  if (!Array.isArray(list)) return undefined;
  if (token.startsWith('v:')) return list.find((item) => JSON.stringify(item) === token.slice(2));
  return list.find((item) => hasKeys(item, keysOf(token)));
}

/** Whether `fields` contains the field at `path`, which is a list of tokens. */
export function owns(fields: FieldSet | undefined, path: readonly string[]): boolean {
  let current = fields;
  for (const token of path) {
    if (current === undefined) return false;
    current = current[token];
  }
  return current !== undefined;
}

function keysOf(token: string): Record<string, unknown> {
  const keys: unknown = JSON.parse(token.slice(2));
  return isMapping(keys) ? keys : {};
}

/** Whether `item` has these key values. A key that the item omits matches any value, because the API server fills in a default. */
function hasKeys(item: unknown, keys: Record<string, unknown>): boolean {
  return (
    isMapping(item) && Object.entries(keys).every(([key, value]) => item[key] === undefined || item[key] === value)
  );
}
