/**
 * Returns the fencing epoch that follows `last`: the current Unix time in seconds, or `last + 1` if that is higher. Using the time keeps
 * the new epoch above the epochs recorded on the nodes (in container labels and files), even after the management etcd was restored from
 * an old backup.
 */
export function nextEpoch(last: number | undefined, now: Date): number {
  return Math.max((last ?? 0) + 1, Math.floor(now.getTime() / 1000));
}
