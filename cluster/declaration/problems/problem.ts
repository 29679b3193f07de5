import { looksSecret, kindOfSecretIn } from '../parse/secrets.ts';

/** An error or a warning about a declaration. No field contains a secret. */
export interface Problem {
  /** A stable identifier that programs can match on, such as `unknown-field` or `duplicate-address`. */
  code: string;
  /** JSON pointer into the document; empty for the document itself. */
  path: string;
  /** The value found, redacted, at most 80 characters. */
  got: string;
  /** Describes a valid value. */
  want: string;
  hint: string;
  /** Line number in the file, starting at 1; absent if unknown. */
  line?: number;
}

/**
 * The result of a failed validation rule. It has no path; the caller adds the path with `problemAt`. If `got` is set, it is printed
 * instead of the invalid value.
 */
export interface Finding {
  code: string;
  want: string;
  hint: string;
  got?: string;
}

/** One segment of a path into a document: a key or a list index. */
export type PathStep = string | number;

/** Builds a JSON pointer (RFC 6901) from the keys and indexes of a path. A key that looks like a secret is redacted. */
export function pointer(steps: readonly PathStep[]): string {
  const names = steps.map((step) => (kindOfSecretIn(String(step)) === undefined ? String(step) : '(redacted)'));
  return names.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}

/** Adds the path and the value to a finding. */
export function problemAt(steps: readonly PathStep[], value: unknown, { got, ...finding }: Finding): Problem {
  const { code, want, hint } = finding;
  return { code, path: printable(pointer(steps), 200), got: got ?? redactedValueText(value, steps), want, hint };
}

const MAX_VALUE_LENGTH = 80;

/** Formats a value for an operator: redacts secrets, escapes control characters, and truncates the result to 80 characters. */
export function redactedValueText(value: unknown, steps: readonly PathStep[] = []): string {
  if (value === undefined) return 'nothing';
  if (looksSecret(value, steps)) return '(redacted)';
  if (typeof value === 'number') return String(value);
  if (Array.isArray(value)) return value.length === 0 ? '[]' : `a list of ${value.length}`;
  if (typeof value === 'object' && value !== null) return 'a mapping';
  return printable(JSON.stringify(value), MAX_VALUE_LENGTH);
}

/** Escapes every character that is not printable ASCII, and truncates the text to `maxLength` characters. */
export function printable(text: string, maxLength: number): string {
  const escaped = text.replace(/[^\x20-\x7e]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    return `\\u{${code.toString(16)}}`;
  });
  return escaped.length > maxLength ? `${escaped.slice(0, maxLength - 1)}…` : escaped;
}
