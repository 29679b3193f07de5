/** One row of the result table: our measurement, and the original CKE's figure in the same kind of lab. */
export interface Figure {
  what: string;
  ours: string;
  /** CKE 1.35.4 on the same machine, at its default interval of one minute unless the text names another interval. */
  cke?: string;
  goal?: string;
}

/** The `share`-quantile (0.5 is the median) of measured values, by nearest rank. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.max(0, Math.ceil(share * sorted.length) - 1))] ?? Number.NaN;
}

export const secondsText = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(1)} s`;

export const roundedText = (value: number, unit: string): string => `${Math.round(value)} ${unit}`;

/** `p50 / p95` of durations in milliseconds. */
export function p50AndP95Text(
  durations: readonly number[],
  format: (milliseconds: number) => string = secondsText,
): string {
  return `${format(quantile(durations, 0.5))} / ${format(quantile(durations, 0.95))}`;
}
