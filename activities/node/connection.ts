import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { CkeError } from '../../cluster/errors.ts';
import { ChannelSocket } from './channel-socket.ts';
import { askNothing, execute, openChannel } from './channels.ts';
import type { Ask, Opened } from './channels.ts';
import { diagnose, diagnosticCommand, dockerSocketPath } from './diagnosis.ts';
import { asError, openTcp } from './dial.ts';
import { openWhenGreeted } from './greeting.ts';
import { checkKey, sshLogin } from './login.ts';
import type { Login, SshLoginOptions } from './login.ts';
import type { LoginTicket } from './login-turns.ts';
import { nodeError, unreachable } from './node-errors.ts';
import { isRefusal } from './refused-logins.ts';
import type { NodeTarget } from './target.ts';

export interface NodeConnectionOptions extends SshLoginOptions {
  /** The connection to the bastion. */
  bastion?: NodeConnection;
}

export type LocalPort = Duplex | 'nobody listens' | 'not forwarded';

/** One SSH connection to a server, shared by all callers. It is opened when first needed, and again after it was lost. */
export interface NodeConnection {
  readonly target: NodeTarget;
  /**
   * A byte stream to the Docker socket. Throws CkeError NodeUnreachable, NodeAuthentication, NodeHostKeyChanged, DockerMissing, DockerDenied or
   * DockerForwardingOff.
   */
  openDocker: (wantedBy: LoginTicket['wantedBy']) => Promise<Duplex>;
  /** A byte stream to a TCP port as the server sees it. Throws CkeError as `openDocker`, and NodeUnreachable when nobody listens. */
  openPort: (address: string, port: number) => Promise<Duplex>;
  /**
   * Opens a stream to a port on the server's loopback interface. Returns `nobody listens` if the port is closed, or `not forwarded` if
   * sshd forbids forwarding. Throws CkeError as a login does.
   */
  openLocalPort: (port: number) => Promise<LocalPort>;
  /** Runs one of our commands and returns its output; see `authorized-keys.ts`. Throws CkeError as a login does. */
  run: (command: string) => Promise<string>;
  /** Resolves when the next login succeeds, or when the signal ends the waiting. */
  nextLogin: (signal: AbortSignal) => Promise<void>;
  /** Whether a login is queued in this process. Then the server is not to blame for the silence. */
  isQueued: () => boolean;
  /** Whether a connection is open. */
  isOpen: () => boolean;
  /** Whether the server still answers on the open connection. If not, the connection is closed, long before keepalive notices. */
  isAnswering: () => Promise<boolean>;
  close: () => void;
}

/** Creates a connection without opening it. */
export function createConnection(options: NodeConnectionOptions): NodeConnection {
  const { target, deadlines, bastion } = options;
  const ticket: LoginTicket = { wantedBy: 'a stream', state: 'not queued' };
  const stream = () => (bastion ? bastion.openPort(target.address, target.port) : openTcp(target, deadlines));
  let dialling: Promise<Login> | undefined;
  let live: Login | undefined;
  let failure: Failure | undefined;
  const awaited = new Set<() => void>();

  const drop = (dead: Login) => {
    dead.client.destroy();
    if (live !== dead) return;
    live = undefined;
    dialling = undefined;
  };

  /** Logs in. Keys are read from Vault and the management etcd only once the server answers, not at each attempt while it is down. */
  const logIn = async (): Promise<Login> => {
    if (!isSilence(failure)) return sshLogin({ ...options, ticket }, stream);
    const first = await openWhenGreeted(stream, options);
    const streams = [first];
    return sshLogin({ ...options, ticket }, async () => streams.pop() ?? stream()).catch((error: unknown) => {
      first.destroy();
      throw error;
    });
  };

  const dialOnce = async (): Promise<Login> => {
    const fresh = await logIn().finally(() => (ticket.wantedBy = 'a stream'));
    const lost = () => drop(fresh);
    fresh.client.on('close', lost).on('error', lost).on('end', lost);
    live = fresh;
    for (const tell of awaited) tell();
    return fresh;
  };

  const connected = async (wantedBy: LoginTicket['wantedBy'] = 'a call'): Promise<Login> => {
    if (wantedBy === 'a call' && live === undefined) ticket.wantedBy = wantedBy;
    dialling ??= dialOnce();
    const mine = dialling;
    mine.then(
      () => (failure = undefined),
      (error: unknown) => {
        failure = { error, at: Date.now() };
        if (dialling === mine) dialling = undefined;
      },
    );
    // A refusing server answers quickly, so wait for the new attempt: the cause may have been fixed.
    const found = await (isFresh(failure) && !isRefusal(failure.error) ? soonOr(mine, failure.error) : mine);
    checkKey(found, options, () => drop(found));
    return found;
  };

  /** Opens a channel. If the connection turns out to be lost, reconnects once. */
  const channel = async (ask: Ask, wantedBy?: LoginTicket['wantedBy']): Promise<Opened> => {
    const standing = await connected(wantedBy);
    const first = await openChannel(standing.client, ask, deadlines.channel);
    if (first.outcome !== 'lost') return first;
    drop(standing);
    const fresh = await connected(wantedBy);
    const second = await openChannel(fresh.client, ask, deadlines.channel);
    if (second.outcome === 'lost') drop(fresh);
    return second;
  };

  const opened = async (
    ask: Ask,
    wantedBy?: LoginTicket['wantedBy'],
  ): Promise<{ client: Client; stream: Duplex } | { client: Client; refusal: string }> => {
    const result = await channel(ask, wantedBy);
    if (result.outcome === 'open') return { client: result.client, stream: new ChannelSocket(result.channel) };
    if (result.outcome === 'refused') return { client: result.client, refusal: result.because };
    throw unreachable(target, result.because);
  };

  return {
    target,
    nextLogin: (signal) =>
      new Promise((resolve) => {
        const done = () => {
          awaited.delete(done);
          signal.removeEventListener('abort', done);
          resolve();
        };
        awaited.add(done);
        signal.addEventListener('abort', done);
        if (signal.aborted) done();
      }),
    isQueued: () => ticket.state === 'queued' || bastion?.isQueued() === true,
    isOpen: () => live !== undefined,
    isAnswering: async () => {
      const asked = live;
      if (asked === undefined) return false;
      const answer = await openChannel(asked.client, askNothing, Math.min(deadlines.channel, answerMilliseconds));
      if (answer.outcome !== 'lost') return true;
      drop(asked);
      failure = { error: unreachable(target, answer.because), at: Date.now() };
      return false;
    },
    close: () => {
      dialling?.then(drop).catch(() => undefined);
      dialling = undefined;
    },
    run: async (command) => {
      const { client } = await connected();
      try {
        return await execute(client, command, deadlines);
      } catch (error) {
        throw unreachable(target, asError(error).message);
      }
    },
    openDocker: async (wantedBy) => {
      const ask: Ask = (client, done) => client.openssh_forwardOutStreamLocal(dockerSocketPath, done);
      const result = await opened(ask, wantedBy);
      if ('stream' in result) return result.stream;
      const said = await execute(result.client, diagnosticCommand, deadlines).catch(() => '');
      const error = diagnose(target, said, result.refusal);
      // sshd uses the user's groups and its own configuration as they were at the login, so a new login is needed.
      if (live?.client === result.client && ['DockerDenied', 'DockerForwardingOff'].includes(error.complaint.code))
        drop(live);
      throw error;
    },
    openLocalPort: async (port) => {
      const result = await channel((client, done) => client.forwardOut('127.0.0.1', 0, '127.0.0.1', port, done));
      if (result.outcome === 'open') return new ChannelSocket(result.channel);
      if (result.outcome === 'refused') return result.by === 'the port' ? 'nobody listens' : 'not forwarded';
      throw unreachable(target, result.because);
    },
    openPort: async (address, port) => {
      const result = await opened((client, done) => client.forwardOut('127.0.0.1', 0, address, port, done));
      if ('stream' in result) return result.stream;
      throw nodeError(target, {
        code: 'NodeUnreachable',
        sentence: `${address} port ${port} cannot be reached through it`,
        got: result.refusal,
        want: 'a server listening there, and AllowTcpForwarding yes in sshd_config',
      });
    },
  };
}

/** Milliseconds in which a server has to answer the liveness check of `isAnswering`, by refusing a channel. */
const answerMilliseconds = 2_000;

interface Failure {
  error: unknown;
  /** Milliseconds since 1970. */
  at: number;
}

/**
 * Milliseconds for which a silent server is only tried in the background, so that callers fail at once instead of after the deadline.
 * Longer than the pause between two attempts of the watch.
 */
const failureMilliseconds = 3 * 60_000;
const patienceMilliseconds = 300;

function isFresh(failure: Failure | undefined): failure is Failure {
  return failure !== undefined && Date.now() - failure.at < failureMilliseconds;
}

function isSilence(failure: Failure | undefined): boolean {
  return failure?.error instanceof CkeError && failure.error.complaint.code === 'NodeUnreachable';
}

function soonOr(dialling: Promise<Login>, known: unknown): Promise<Login> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(known), patienceMilliseconds);
    dialling.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
