import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { CkeError } from '../../../cluster/errors.ts';
import { isAttemptOutdated } from '../../fence.ts';
import { awaitWhileAlive, awaitWithTimeout, DeadlineExceeded, type Deadlines } from '../deadlines.ts';
import {
  nodeError,
  sshTimedOut,
  unreachable,
  dockerDenied,
  dockerFailed,
  dockerMissing,
  dockerForwardingOff,
} from '../node-errors.ts';
import type { NodeTarget } from '../target.ts';
import { ChannelSocket } from './channel-socket.ts';
import { execute, openChannel, livenessProbeRequest } from './channels.ts';
import type { ChannelRequest, OpenChannelResult } from './channels.ts';
import { asError, openTcp } from './dial.ts';
import type { LoginTicket } from './login-queue.ts';
import { checkForReplacedKey, sshLogin } from './login.ts';
import type { Login, SshLoginOptions } from './login.ts';
import { isLoginRefusal } from './refused-logins.ts';

export interface NodeConnectionOptions extends SshLoginOptions {
  /** The connection to the bastion. */
  bastion?: NodeConnection;
}

export type LocalPortResult = Duplex | 'nobody listens' | 'not forwarded';

/** One SSH connection to a server, shared by all callers. It opens on first use, and reopens if it is lost. */
export interface NodeConnection {
  readonly target: NodeTarget;
  /**
   * Opens a stream to the Docker socket. Throws CkeError NodeUnreachable, NodeAuthentication or NodeHostKeyChanged if the login fails, and
   * DockerMissing, DockerDenied or DockerForwardingOff if the socket can't be opened.
   */
  openDocker: (wantedBy: LoginTicket['wantedBy']) => Promise<Duplex>;
  /**
   * Opens a stream from the server to a TCP port. Throws CkeError if the login fails, and NodeUnreachable if nothing listens on the port.
   */
  openPort: (address: string, port: number) => Promise<Duplex>;
  /**
   * Opens a stream to a port on the server's loopback interface. Returns `nobody listens` if the port is closed, or `not forwarded` if
   * sshd forbids forwarding. Throws CkeError if the login fails.
   */
  openLocalPort: (port: number) => Promise<LocalPortResult>;
  /** Runs a command and returns its stdout. Used by `authorized-keys.ts`. Throws CkeError if the login fails. */
  run: (command: string) => Promise<string>;
  /** Resolves when the next login succeeds, or when the signal aborts. */
  nextLogin: (signal: AbortSignal) => Promise<void>;
  /**
   * Whether a call's deadline is suspended: the login waits in this process's login queue, or the server has accepted the TCP connection
   * and the login is within its own deadlines. An outdated activity attempt does not wait for a slow login.
   */
  isLoggingIn: () => boolean;
  /** Whether a connection is open. */
  isOpen: () => boolean;
  /**
   * Throws CkeError NodeUnreachable unless the server still answers. The connection to a machine that is off is closed long before the
   * keepalive would time out.
   */
  requireAlive: () => Promise<void>;
  close: () => void;
}

/** Creates a connection without opening it. */
export function createConnection(options: NodeConnectionOptions): NodeConnection {
  const { target, deadlines, bastion } = options;
  const ticket: LoginTicket = { wantedBy: 'a stream', state: 'not queued' };
  const openStream = () => (bastion ? bastion.openPort(target.address, target.port) : openTcp(target, deadlines));
  let loginPromise: Promise<Login> | undefined;
  let currentLogin: Login | undefined;
  let lastFailure: Failure | undefined;
  let isHandshaking = false;
  let livenessCheck: Promise<void> | undefined;
  const loginListeners = new Set<() => void>();

  const drop = (dead: Login) => {
    dead.client.destroy();
    if (currentLogin !== dead) return;
    currentLogin = undefined;
    loginPromise = undefined;
  };

  /**
   * Logs in. If the server was unreachable last time, first waits for its SSH banner. This avoids reading the private key from Vault
   * and the host key from the management etcd at every attempt while the server is down.
   */
  const logIn = async (): Promise<Login> => {
    const open = async () => {
      const stream = await openStream();
      isHandshaking = true;
      return stream;
    };
    if (!wasUnreachable(lastFailure)) return sshLogin({ ...options, ticket }, open);
    const first = await openAndAwaitBanner(open, options);
    const streams = [first];
    return sshLogin({ ...options, ticket }, async () => streams.pop() ?? open()).catch((error: unknown) => {
      first.destroy();
      throw error;
    });
  };

  const logInAndTrack = async (): Promise<Login> => {
    const login = await logIn().finally(() => {
      ticket.wantedBy = 'a stream';
      isHandshaking = false;
    });
    const onLost = () => drop(login);
    login.client.on('close', onLost).on('error', onLost).on('end', onLost);
    currentLogin = login;
    for (const notify of loginListeners) notify();
    return login;
  };

  const ensureLogin = async (wantedBy: LoginTicket['wantedBy'] = 'a call'): Promise<Login> => {
    if (wantedBy === 'a call' && currentLogin === undefined) ticket.wantedBy = wantedBy;
    loginPromise ??= logInAndTrack();
    const pendingLogin = loginPromise;
    pendingLogin.then(
      () => (lastFailure = undefined),
      (error: unknown) => {
        lastFailure = { error, at: Date.now() };
        if (loginPromise === pendingLogin) loginPromise = undefined;
      },
    );
    // After a recent failure, fail fast. But if the server refused the login, wait for the new attempt: such a server answers quickly, and
    // the cause may have been fixed.
    const login = await (isRecent(lastFailure) && !isLoginRefusal(lastFailure.error)
      ? loginOrFailFast(pendingLogin, lastFailure.error)
      : pendingLogin);
    checkForReplacedKey(login, options, () => drop(login));
    return login;
  };

  const checkLiveness = async (probed: Login) => {
    const error = await whyNotAlive({ client: probed.client, target, deadlines, openStream });
    if (error === undefined) return;
    // A newer login may have succeeded in the meantime.
    if (currentLogin === undefined || currentLogin === probed) lastFailure = { error, at: Date.now() };
    drop(probed);
    throw error;
  };

  const requireAlive = async (): Promise<void> => {
    if (currentLogin) livenessCheck ??= checkLiveness(currentLogin).finally(() => (livenessCheck = undefined));
    if (livenessCheck) return livenessCheck;
    // A login in progress ends within its own deadlines, and its error says best what is wrong.
    if (loginPromise) return void (await loginPromise);
    throw lastFailure?.error ?? unreachable(target, 'the connection broke');
  };

  /** Waits for sshd's answer to a request, and longer if the node is slow. */
  const awaitAnswer = <T>(answer: Promise<T>): Promise<T> =>
    awaitWhileAlive(answer, { usual: deadlines.channel, extra: deadlines.extra.channel, requireAlive }).catch(
      (error: unknown) => {
        throw error instanceof DeadlineExceeded ? sshTimedOut(target, 'SSH request', error.milliseconds) : error;
      },
    );

  /** Opens a channel. If the connection turns out to be lost, reconnects once. */
  const openChannelWithRetry = async (
    request: ChannelRequest,
    { wantedBy, wait = awaitAnswer }: ChannelOptions = {},
  ): Promise<OpenChannelResult> => {
    const current = await ensureLogin(wantedBy);
    const first = await openChannel(current.client, request, wait);
    if (first.outcome !== 'lost') return first;
    drop(current);
    const fresh = await ensureLogin(wantedBy);
    const second = await openChannel(fresh.client, request, wait);
    if (second.outcome === 'lost') drop(fresh);
    return second;
  };

  const openSocket = async (
    request: ChannelRequest,
    channelOptions: ChannelOptions,
  ): Promise<{ client: Client; stream: Duplex } | { client: Client; refusal: string }> => {
    const result = await openChannelWithRetry(request, channelOptions);
    if (result.outcome === 'open') return { client: result.client, stream: new ChannelSocket(result.channel) };
    if (result.outcome === 'refused') return { client: result.client, refusal: result.because };
    throw unreachable(target, result.because);
  };

  return {
    target,
    nextLogin: (signal) =>
      new Promise((resolve) => {
        const done = () => {
          loginListeners.delete(done);
          signal.removeEventListener('abort', done);
          resolve();
        };
        loginListeners.add(done);
        signal.addEventListener('abort', done);
        if (signal.aborted) done();
      }),
    isLoggingIn: () =>
      ticket.state === 'queued' || (isHandshaking && !isAttemptOutdated()) || bastion?.isLoggingIn() === true,
    isOpen: () => currentLogin !== undefined,
    requireAlive,
    close: () => {
      loginPromise?.then(drop).catch(() => undefined);
      loginPromise = undefined;
    },
    run: async (command) => {
      const { client } = await ensureLogin();
      try {
        return await awaitAnswer(execute(client, command));
      } catch (error) {
        throw error instanceof CkeError ? error : unreachable(target, asError(error).message);
      }
    },
    openDocker: async (wantedBy) => {
      const request: ChannelRequest = (client, done) => client.openssh_forwardOutStreamLocal(dockerSocketPath, done);
      const result = await openSocket(request, { wantedBy });
      if ('stream' in result) return result.stream;
      const output = await awaitAnswer(execute(result.client, diagnosticCommand)).catch(() => '');
      const error = diagnose(target, output, result.refusal);
      // The user's groups and sshd's configuration are read only at login. Drop the connection, so that the next login sees any changes.
      if (
        currentLogin?.client === result.client &&
        ['DockerDenied', 'DockerForwardingOff'].includes(error.complaint.code)
      )
        drop(currentLogin);
      throw error;
    },
    openLocalPort: async (port) => {
      const result = await openChannelWithRetry((client, done) =>
        client.forwardOut('127.0.0.1', 0, '127.0.0.1', port, done),
      );
      if (result.outcome === 'open') return new ChannelSocket(result.channel);
      if (result.outcome === 'refused') return result.by === 'the port' ? 'nobody listens' : 'not forwarded';
      throw unreachable(target, result.because);
    },
    openPort: async (address, port) => {
      const notReached = (got: string) =>
        nodeError(target, {
          code: 'NodeUnreachable',
          sentence: `${address} port ${port} cannot be reached through this server: ${got}`,
          got,
          want: 'a server listening on that port, and AllowTcpForwarding yes in sshd_config',
        });
      // This is the TCP connect to another machine. That this server is alive says nothing about that machine, so there is no extra time.
      const wait: ChannelOptions['wait'] = (answer) =>
        awaitWithTimeout(deadlines.connect, answer).catch(async (error: unknown) => {
          if (!(error instanceof DeadlineExceeded)) throw error;
          await requireAlive();
          throw notReached(`the TCP connect timed out after ${deadlines.connect / 1000} s`);
        });
      const result = await openSocket((client, done) => client.forwardOut('127.0.0.1', 0, address, port, done), {
        wait,
      });
      if ('stream' in result) return result.stream;
      throw notReached(result.refusal);
    },
  };
}

interface ChannelOptions {
  wantedBy?: LoginTicket['wantedBy'];
  /** Sets the deadline for the server's answer. */
  wait?: (answer: Promise<OpenChannelResult>) => Promise<OpenChannelResult>;
}

interface Failure {
  error: unknown;
  /** Milliseconds since 1970. */
  at: number;
}

/**
 * For this long after a failed login, callers fail fast with the same error, and new logins continue in the background. Each failed login
 * restarts this window. The watcher of a node's Docker events tries to reconnect at shorter intervals than the window, so callers keep
 * failing fast for as long as a watched node is down.
 */
const failFastWindowMilliseconds = 3 * 60_000;

/** How long a caller waits for the new login before it fails fast. */
const failFastMilliseconds = 300;

function isRecent(failure: Failure | undefined): failure is Failure {
  return failure !== undefined && Date.now() - failure.at < failFastWindowMilliseconds;
}

function wasUnreachable(failure: Failure | undefined): boolean {
  return failure?.error instanceof CkeError && failure.error.complaint.code === 'NodeUnreachable';
}

function loginOrFailFast(pendingLogin: Promise<Login>, lastError: unknown): Promise<Login> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(lastError), failFastMilliseconds);
    pendingLogin.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

const dockerSocketPath = '/var/run/docker.sock';

/**
 * Finds out why sshd refused a channel to the Docker socket. sshd's refusal looks the same whether Docker is missing, the user lacks
 * permission, or forwarding is disabled. The command works in any login shell. It prints `missing`, `idle` (nothing listens), `denied` or
 * `usable`, and then the user's groups.
 */
export const diagnosticCommand = `sh -c 'if [ ! -S ${dockerSocketPath} ]; then echo missing; elif [ ! -r ${dockerSocketPath} ] || [ ! -w ${dockerSocketPath} ]; then echo denied; elif ! grep -q " 00010000 .*/run/docker.sock" /proc/net/unix; then echo idle; else echo usable; fi; id -nG'`;

/**
 * Turns the output of the diagnostic command into an error. `refusal` is the SSH library's error message for the refused channel; it is
 * quoted if the output is not recognized.
 */
export function diagnose(target: NodeTarget, output: string, refusal: string): CkeError {
  const [verdict = '', groups = ''] = output.trim().split('\n');
  switch (verdict.trim()) {
    case 'missing':
      return dockerMissing(target, `${dockerSocketPath} does not exist`);
    case 'idle':
      return dockerMissing(target, `${dockerSocketPath} exists, but nothing listens on it`);
    case 'denied':
      return dockerDenied(
        target,
        `permission denied on ${dockerSocketPath}; groups of ${target.user}: ${groups.trim()}`,
      );
    case 'usable':
      return dockerForwardingOff(target);
    default:
      return dockerFailed(target, 'be reached through SSH', `${refusal}; the diagnostic command could not be run`);
  }
}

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
async function whyNotAlive({ client, target, deadlines, openStream }: ProbedServer): Promise<CkeError | undefined> {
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

/** Milliseconds to wait for sshd to send its version unprompted. Some proxies wait for the client's version first. */
const bannerWaitMilliseconds = 1_000;

/**
 * Opens a stream for a login, but returns it only after the server has sent data. A TCP connection alone proves nothing, because a frozen
 * machine still accepts connections. Needs no SSH keys. Throws CkeError NodeUnreachable.
 */
async function openAndAwaitBanner(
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
