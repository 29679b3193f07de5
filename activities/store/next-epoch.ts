/**
 * The epoch after `last`: the present time in seconds since 1970, or one more than `last` if that is higher. The new epoch is thus higher
 * than any epoch on the nodes, even after the management etcd was restored from an old backup.
 */
export function nextEpoch(last: number | undefined, now: Date): number {
  return Math.max((last ?? 0) + 1, Math.floor(now.getTime() / 1000));
}
