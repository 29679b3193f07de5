import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { DeadlineExceeded, within, type Deadlines } from './deadlines.ts';
import { unreachable } from './node-errors.ts';
import type { NodeTarget } from './target.ts';

/** Milliseconds to wait for sshd to send its version unprompted. Some proxies wait for the client's version first. */
const greetingMilliseconds = 1_000;

/**
 * Opens a stream for a login, once the server has shown that it answers: a frozen machine still accepts TCP connections. Needs no keys.
 * Throws CkeError NodeUnreachable.
 */
export async function openWhenGreeted(
  open: () => Promise<Duplex>,
  { target, deadlines }: { target: NodeTarget; deadlines: Deadlines },
): Promise<Duplex> {
  const stream = await open();
  if (await isHeard(stream, greetingMilliseconds)) return stream;
  stream.write('SSH-2.0-cke\r\n');
  const answers = await isHeard(stream, deadlines.handshake);
  stream.destroy();
  if (answers) return open();
  // The same message as ssh2's, so that the node's blocker stays the same.
  throw unreachable(target, 'Timed out while waiting for handshake');
}

/**
 * Whether the server sends something in time; consumes no data. A stream that ends or breaks counts as heard: the login then finds out
 * why.
 */
function isHeard(stream: Duplex, milliseconds: number): Promise<boolean> {
  return within(milliseconds, once(stream, 'readable')).then(
    () => true,
    (error: unknown) => !(error instanceof DeadlineExceeded),
  );
}
