interface HedgeInput<S, T> {
  /** The servers, in the order in which they are asked; at least one. */
  servers: readonly S[];
  /** Milliseconds without an answer after which the next server is asked as well. */
  patience: number;
  /** A read that consists of several requests calls `progress` after each answer, which restarts the `patience` timer. */
  ask: (server: S, progress: () => void) => Promise<T>;
  /** Whether a failure is a final answer, which every server would give. */
  isAnswer: (failure: unknown) => boolean;
}

/**
 * Reads from several servers without waiting for silent ones: the next server is asked at once when one fails, and in parallel when one is
 * slow. The first answer wins. Throws a final failure at once, or else the last failure.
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
