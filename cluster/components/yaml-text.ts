import type { Json } from '../declaration/service-options.ts';

/**
 * Formats a JSON value as block-style YAML, and preserves the order of keys. No library is used, so that workflow code may import this.
 */
export function blockYaml(value: Json): string {
  return isInline(value) ? `${scalar(value)}\n` : `${lines(value).join('\n')}\n`;
}

function lines(value: Collection): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listItemLines(item, '- '));
  return Object.entries(value).flatMap(([key, inner]) => {
    const name = scalar(key);
    if (isInline(inner)) return [`${name}: ${scalar(inner)}`];
    return [`${name}:`, ...lines(inner).map((line) => `  ${line}`)];
  });
}

function listItemLines(item: Json, prefix: string): string[] {
  if (isInline(item)) return [prefix + scalar(item)];
  return lines(item).map((line, index) => (index === 0 ? prefix : '  ') + line);
}

type Collection = Json[] | { [key: string]: Json };

/** Whether the value is a scalar or an empty collection. Neither has a block form in YAML. */
function isInline(value: Json): value is Exclude<Json, Collection> {
  return value === null || typeof value !== 'object' || Object.keys(value).length === 0;
}

function scalar(value: Json): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  return isPlain(value) ? value : JSON.stringify(value);
}

/** Whether every YAML parser reads the text as a string even without quotes. */
function isPlain(text: string): boolean {
  if (!/^[A-Za-z/][A-Za-z0-9_./@-]*( [A-Za-z0-9_./@-]+)*$/.test(text)) return false;
  return !/^(true|false|yes|no|on|off|null|y|n)$/i.test(text);
}
