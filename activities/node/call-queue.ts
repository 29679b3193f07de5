/** Serialises the calls that access one node's files. */
export interface CallQueue {
  /** Runs the call after all earlier calls have finished. */
  inTurn: <T>(call: () => Promise<T>) => Promise<T>;
  /**
   * Queues the call, unless a shared call is already waiting in the queue. In that case the caller gets the result of the waiting call.
   */
  shared: (call: () => Promise<void>) => Promise<void>;
}

export function createCallQueue(): CallQueue {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<void> | undefined;
  const inTurn = <T>(call: () => Promise<T>): Promise<T> => {
    const mine = last.then(call, call);
    last = mine.catch(() => undefined);
    return mine;
  };
  return {
    inTurn,
    shared: (call) => {
      next ??= inTurn(() => {
        next = undefined;
        return call();
      });
      return next;
    },
  };
}
