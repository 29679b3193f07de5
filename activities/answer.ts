import type { z } from 'zod';

/**
 * A server answered, but not in the expected form. The message names the field, e.g. `the field items[0].name is missing`. It never quotes
 * a value, which may be a secret. The caller adds who answered, and to which request.
 */
export class UnreadableAnswer extends Error {}

/** @throws UnreadableAnswer */
export function parseJsonAnswer(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new UnreadableAnswer('it is not JSON');
  }
}

/**
 * Reads an answer of Kubernetes, Docker or Vault. These are Go programs, and Go writes `null` for an empty list, an empty map and an unset
 * field. So wherever the schema rejects a `null`, it is replaced in `answer` with an empty list or map, or is removed.
 * @throws UnreadableAnswer
 */
export function readAnswer<T>(schema: z.ZodType<T>, answer: unknown): T {
  const root = { answer };
  for (;;) {
    const parsed = schema.safeParse(root.answer);
    if (parsed.success) return parsed.data;
    for (const issue of parsed.error.issues) {
      const path = ['answer', ...issue.path];
      const [parent, key] = [path.slice(0, -1).reduce<unknown>(fieldOf, root), path.at(-1) ?? ''];
      const value = fieldOf(parent, key);
      if (value !== null || !isObject(parent)) throw new UnreadableAnswer(describeIssue(issue, value));
      const expected = issue.code === 'invalid_type' ? issue.expected : undefined;
      if (expected === 'array' || expected === 'record') Reflect.set(parent, key, expected === 'array' ? [] : {});
      else Reflect.deleteProperty(parent, key);
    }
  }
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** A field of a value of unknown form. Undefined if the value has no fields. */
export const fieldOf = (value: unknown, name: PropertyKey): unknown =>
  isObject(value) ? Reflect.get(value, name) : undefined;

const typeNames: Record<string, string> = { array: 'a list', record: 'a map', object: 'a map' };

function describeIssue(issue: z.core.$ZodIssue, value: unknown): string {
  const field = issue.path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`)).join('');
  const subject = field === '' ? 'it' : `the field ${field.replace(/^\./, '').slice(0, 120)}`;
  if (value === undefined) return `${subject} is ${field === '' ? 'empty' : 'missing'}`;
  if (issue.code !== 'invalid_type') return `${subject} has an unexpected value`;
  return `${subject} is not ${typeNames[issue.expected] ?? `a ${issue.expected}`}`;
}
