/** The servers that clients can use, some of which may be down. A server that did not answer is avoided for a while. */
export interface ServerPicker<T> {
  /** Picks a random server, preferring servers that have not failed recently. */
  pick(): T;
  markFailed(server: T): void;
}

const shunMilliseconds = 3_000;

export function createServerPicker<T>(all: readonly T[]): ServerPicker<T> {
  const failedAt = new Map<T, number>();
  return {
    pick() {
      const now = Date.now();
      const available = all.filter((server) => now - (failedAt.get(server) ?? 0) >= shunMilliseconds);
      const candidates = available.length > 0 ? available : all;
      const door = candidates[Math.floor(Math.random() * candidates.length)];
      if (door === undefined) throw new Error('there is no server to ask');
      return door;
    },
    markFailed: (server) => void failedAt.set(server, Date.now()),
  };
}
