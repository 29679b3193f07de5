import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import type { CkeError } from '../../../cluster/errors.ts';
import { livenessProbeRequest, openChannel } from './channels.ts';
import { awaitWithTimeout, type Deadlines } from '../deadlines.ts';
import { sshTimedOut, unreachable } from '../node-errors.ts';
import type { NodeTarget } from '../target.ts';

/** How long a machine may take to show a sign of life: half of this time for sshd, and then half for the kernel. */
const signOfLifeMilliseconds = 2_000;

interface ProbedServer {
  client: Client;
  target: NodeTarget;
  deadlines: Deadlines;
  /** Opens a new TCP connection to sshd. */
  openStream: () => Promise<Duplex>;
}

/**
 * Checks whether sshd still answers on an open connection, and returns the error if it does not. A machine that is off fails within two
 * seconds. On a saturated machine sshd may stall, but the kernel still accepts a new connection. sshd then gets `deadlines.silence`.
 */
export async function whyNotAlive({
  client,
  target,
  deadlines,
  openStream,
}: ProbedServer): Promise<CkeError | undefined> {
  const began = performance.now();
  const half = Math.min(deadlines.channel, signOfLifeMilliseconds) / 2;
  const probe = openChannel(client, livenessProbeRequest, (answer) => awaitWithTimeout(deadlines.silence, answer));
  const early = await awaitWithTimeout(half, probe).catch(() => undefined);
  if (early) return early.outcome === 'lost' ? unreachable(target, 'the connection broke') : undefined;
  const accepted = openStream().then((stream) => void stream.destroy());
  const isUp = await awaitWithTimeout(half, Promise.any([accepted, probe])).then(
    () => true,
    () => false,
  );
  if (!isUp) return unreachable(target, `sshd stopped answering, and a new TCP connect failed within ${half / 1000} s`);
  return (await probe).outcome === 'lost' ? sshTimedOut(target, 'SSH request', performance.now() - began) : undefined;
}
