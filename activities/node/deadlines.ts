/** Deadlines for the parts of talking to a node, in milliseconds. */
export interface Deadlines {
  /** TCP connection. */
  connect: number;
  /** From the first SSH byte until the user is logged in. */
  handshake: number;
  /** Opening one channel, or running the diagnostic command. */
  channel: number;
  /** Longest silence within a streamed answer (archives, pulls). */
  idle: number;
  /** One ordinary Docker call, from the request to the end of the answer. */
  call: number;
  /** Listing containers, which decides whether a node counts as observable. */
  list: number;
  /** One image pull. */
  pull: number;
  /** Interval after which an open connection checks whether the private key has changed. */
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

/** Thrown by `within`. The caller turns it into an error that fits. */
export class DeadlineExceeded extends Error {
  readonly milliseconds: number;

  constructor(milliseconds: number) {
    super(`no answer within ${milliseconds / 1000} s`);
    this.name = 'DeadlineExceeded';
    this.milliseconds = milliseconds;
  }
}

const parts = 10;

/**
 * Settles as `promise` does, or throws DeadlineExceeded after `milliseconds`. The deadline is counted in ten timer ticks, so a period in
 * which this process is too busy to read an answer costs one tick at most. Ticks at which `isHeldUp` returns true don't count.
 */
export function within<T>(
  milliseconds: number,
  promise: Promise<T>,
  isHeldUp: () => boolean = () => false,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let left = parts;
    const timer = setInterval(() => {
      if (isHeldUp()) return;
      left -= 1;
      if (left > 0) return;
      clearInterval(timer);
      reject(new DeadlineExceeded(milliseconds));
    }, milliseconds / parts);
    promise.then(resolve, reject).finally(() => clearInterval(timer));
  });
}
