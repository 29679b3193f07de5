import { z } from 'zod';
import type { Finding, PathStep } from '../problems/problem.ts';

/** A validation error in a part of a value. `at` is the path of that part. */
export interface PathFinding {
  at: PathStep[];
  finding: Finding;
}

/** An object schema that refuses unknown keys. Its error message lists the known keys, so `schemaProblems` can suggest one. */
export function strict<Shape extends z.core.$ZodLooseShape>(shape: Shape) {
  return z.strictObject(shape, {
    error: (issue) => (issue.code === 'unrecognized_keys' ? Object.keys(shape).join(' ') : undefined),
  });
}

/** Adds a validation rule to a schema. The rule reports at most one problem, for the value as a whole. */
export function withRule<Schema extends z.ZodType>(
  schema: Schema,
  validate: (value: z.output<Schema>) => Finding | undefined,
): Schema {
  return withPathRule(schema, (value) => {
    const finding = validate(value);
    return finding === undefined ? [] : [{ at: [], finding }];
  });
}

/** Adds a validation rule to a schema. The rule may report several problems, each with a path inside the value. */
export function withPathRule<Schema extends z.ZodType>(
  schema: Schema,
  validate: (value: z.output<Schema>) => PathFinding[],
): Schema {
  return schema.superRefine((value, context) => {
    for (const { at, finding } of validate(value))
      context.addIssue({ code: 'custom', message: finding.want, path: at, params: { finding } });
  });
}

/** Inclusive bounds of a number: `least` is the minimum and `most` is the maximum. */
export interface Bounds {
  least: number;
  most: number;
}

export function intBetween({ least, most }: Bounds) {
  return z.int().min(least).max(most);
}

export function numberBetween({ least, most }: Bounds) {
  return z.number().min(least).max(most);
}

/** Schema of a string that must match `pattern`. `want` describes the pattern in error messages. */
export function patternSchema(pattern: RegExp, { want, hint }: { want: string; hint: string }) {
  return withRule(z.string(), (value) => (pattern.test(value) ? undefined : { code: 'invalid-text', want, hint }));
}

/** Reports each entry whose `field` has the same value as in an earlier entry. */
export function duplicateFindings<K extends string>(
  list: readonly Readonly<Record<K, string>>[],
  field: K,
  finding: Finding,
): PathFinding[] {
  return list.flatMap((entry, index) =>
    list.findIndex((one) => one[field] === entry[field]) === index ? [] : [{ at: [index, field], finding }],
  );
}

/** Schema for the name of an entry in the cluster's Vault KV store. */
export function vaultEntryNameSchema() {
  return patternSchema(/^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/, {
    want: 'the name of an entry',
    hint: 'letters, digits, _ and -',
  });
}

/** Schema of a command line: a list of arguments without control characters. */
export const argv = z
  .array(
    withRule(z.string(), (word) =>
      /\p{Cc}/u.test(word)
        ? { code: 'control-character', want: 'printable text', hint: 'remove the control character' }
        : undefined,
    ),
  )
  .max(100);
