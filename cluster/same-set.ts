/** Whether two lists have the same entries, ignoring order and duplicates. */
export function sameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.every((one) => b.includes(one)) && b.every((one) => a.includes(one));
}
