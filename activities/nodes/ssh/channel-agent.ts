import { Agent } from 'node:http';
import type { ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import { inspect } from 'node:util';
import { asError } from './dial.ts';

export interface ChannelAgentOptions {
  /** Maximum number of SSH channels for this agent. All agents on a connection together stay below sshd's MaxSessions of 10. */
  channels: number;
  open: () => Promise<Duplex>;
}

/** An HTTP agent whose sockets are SSH channels to a Docker socket. The agent reuses the channels. */
export class ChannelAgent extends Agent {
  readonly #open: () => Promise<Duplex>;

  constructor({ channels, open }: ChannelAgentOptions) {
    super({ keepAlive: true, maxSockets: channels, maxFreeSockets: channels });
    this.#open = open;
  }

  /**
   * Prints the agent as a constant. docker-modem formats its options into a debug string for each request, even when debugging is off.
   * Formatting this agent and its connections took minutes of CPU time and gigabytes of memory.
   */
  [inspect.custom](): string {
    return 'ChannelAgent';
  }

  override createConnection(
    _options: ClientRequestArgs,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.#open().then(
      (stream) => callback?.(null, stream),
      // Node.js's types require a stream even with an error, but Node.js itself passes none.
      (error: unknown) => callback?.(asError(error), undefined as unknown as Duplex),
    );
  }
}
