/** Deadlines for each phase of communication with a node, in milliseconds. */
export interface Deadlines {
  /** Establishing the TCP connection. */
  connect: number;
  /** From the first SSH byte until the user is logged in. */
  handshake: number;
  /** Opening one channel, or running one short SSH command. */
  channel: number;
  /** Longest silence within a streamed answer (archives, pulls). */
  idle: number;
  /** One ordinary Docker call, from the request to the end of the answer. */
  call: number;
  /** Listing containers. A node that misses this deadline counts as unobservable. */
  list: number;
  /** One image pull. */
  pull: number;
  /** Interval after which an open connection checks whether the SSH login key has been replaced. */
  keyCheck: number;
}

export const defaultDeadlines: Deadlines = {
  connect: 5_000,
  handshake: 10_000,
  channel: 5_000,
  idle: 60_000,
  call: 20_000,
  list: 5_000,
  pull: 15 * 60_000,
  keyCheck: 5 * 60_000,
};

/** Thrown by `awaitWithTimeout`. The caller converts it into a more specific error. */
export class DeadlineExceeded extends Error {
  readonly milliseconds: number;

  constructor(milliseconds: number) {
    super(`no answer within ${milliseconds / 1000} s`);
    this.name = 'DeadlineExceeded';
    this.milliseconds = milliseconds;
  }
}

const ticksPerDeadline = 10;

/**
 * Returns the result of `promise`, or throws DeadlineExceeded after `milliseconds`.
 * The time is counted in ten ticks of an interval timer. Node.js drops missed ticks, so if this process stalls, however long, the stall
 * uses up at most a tenth of the time. A tick does not count if `isPaused` returns true.
 */
export function awaitWithTimeout<T>(
  milliseconds: number,
  promise: Promise<T>,
  isPaused: () => boolean = () => false,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let ticksLeft = ticksPerDeadline;
    const timer = setInterval(() => {
      if (isPaused()) return;
      ticksLeft -= 1;
      if (ticksLeft > 0) return;
      clearInterval(timer);
      reject(new DeadlineExceeded(milliseconds));
    }, milliseconds / ticksPerDeadline);
    promise.then(resolve, reject).finally(() => clearInterval(timer));
  });
}
