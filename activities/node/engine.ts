import { setTimeout as sleep } from 'node:timers/promises';
import Docker from 'dockerode';
import { CkeError } from '../../cluster/errors.ts';
import { ChannelAgent } from './channel-agent.ts';
import type { NodeConnection } from './connection.ts';
import { DeadlineExceeded, within } from './deadlines.ts';
import type { Deadlines } from './deadlines.ts';
import { asError } from './dial.ts';
import { dockerFailed, unreachable } from './node-errors.ts';
import type { NodeTarget } from './target.ts';

export interface Call<T> {
  /** Completes "Docker could not …". */
  doing: string;
  /** `agent` is for a request that bypasses dockerode. */
  use: (docker: Docker, signal: AbortSignal, agent: ChannelAgent) => Promise<T>;
  /** Deadline for the whole call, in milliseconds; `deadlines.call` by default. */
  milliseconds?: number;
  /** Cancels the call. */
  signal?: AbortSignal;
  /** Set for reads: they are repeated when the connection broke. */
  repeat?: 'never' | 'when the channel broke';
  /** Use `stream` for answers that Docker streams, such as events and pulls. */
  channel?: 'call' | 'stream';
}

/** An error answer of Docker, with its status and message. Never leaves this folder. */
export interface DockerRefusal {
  status: number;
  because: string;
}

export type DockerAnswer<T> = { state: 'answered'; value: T } | { state: 'refused'; refusal: DockerRefusal };

/** The only place that calls dockerode, so that deadlines, cancellation and errors are the same for all calls. */
export interface Engine {
  readonly target: NodeTarget;
  readonly deadlines: Deadlines;
  /** Returns error answers of Docker instead of throwing them, since the caller knows which are harmless. Throws CkeError otherwise. */
  attempt: <T>(call: Call<T>) => Promise<DockerAnswer<T>>;
  /** As `attempt`, but any refusal is a CkeError DockerFailed. */
  call: <T>(call: Call<T>) => Promise<T>;
  close: () => void;
}

/** Docker's API over an SSH connection. Uses at most 8 channels: six for calls, two for streams. */
export function createEngine(connection: NodeConnection, deadlines: Deadlines): Engine {
  const { target } = connection;
  const agents = {
    call: new ChannelAgent({ channels: 6, open: () => connection.openDocker('a call') }),
    stream: new ChannelAgent({ channels: 2, open: () => connection.openDocker('a stream') }),
  };
  const clients = { call: client(agents.call), stream: client(agents.stream) };

  const attempt = async <T>(call: Call<T>): Promise<DockerAnswer<T>> => {
    const { channel = 'call' } = call;
    const way = { docker: clients[channel], agent: agents[channel], connection, deadlines };
    try {
      return { state: 'answered', value: await once(call, way) };
    } catch (error) {
      if (call.repeat !== 'when the channel broke' || !isBroken(error))
        return await refusalOrThrow(connection, call, error);
      await sleep(50);
    }
    try {
      return { state: 'answered', value: await once(call, way) };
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

/** Turns an error answer of Docker into an error for people. */
export function dockerRefused(target: NodeTarget, doing: string, { status, because }: DockerRefusal): CkeError {
  return dockerFailed(target, doing, `${because} (HTTP ${status})`);
}

function client(agent: ChannelAgent): Docker {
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

interface Way {
  docker: Docker;
  agent: ChannelAgent;
  connection: NodeConnection;
  deadlines: Deadlines;
}

async function once<T>(
  { use, milliseconds, signal }: Call<T>,
  { docker, agent, connection, deadlines }: Way,
): Promise<T> {
  const limit = milliseconds ?? deadlines.call;
  const own = new AbortController();
  const either = signal === undefined ? own.signal : AbortSignal.any([own.signal, signal]);
  try {
    return await within(limit, use(docker, either, agent), connection.isQueued);
  } catch (error) {
    own.abort();
    throw error;
  }
}

function isBroken(error: unknown): boolean {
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
  const status = statusOf(error);
  if (status !== undefined) return { state: 'refused', refusal: { status, because: sentence(error) } };
  if (signal?.aborted === true) throw signal.reason;
  // Finds out whether only Docker does not answer, or the whole node.
  if (error instanceof DeadlineExceeded && !(await connection.isAnswering())) throw unreachable(target, error.message);
  if (isBroken(error) && !connection.isOpen())
    throw unreachable(target, `the connection broke while Docker was to ${doing}`);
  throw dockerFailed(target, doing, isBroken(error) ? 'it closed the connection' : asError(error).message);
}

/** docker-modem's errors about an answer have its status. */
function statusOf(error: unknown): number | undefined {
  const has = typeof error === 'object' && error !== null && 'statusCode' in error;
  return has && typeof error.statusCode === 'number' ? error.statusCode : undefined;
}

/** Docker's own message, without docker-modem's prefix. */
function sentence(error: unknown): string {
  return asError(error)
    .message.replace(/^\(HTTP code \d+\) .*? - /, '')
    .trim();
}
