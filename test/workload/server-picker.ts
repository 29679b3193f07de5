/** The servers that clients can use, some of which may be down. A server that did not answer is avoided for a while. */
export interface ServerPicker<T> {
  /** Picks a random server, preferring servers that have not failed recently. */
  pick(): T;
  markFailed(server: T): void;
}

const avoidMilliseconds = 3_000;

export function createServerPicker<T>(all: readonly T[]): ServerPicker<T> {
  const failedAt = new Map<T, number>();
  return {
    pick() {
      const now = Date.now();
      const available = all.filter((server) => now - (failedAt.get(server) ?? 0) >= avoidMilliseconds);
      const candidates = available.length > 0 ? available : all;
      const picked = candidates[Math.floor(Math.random() * candidates.length)];
      if (picked === undefined) throw new Error('there is no server to ask');
      return picked;
    },
    markFailed: (server) => void failedAt.set(server, Date.now()),
  };
}
