import { canonicalJson } from '../canonical.ts';
import { changeText, shortList, listDrift } from './drift-text.ts';
import type { FileSpec } from './spec.ts';

/** Describes how a set of files has changed, with one entry per changed file, such as `file <path>: maxPods 110 → 50`. */
export function fileDrift(current: FileSpec[], wanted: FileSpec[]): string[] {
  const before = new Map(current.map((file) => [file.path, file]));
  const after = new Map(wanted.map((file) => [file.path, file]));
  const removed = current.filter(({ path }) => !after.has(path)).map(({ path }) => `file ${path} removed`);
  const addedOrChanged = wanted.flatMap((file) => {
    const old = before.get(file.path);
    if (old === undefined) return [`file ${file.path} added`];
    const difference = contentDrift(old, file);
    return difference === undefined ? [] : [`file ${file.path}: ${difference}`];
  });
  return [...removed, ...addedOrChanged];
}

function contentDrift(current: FileSpec, wanted: FileSpec): string | undefined {
  if (current.content !== wanted.content) return `${current.content} → ${wanted.content}`;
  if (current.content === 'text' && wanted.content === 'text' && current.text !== wanted.text) {
    return textDrift(current.text, wanted.text);
  }
  // Private keys are skipped, because the matching certificate file reports the same change.
  if ('certificate' in current && 'certificate' in wanted && wanted.content !== 'private-key') {
    const difference = fieldDrift(current.certificate, wanted.certificate, ['lifetimeHours', 'renewBeforeHours']);
    if (difference !== undefined) return difference;
  }
  return fieldDrift(current, wanted, ['text', 'certificate', 'path']);
}

function fieldDrift(current: object, wanted: object, ignored: string[]): string | undefined {
  const fields = [...new Set([...Object.keys(current), ...Object.keys(wanted)])].filter(
    (field) => !ignored.includes(field),
  );
  const changes = fields.flatMap((field) => {
    const [before, after] = [Reflect.get(current, field) as unknown, Reflect.get(wanted, field) as unknown];
    if (canonicalJson([before]) === canonicalJson([after])) return [];
    return [`${field} ${changeText(valueText(before), valueText(after))}`];
  });
  return changes.length === 0 ? undefined : shortList(changes);
}

function valueText(value: unknown): string {
  if (value === undefined) return 'none';
  if (Array.isArray(value)) return value.join(',');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/**
 * Describes the lines that differ. An old and a new `key: value` line with the same key are shown as one change. A line-by-line
 * comparison is enough, because our files are block-style YAML or HAProxy configurations.
 */
function textDrift(current: string, wanted: string): string {
  const [change = ''] = listDrift('', contentLines(current), contentLines(wanted), keyOfLine);
  const text = change.replace(/^: /, '');
  return text.replaceAll(/(^|, )([\w.-]+): (.*?) → \2: /g, '$1$2 $3 → ');
}

function contentLines(text: string): string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
}

function keyOfLine(line: string): string {
  const [first = '', second = ''] = line.split(/[:\s]+/);
  return first === 'server' || first === 'timeout' ? `${first} ${second}` : first;
}
