import { Agent } from 'node:http';
import type { ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import Docker from 'dockerode';
import { CkeError } from '../../../cluster/errors.ts';
import { UnreadableAnswer } from '../../answer.ts';
import { DeadlineExceeded, awaitWhileAlive } from '../deadlines.ts';
import type { Deadlines } from '../deadlines.ts';
import { dockerFailed, dockerTimedOut, dockerUnreadable, unreachable } from '../node-errors.ts';
import type { NodeConnection } from '../ssh/connection.ts';
import { asError } from '../ssh/dial.ts';
import type { NodeTarget } from '../target.ts';

interface ChannelAgentOptions {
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

export interface Call<T> {
  /** What the call does, worded to complete the error message "Docker could not …". */
  doing: string;
  /** Sends the request. `agent` is the HTTP agent, for requests that bypass dockerode. */
  use: (docker: Docker, signal: AbortSignal, agent: ChannelAgent) => Promise<T>;
  /** Deadline for the whole call, in milliseconds; `deadlines.call` by default. */
  milliseconds?: number;
  /** Further milliseconds while the node is alive; `deadlines.extra.call` by default. */
  extraMilliseconds?: number;
  /** Cancels the call. */
  signal?: AbortSignal;
  /** Whether to retry once if the SSH channel breaks. Enable this for reads. */
  repeat?: 'never' | 'when the channel broke';
  /** Which pool of SSH channels to use. Use `stream` for answers that Docker streams, such as events and pulls. */
  channel?: 'call' | 'stream';
}

/** An error response from Docker, with its status and message. Only code in this folder sees this type. */
export interface DockerRefusal {
  status: number;
  because: string;
}

export type DockerAnswer<T> = { state: 'answered'; value: T } | { state: 'refused'; refusal: DockerRefusal };

/** Runs all Docker API calls for a node, so that they handle deadlines, cancellation and errors in the same way. */
export interface Engine {
  readonly target: NodeTarget;
  readonly deadlines: Deadlines;
  /**
   * Sends one request to Docker's API. Returns an error response, such as 404, instead of throwing, because only the caller knows which
   * statuses are harmless. Throws CkeError for any other failure.
   */
  attempt: <T>(call: Call<T>) => Promise<DockerAnswer<T>>;
  /** Sends one request to Docker's API and returns its result. Unlike `attempt`, throws CkeError DockerFailed for an error response. */
  call: <T>(call: Call<T>) => Promise<T>;
  close: () => void;
}

/** Docker's API over an SSH connection. Uses at most eight SSH channels: six for calls, two for streams. */
export function createEngine(connection: NodeConnection, deadlines: Deadlines): Engine {
  const { target } = connection;
  const agents = {
    call: new ChannelAgent({ channels: 6, open: () => connection.openDocker('a call') }),
    stream: new ChannelAgent({ channels: 2, open: () => connection.openDocker('a stream') }),
  };
  const clients = { call: createDockerClient(agents.call), stream: createDockerClient(agents.stream) };

  const attempt = async <T>(call: Call<T>): Promise<DockerAnswer<T>> => {
    const { channel = 'call' } = call;
    const transport = { docker: clients[channel], agent: agents[channel], connection, deadlines };
    try {
      return { state: 'answered', value: await callOnce(call, transport) };
    } catch (error) {
      if (call.repeat !== 'when the channel broke' || !isChannelBroken(error))
        return await refusalOrThrow(connection, call, error);
      await sleep(50);
    }
    try {
      return { state: 'answered', value: await callOnce(call, transport) };
    } catch (error) {
      return await refusalOrThrow(connection, call, error);
    }
  };

  return {
    target,
    deadlines,
    attempt,
    call: async (call) => {
      const answer = await attempt(call);
      if (answer.state === 'answered') return answer.value;
      throw dockerRefused(target, call.doing, answer.refusal);
    },
    close: () => {
      agents.call.destroy();
      agents.stream.destroy();
    },
  };
}

/** Turns an error response from Docker into an error for operators. */
export function dockerRefused(target: NodeTarget, doing: string, { status, because }: DockerRefusal): CkeError {
  return dockerFailed(target, doing, `${because} (HTTP ${status})`);
}

function createDockerClient(agent: ChannelAgent): Docker {
  // All options are set explicitly, so that DOCKER_HOST and similar variables have no effect.
  const options: Docker.DockerOptions & { agent: ChannelAgent } = {
    protocol: 'http',
    host: 'docker.invalid',
    port: 80,
    agent,
    timeout: 0,
    headers: {},
  };
  return new Docker(options);
}

interface Transport {
  docker: Docker;
  agent: ChannelAgent;
  connection: NodeConnection;
  deadlines: Deadlines;
}

async function callOnce<T>(
  { use, milliseconds, extraMilliseconds, signal }: Call<T>,
  { docker, agent, connection, deadlines }: Transport,
): Promise<T> {
  const controller = new AbortController();
  const combinedSignal = signal === undefined ? controller.signal : AbortSignal.any([controller.signal, signal]);
  try {
    return await awaitWhileAlive(use(docker, combinedSignal, agent), {
      usual: milliseconds ?? deadlines.call,
      extra: extraMilliseconds ?? deadlines.extra.call,
      requireAlive: connection.requireAlive,
      isPaused: connection.isLoggingIn,
    });
  } catch (error) {
    controller.abort();
    throw error;
  }
}

function isChannelBroken(error: unknown): boolean {
  if (error instanceof CkeError || error instanceof DeadlineExceeded) return false;
  return statusOf(error) === undefined && /ECONNRESET|EPIPE|socket hang up|aborted/i.test(asError(error).message);
}

async function refusalOrThrow<T>(
  connection: NodeConnection,
  { doing, signal }: Call<T>,
  error: unknown,
): Promise<DockerAnswer<T>> {
  const { target } = connection;
  if (error instanceof CkeError) throw error;
  if (error instanceof UnreadableAnswer) throw dockerUnreadable(target, doing, error.message);
  const status = statusOf(error);
  if (status !== undefined) return { state: 'refused', refusal: { status, because: dockerMessage(error) } };
  if (signal?.aborted === true) throw signal.reason;
  if (error instanceof DeadlineExceeded) {
    // Check whether the whole node is unresponsive or only Docker.
    await connection.requireAlive();
    throw dockerTimedOut(target, doing, error.milliseconds);
  }
  if (isChannelBroken(error) && !connection.isOpen())
    throw unreachable(target, `the connection broke during the request to ${doing}`);
  throw dockerFailed(target, doing, isChannelBroken(error) ? 'it closed the connection' : asError(error).message);
}

/** Returns the HTTP status that docker-modem attaches to an error, or undefined if there was no response. */
function statusOf(error: unknown): number | undefined {
  const hasStatusCode = typeof error === 'object' && error !== null && 'statusCode' in error;
  return hasStatusCode && typeof error.statusCode === 'number' ? error.statusCode : undefined;
}

/** Docker's own message, without docker-modem's prefix. */
function dockerMessage(error: unknown): string {
  return asError(error)
    .message.replace(/^\(HTTP code \d+\) .*? - /, '')
    .trim();
}
