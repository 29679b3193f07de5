import { isAttemptOutdated } from '../fence.ts';

/**
 * Deadlines for each phase of communication with a node, in milliseconds. The short deadlines notice a machine that is off. A node that
 * shows signs of life at such a deadline is only slow, and gets the `extra` time on top.
 */
export interface Deadlines {
  /** Establishing the TCP connection. The kernel answers it, so a busy machine is no slower. */
  connect: number;
  /** Longest silence of sshd on a machine that accepts TCP connections. */
  silence: number;
  /** From the TCP connection until the user is logged in. */
  handshake: number;
  /** Opening one channel, or running one short SSH command. */
  channel: number;
  /** Longest silence within an image pull. Docker may report nothing while it extracts a layer. */
  idle: number;
  /** One ordinary Docker call, from the request to the end of the answer. */
  call: number;
  /** Listing containers. A node that misses this deadline and its extra time counts as unobservable. */
  list: number;
  /** One image pull. */
  pull: number;
  /** More time for a node that is alive. `list` is short, because every observation waits for it. `exit` is for a container's whole run. */
  extra: Record<'channel' | 'call' | 'list' | 'exit', number>;
  /** Interval after which an open connection checks whether the SSH login key has been replaced. */
  keyCheck: number;
}

export const defaultDeadlines: Deadlines = {
  connect: 5_000,
  silence: 20_000,
  handshake: 60_000,
  channel: 5_000,
  idle: 5 * 60_000,
  call: 20_000,
  list: 5_000,
  pull: 25 * 60_000,
  extra: { channel: 55_000, call: 160_000, list: 25_000, exit: 280_000 },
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

export interface Patience {
  /** Milliseconds that a node of normal speed needs at most. */
  usual: number;
  /** Further milliseconds for a node that is alive. */
  extra: number;
  /** Throws if the node shows no sign of life. Called repeatedly during the extra time. */
  requireAlive: () => Promise<void>;
  isPaused?: () => boolean;
}

const livenessIntervalMilliseconds = 5_000;

/**
 * Like `awaitWithTimeout`, but waits longer while the node is alive. An outdated activity attempt gets no extra time, so a request that
 * still waits for its channel is not sent long after the next attempt has begun (E-04).
 * @throws DeadlineExceeded with the whole time, or the error of `requireAlive`
 */
export async function awaitWhileAlive<T>(
  promise: Promise<T>,
  { usual, extra, requireAlive, isPaused }: Patience,
): Promise<T> {
  const dead = Promise.withResolvers<never>();
  const outcome = Promise.race([promise, dead.promise]);
  const settled = Promise.allSettled([outcome]);
  let waited = 0;
  for (let period = usual; ; period = Math.min(usual, livenessIntervalMilliseconds)) {
    if (await awaitWithTimeout(period, settled, isPaused).catch(() => false)) return outcome;
    waited += period;
    if (waited >= usual + extra || isAttemptOutdated()) throw new DeadlineExceeded(waited);
    requireAlive().catch(dead.reject);
  }
}
