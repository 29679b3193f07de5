/** Returns JSON with sorted keys and without undefined values, so that equal values produce the same text. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(sorted(value));
}

/** Sorts object keys recursively. Undefined values are kept here, because JSON.stringify omits them. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (value === null || typeof value !== 'object') return value;
  const keys = Object.keys(value).toSorted();
  return Object.fromEntries(keys.map((key) => [key, sorted(value[key as keyof typeof value])]));
}

/** Whether two lists have the same entries, ignoring order and duplicates. */
export function sameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.every((one) => b.includes(one)) && b.every((one) => a.includes(one));
}
