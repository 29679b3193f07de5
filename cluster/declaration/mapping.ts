import type { PathStep } from './problems/problem.ts';

/** A YAML mapping that has not been validated yet. */
export type Mapping = Record<string, unknown>;

/**
 * Reports a field that uses the syntax of an older release. Takes the field's path, its value, and the syntax to use instead. `advice`
 * tells the user what to do; the default is to write the replacement.
 */
export type ReportOldSyntax = (path: PathStep[], value: unknown, replacement: string, advice?: string) => void;

export function isMapping(value: unknown): value is Mapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Renames a field in place. */
export function rename(mapping: Mapping, from: string, to: string): void {
  mapping[to] = mapping[from];
  delete mapping[from];
}

/** Looks up a name that a user typed. Unlike `table[name]`, this does not find inherited properties such as `constructor`. */
export const ownEntry = <T>(table: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined;
