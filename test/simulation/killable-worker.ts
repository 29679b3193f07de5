/** After this many seconds without a heartbeat, Temporal gives an activity to another worker. */
const heartbeatTimeoutSeconds = 10;

type Call = (...input: never[]) => Promise<unknown>;

/** Simulates a Temporal worker that is killed at some point, and the worker that takes over. */
export interface KillableWorker {
  /** The names of the calls that have completed. */
  calls: string[];
  /**
   * Wraps a port (an object whose methods access the outside world), so that the worker can be killed after any method call. That call
   * takes effect, but never returns.
   */
  killable<T extends object>(port: T): T;
  /** Wraps activities. If the worker is killed during an activity, the next worker reruns that activity from the start. */
  withRetry<T extends object>(activities: T): T;
}

/** The worker is killed after call number `killAfterCall`, counted from 1 across all ports. */
export function createKillableWorker(killAfterCall: number, sleep: (seconds: number) => Promise<void>): KillableWorker {
  const calls: string[] = [];
  const death = Promise.withResolvers<'killed'>();
  return {
    calls,
    killable: (port) =>
      wrapMethods(port, (name, call) => async (...input) => {
        const answer = await call(...input);
        if (calls.push(name) !== killAfterCall) return answer;
        death.resolve('killed');
        return new Promise(() => undefined);
      }),
    withRetry: (activities) =>
      wrapMethods(activities, (_name, activity) => async (...input) => {
        if (calls.length >= killAfterCall) return activity(...input);
        if ((await Promise.race([activity(...input), death.promise])) !== 'killed') return undefined;
        await sleep(heartbeatTimeoutSeconds);
        return activity(...input);
      }),
  };
}

function wrapMethods<T extends object>(port: T, wrap: (name: string, call: Call) => Call): T {
  return Object.fromEntries(Object.entries(port).map(([name, call]) => [name, wrap(name, call as Call)])) as T;
}
