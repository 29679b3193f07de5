import type { Client, ClientChannel } from 'ssh2';
import { CkeError } from '../../../cluster/errors.ts';
import { asError } from './dial.ts';

/** A function that requests a channel from ssh2. */
export type ChannelRequest = (
  client: Client,
  done: (error: Error | undefined, channel: ClientChannel) => void,
) => unknown;

/**
 * The result of opening a channel. `refused` means that the server rejected the request. `lost` means that the server did not answer, so
 * the connection is dead. `by` says whether sshd forbade the channel, or the target port refused sshd's connection.
 */
export type OpenChannelResult =
  | { outcome: 'open'; client: Client; channel: ClientChannel }
  | { outcome: 'refused'; client: Client; because: string; by: 'sshd' | 'the port' }
  | { outcome: 'lost'; client: Client; because: string };

/** SSH_OPEN_CONNECT_FAILED (RFC 4254): sshd allowed the forwarding, but could not connect to the target. */
const connectFailed = 2;

/** A liveness probe: asks sshd to forward to `/`, which is not a socket. sshd refuses at once, and the refusal proves that it is alive. */
export const livenessProbeRequest: ChannelRequest = (client, done) => client.openssh_forwardOutStreamLocal('/', done);

/** Opens a channel, and waits for the server's answer with `wait`. Throws only the CkeErrors of `wait`. */
export async function openChannel(
  client: Client,
  request: ChannelRequest,
  wait: (answer: Promise<OpenChannelResult>) => Promise<OpenChannelResult>,
): Promise<OpenChannelResult> {
  const answer = new Promise<OpenChannelResult>((resolve) => {
    request(client, (error, channel) => {
      if (error === undefined) resolve({ outcome: 'open', client, channel });
      else if ('reason' in error) {
        const by = error.reason === connectFailed ? 'the port' : 'sshd';
        resolve({ outcome: 'refused', client, because: error.message, by });
      } else resolve({ outcome: 'lost', client, because: error.message });
    });
  });
  try {
    return await wait(answer);
  } catch (error) {
    void answer.then((late) => late.outcome === 'open' && late.channel.close()).catch(() => undefined);
    if (error instanceof CkeError) throw error;
    return { outcome: 'lost', client, because: asError(error).message };
  }
}

/**
 * Runs a command and returns its stdout; the caller sets the deadline. Used only by `connection.ts`, `authorized-keys.ts` and `machine.ts`;
 * other code uses Docker.
 */
export function execute(client: Client, command: string): Promise<string> {
  return new Promise<string>((resolve, reject) => {
    client.exec(command, (error, channel) => {
      if (error) return reject(error);
      let text = '';
      channel.on('data', (chunk: Buffer) => (text += chunk.toString()));
      channel.stderr.resume();
      channel.on('close', () => resolve(text));
    });
  });
}
