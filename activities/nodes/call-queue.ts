/** Serialises the calls that access one node's files. */
export interface CallQueue {
  /** Runs the call after all earlier calls have finished. */
  enqueue: <T>(call: () => Promise<T>) => Promise<T>;
  /**
   * If an earlier `enqueueShared` call is still waiting to start, returns that call's result. Otherwise queues this call.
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
