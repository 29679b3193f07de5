interface HedgeInput<S, T> {
  /** The servers, in the order in which they are asked; at least one. */
  servers: readonly S[];
  /** If no answer arrives within this many milliseconds, the next server is queried in parallel. */
  patience: number;
  /** Reads from one server. A read with several requests calls `progress` after each response, to restart the `patience` timer. */
  ask: (server: S, progress: () => void) => Promise<T>;
  /** Whether a failure is a final answer, which every server would give. */
  isAnswer: (failure: unknown) => boolean;
}

/**
 * Performs a hedged read. Queries the next server as soon as a server fails or is slow, and returns the first successful result. If
 * `isAnswer` accepts a failure, throws that failure at once. If all servers fail, throws the last failure.
 */
export function hedge<S, T>({ servers, patience, ask, isAnswer }: HedgeInput<S, T>): Promise<T> {
  return new Promise((resolve, reject) => {
    let asked = 0;
    let failures = 0;
    let timer: NodeJS.Timeout | undefined;

    const settle = (conclude: () => void) => {
      clearTimeout(timer);
      asked = servers.length;
      conclude();
    };
    const progress = () => {
      clearTimeout(timer);
      if (asked < servers.length) timer = setTimeout(askNext, patience);
    };
    const askNext = () => {
      clearTimeout(timer);
      const server = servers[asked];
      if (server === undefined) return;
      asked += 1;
      progress();
      ask(server, progress).then(
        (result) => settle(() => resolve(result)),
        (failure: Error) => {
          failures += 1;
          if (isAnswer(failure) || failures === servers.length) settle(() => reject(failure));
          else askNext();
        },
      );
    };
    askNext();
  });
}
