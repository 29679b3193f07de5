interface HedgeInput<S, T> {
  /** The servers, in the order in which they are asked; at least one. */
  servers: readonly S[];
  /** If no answer arrives within this many milliseconds, the next server is queried in parallel. */
  delayMilliseconds: number;
  /** Reads from one server. A read with several requests calls `progress` after each response, to restart the delay. */
  query: (server: S, progress: () => void) => Promise<T>;
  /** Whether every server would fail in the same way, so that querying another server is pointless. */
  isFinalError: (failure: unknown) => boolean;
}

/**
 * Performs a hedged read. Queries the next server as soon as a server fails or is slow, and returns the first successful result. If
 * `isFinalError` accepts a failure, throws that failure at once. If all servers fail, throws the last failure.
 */
export function hedge<S, T>({ servers, delayMilliseconds, query, isFinalError }: HedgeInput<S, T>): Promise<T> {
  return new Promise((resolve, reject) => {
    let nextIndex = 0;
    let failures = 0;
    let timer: NodeJS.Timeout | undefined;

    const finish = (resolveOrReject: () => void) => {
      clearTimeout(timer);
      nextIndex = servers.length;
      resolveOrReject();
    };
    const progress = () => {
      clearTimeout(timer);
      if (nextIndex < servers.length) timer = setTimeout(queryNext, delayMilliseconds);
    };
    const queryNext = () => {
      clearTimeout(timer);
      const server = servers[nextIndex];
      if (server === undefined) return;
      nextIndex += 1;
      progress();
      query(server, progress).then(
        (result) => finish(() => resolve(result)),
        (failure: Error) => {
          failures += 1;
          if (isFinalError(failure) || failures === servers.length) finish(() => reject(failure));
          else queryNext();
        },
      );
    };
    queryNext();
  });
}
