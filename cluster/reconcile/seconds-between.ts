/** Returns the number of seconds between two ISO 8601 timestamps. */
export function secondsBetween(from: string, to: string): number {
  return Math.round((Date.parse(to) - Date.parse(from)) / 1000);
}
