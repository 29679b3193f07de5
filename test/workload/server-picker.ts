/** The servers that clients can use, some of which may be down. A server that did not answer is avoided for a while. */
export interface ServerPicker<T> {
  /** Picks a random server, preferring servers that have not failed recently. */
  pick(): T;
  shun(door: T): void;
}

const shunMilliseconds = 3_000;

export function createServerPicker<T>(all: readonly T[]): ServerPicker<T> {
  const shunned = new Map<T, number>();
  return {
    pick() {
      const now = Date.now();
      const open = all.filter((door) => now - (shunned.get(door) ?? 0) >= shunMilliseconds);
      const from = open.length > 0 ? open : all;
      const door = from[Math.floor(Math.random() * from.length)];
      if (door === undefined) throw new Error('there is no server to ask');
      return door;
    },
    shun: (door) => void shunned.set(door, Date.now()),
  };
}
