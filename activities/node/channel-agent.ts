import { Agent } from 'node:http';
import type { ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import { inspect } from 'node:util';
import { asError } from './dial.ts';

export interface ChannelAgentOptions {
  /** Maximum number of channels of this agent. The total of all agents on a connection stays below sshd's MaxSessions of 10. */
  channels: number;
  open: () => Promise<Duplex>;
}

/** An HTTP agent whose sockets are channels to a Docker socket. They are reused. */
export class ChannelAgent extends Agent {
  readonly #open: () => Promise<Duplex>;

  constructor({ channels, open }: ChannelAgentOptions) {
    super({ keepAlive: true, maxSockets: channels, maxFreeSockets: channels });
    this.#open = open;
  }

  /**
   * docker-modem prints its options into a debug string at each request, even if nobody reads it. Printing this agent, and the connections
   * below it, took minutes of CPU time and gigabytes, so the agent prints as a constant.
   */
  [inspect.custom](): string {
    return 'ChannelAgent';
  }

  override createConnection(
    _options: ClientRequestArgs,
    opened?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.#open().then(
      (stream) => opened?.(null, stream),
      // Node's type demands a stream here too; its own callers pass none.
      (error: unknown) => opened?.(asError(error), undefined as unknown as Duplex),
    );
  }
}
