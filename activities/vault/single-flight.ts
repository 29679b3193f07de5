/**
 * Lets concurrent callers for the same cluster share one read. For example, 1,000 simultaneous SSH logins read the key from Vault once.
 */
export function singleFlightByCluster<T>(read: (cluster: string) => Promise<T>): (cluster: string) => Promise<T> {
  const inFlight = new Map<string, Promise<T>>();
  return (cluster) => {
    const known = inFlight.get(cluster);
    if (known !== undefined) return known;
    const reading = read(cluster).finally(() => inFlight.delete(cluster));
    inFlight.set(cluster, reading);
    return reading;
  };
}
