import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { DeadlineExceeded, awaitWithTimeout, type Deadlines } from '../deadlines.ts';
import { sshTimedOut } from '../node-errors.ts';
import type { NodeTarget } from '../target.ts';

/** Milliseconds to wait for sshd to send its version unprompted. Some proxies wait for the client's version first. */
const bannerWaitMilliseconds = 1_000;

/**
 * Opens a stream for a login, but returns it only after the server has sent data. A TCP connection alone proves nothing, because a frozen
 * machine still accepts connections. Needs no SSH keys. Throws CkeError NodeUnreachable.
 */
export async function openAndAwaitBanner(
  open: () => Promise<Duplex>,
  { target, deadlines }: { target: NodeTarget; deadlines: Deadlines },
): Promise<Duplex> {
  const stream = await open();
  if (await sendsDataWithin(stream, bannerWaitMilliseconds)) return stream;
  // Send our version to prompt an answer. The login sends its own version, so it then needs a new stream.
  stream.write('SSH-2.0-cke\r\n');
  const hasAnswered = await sendsDataWithin(stream, deadlines.silence);
  stream.destroy();
  if (hasAnswered) return open();
  throw sshTimedOut(target, 'SSH handshake', deadlines.silence);
}

/**
 * Whether the server sends data in time. Consumes no data. Also returns true if the stream ends or breaks, because the login that follows
 * then reports the cause.
 */
function sendsDataWithin(stream: Duplex, milliseconds: number): Promise<boolean> {
  return awaitWithTimeout(milliseconds, once(stream, 'readable')).then(
    () => true,
    (error: unknown) => !(error instanceof DeadlineExceeded),
  );
}
