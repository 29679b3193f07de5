/** Serialises the calls that access one node's files. */
export interface CallQueue {
  /** Runs the call after all earlier calls have finished. */
  enqueue: <T>(call: () => Promise<T>) => Promise<T>;
  /**
   * Queues the call, unless an earlier `enqueueShared` call has not started yet. Then the caller gets that call's result instead.
   */
  enqueueShared: (call: () => Promise<void>) => Promise<void>;
}

export function createCallQueue(): CallQueue {
  let last: Promise<unknown> = Promise.resolve();
  let pendingShared: Promise<void> | undefined;
  const enqueue = <T>(call: () => Promise<T>): Promise<T> => {
    const result = last.then(call, call);
    last = result.catch(() => undefined);
    return result;
  };
  return {
    enqueue,
    enqueueShared: (call) => {
      pendingShared ??= enqueue(() => {
        pendingShared = undefined;
        return call();
      });
      return pendingShared;
    },
  };
}
