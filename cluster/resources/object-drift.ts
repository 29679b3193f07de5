import { isMapping } from '../declaration/mapping.ts';
import { entryToken, isKeyed, itemOf, managedFieldsOf, owns, type FieldSet, type ManagedFields } from './field-set.ts';
import type { KubernetesObject } from './kubernetes-object.ts';

/** Our field manager name for server-side apply. */
export const fieldManager = 'cke';

/** Whether an entry of `managedFields` comes from our server-side apply. */
export const isOurApplyEntry = ({ manager, operation }: Pick<ManagedFields, 'manager' | 'operation'>): boolean =>
  manager === fieldManager && operation === 'Apply';

/** A field's path in an object. */
interface ObjectField {
  /** The path for messages, such as `spec.replicas`. */
  text: string;
  /** The path as keys of `managedFields`, such as `f:spec`, `f:replicas`. */
  tokens: readonly string[];
}

interface Difference {
  because: string;
  tokens: readonly string[];
}

const root: ObjectField = { text: '', tokens: [] };

/**
 * Describes how a live object differs from the wanted object, or returns undefined if they match. There are two kinds of drift:
 * - A field that we set has a different value. The description then names the field manager that changed it.
 * - We still own a field that the wanted object no longer has.
 *
 * Fields of other field managers are ignored, including entries that they add to a list that is merged by key.
 */
export function objectDrift(wanted: KubernetesObject, live: unknown): string | undefined {
  if (live === undefined) return 'it is missing';
  const managers = managedFieldsOf(live);
  const ours = managers.find(isOurApplyEntry)?.fieldsV1;
  if (ours === undefined) return 'it was made by somebody else';
  // Skip `apiVersion` and `kind`: `managedFields` never lists them, and the items in a list response omit them.
  const { apiVersion: _version, kind: _kind, ...fields } = wanted;
  const found = difference(fields, { live, ours }, root) ?? findStaleOwnedField(fields, ours, root);
  if (found === undefined) return undefined;
  const otherManager = managers.find((one) => one.manager !== fieldManager && owns(one.fieldsV1, found.tokens));
  return otherManager?.manager === undefined ? found.because : `${found.because} (set by ${otherManager.manager})`;
}

interface LiveValue {
  live: unknown;
  /** The part of our `managedFields` entry that lists the fields we own within this value. */
  ours: FieldSet | undefined;
}

function difference(wanted: unknown, actual: LiveValue, field: ObjectField): Difference | undefined {
  const { live } = actual;
  const { text, tokens } = field;
  if (Array.isArray(wanted)) return listDifference(wanted, actual, field);
  if (isMapping(wanted)) {
    if (!isMapping(live)) return { because: `${text} is missing`, tokens };
    return firstDifference(Object.entries(wanted), ([key, value]) =>
      value === undefined
        ? undefined
        : difference(value, { live: live[key], ours: actual.ours?.[`f:${key}`] }, childField(field, key)),
    );
  }
  return wanted === live
    ? undefined
    : { because: `${text} is ${formatValue(live)} instead of ${formatValue(wanted)}`, tokens };
}

function listDifference(wanted: unknown[], { live, ours }: LiveValue, field: ObjectField): Difference | undefined {
  const { text, tokens } = field;
  if (!Array.isArray(live)) return { because: `${text} is missing`, tokens };
  if (isKeyed(ours))
    return firstDifference([...wanted.entries()], ([index, value]) => {
      const token = entryToken(ours, value);
      const item = token && itemOf(live, token);
      if (token === undefined || item === undefined) return { because: `${text}[${index}] is missing`, tokens };
      const itemField = { text: `${text}[${index}]`, tokens: [...tokens, token] };
      return difference(value, { live: item, ours: ours[token] }, itemField);
    });
  if (live.length !== wanted.length)
    return { because: `${text} has ${live.length} entries instead of ${wanted.length}`, tokens };
  return firstDifference([...wanted.entries()], ([index, value]) =>
    difference(value, { live: live[index], ours: undefined }, { text: `${text}[${index}]`, tokens }),
  );
}

/** Finds a field that we still own but no longer set. The next apply removes that field. */
function findStaleOwnedField(wanted: unknown, ours: FieldSet, field: ObjectField): Difference | undefined {
  return firstDifference(Object.keys(ours), (token) => {
    if (token === '.') return undefined;
    const isField = token.startsWith('f:');
    const value = isField ? (isMapping(wanted) ? wanted[token.slice(2)] : undefined) : itemOf(wanted, token);
    const text = isField ? childField(field, token.slice(2)).text : `${field.text}[${token.slice(2)}]`;
    const tokens = [...field.tokens, token];
    if (value === undefined) return { because: `${text} is not wanted any more`, tokens };
    return findStaleOwnedField(value, ours[token] ?? {}, { text, tokens });
  });
}

const childField = ({ text, tokens }: ObjectField, key: string): ObjectField => ({
  text: text === '' ? key : `${text}.${key}`,
  tokens: [...tokens, `f:${key}`],
});

function firstDifference<T>(items: T[], compare: (item: T) => Difference | undefined): Difference | undefined {
  for (const item of items) {
    const found = compare(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function formatValue(value: unknown): string {
  if (value === undefined) return 'missing';
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
