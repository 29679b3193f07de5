import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { nextTick } from 'node:process';
import type { Duplex } from 'node:stream';
import { Client } from 'ssh2';
import type { ServerHostKeyAlgorithm } from 'ssh2';
import type { CkeError } from '../../../cluster/errors.ts';
import { DeadlineExceeded, awaitWithTimeout, type Deadlines } from '../deadlines.ts';
import { acceptsHostKey, describePolicy, fingerprintOf, hostKeyAlgorithms } from './host-key.ts';
import type { HostKeyPolicy } from './host-key.ts';
import { runQueuedLogin, type LoginTicket } from './login-queue.ts';
import {
  authenticationRefused,
  hostKeyChanged,
  closedBeforeBannerError,
  sshTimedOut,
  unreachable,
  unusableKey,
} from '../node-errors.ts';
import type { NodeTarget } from '../target.ts';

export interface DialOptions {
  target: NodeTarget;
  privateKey: string;
  policy: HostKeyPolicy;
  deadlines: Deadlines;
  /** Opens the byte stream to the server; called once per handshake. */
  openStream: () => Promise<Duplex>;
  /**
   * The error from the last time that the server refused this login. While sshd blocks our address, this error is thrown again, because it
   * shows the likely cause of the block.
   */
  lastRefusal?: CkeError | undefined;
  /** This login's priority and state in the login queue. */
  ticket: LoginTicket;
}

export interface DialResult {
  client: Client;
  /** The server's verified host key, in SSH wire format. */
  hostKey: Buffer;
}

/** A connection counts as lost after three keepalives without an answer. */
const keepalive = ({ keepaliveSeconds = 5 }: NodeTarget) => ({
  keepaliveInterval: keepaliveSeconds * 1000,
  keepaliveCountMax: 3,
});

/**
 * Logs in to a server whose host key matches the policy. If the host key does not match, disconnects before authentication. Throws
 * CkeError NodeUnreachable, NodeAuthentication or NodeHostKeyChanged.
 */
export async function dial(options: DialOptions): Promise<DialResult> {
  const { target, policy } = options;
  const presentedKeys: string[] = [];
  for (const algorithms of hostKeyAlgorithms(policy)) {
    const stream = await options.openStream();
    const result = await runQueuedLogin(options.ticket, (releaseSlot) =>
      handshake(options, { algorithms, stream, releaseSlot }),
    );
    if ('client' in result) return result;
    if (result.unexpectedKey !== undefined) presentedKeys.push(result.unexpectedKey);
  }
  const want = describePolicy(policy);
  throw hostKeyChanged(target, { presented: presentedKeys, want });
}

/** A successful login, or a host key mismatch. `unexpectedKey` is the fingerprint of the server's key, if it presented one. */
type Handshake = DialResult | { unexpectedKey: string | undefined };

/** A login releases its queue slot if the server sends nothing for this long, so that other logins are not delayed. */
const releaseSlotAfterMs = 500;

/** A login to a slow server releases its queue slot after this long. */
const releaseSlowSlotAfterMs = 5_000;

interface Attempt {
  algorithms: ServerHostKeyAlgorithm[];
  stream: Duplex;
  /** Lets the next queued login begin. */
  releaseSlot: () => void;
}

function handshake(
  { target, privateKey, policy, deadlines, lastRefusal }: DialOptions,
  { algorithms, stream: sock, releaseSlot }: Attempt,
): Promise<Handshake> {
  const client = new Client();
  let hostKey: Buffer | undefined;
  let greeting = '';
  // Pause the stream, so that no data is lost before ssh2 starts reading.
  sock.pause().once('data', (first: Buffer) => (greeting = first.toString('latin1')));
  setTimeout(() => greeting === '' && releaseSlot(), releaseSlotAfterMs).unref();
  const began = performance.now();
  const timers = [setTimeout(releaseSlot, releaseSlowSlotAfterMs)];
  return new Promise<Handshake>((resolve, reject) => {
    const fail = (error: Error & { level?: string }) => {
      client.destroy();
      sock.destroy();
      if (hostKey !== undefined && !acceptsHostKey(policy, hostKey)) resolve({ unexpectedKey: fingerprintOf(hostKey) });
      else if (/no matching host key/.test(error.message)) resolve({ unexpectedKey: undefined });
      else if (isClosedBeforeBanner(greeting, error))
        reject(lastRefusal ?? closedBeforeBannerError(target, greeting || error.message));
      else reject(loginError(target, error));
    };
    const onClose = () => fail(new Error('the connection was closed during the SSH handshake'));
    // The stream may have been closed while the login was queued.
    if (sock.destroyed) return onClose();
    const onTimeout = () => {
      reject(sshTimedOut(target, 'SSH handshake', performance.now() - began));
      onClose();
    };
    const silence = setTimeout(onTimeout, deadlines.silence);
    timers.push(silence, setTimeout(onTimeout, deadlines.handshake));
    const onProgress = () => void silence.refresh();
    sock.on('data', onProgress);
    client.on('error', fail);
    client.on('close', onClose);
    client.on('ready', () => {
      if (hostKey === undefined) return fail(new Error('the server showed no host key'));
      client.removeAllListeners('close');
      sock.off('data', onProgress);
      resolve({ client, hostKey });
    });
    try {
      client.connect({
        sock,
        username: target.user,
        privateKey,
        authHandler: ['publickey'],
        readyTimeout: 0,
        ...keepalive(target),
        algorithms: { serverHostKey: algorithms, hmac: strongMacs },
        hostVerifier: (key: Buffer) => {
          hostKey = key;
          return acceptsHostKey(policy, key);
        },
      });
    } catch (error) {
      fail(Object.assign(asError(error), { level: 'private-key' }));
    }
  }).finally(() => timers.forEach((timer) => clearTimeout(timer)));
}

/**
 * Whether sshd closed the connection before it sent its version banner. sshd does this to addresses that it has penalised, and to every
 * client while too many logins are in progress. sshd's explanation often does not arrive before the connection closes.
 */
function isClosedBeforeBanner(greeting: string, { message }: Error): boolean {
  return !greeting.startsWith('SSH-') && /ECONNRESET|EPIPE|lost before handshake|was closed/.test(message);
}

/** The MACs to offer. ssh2's default list still includes an algorithm based on SHA-1. */
const strongMacs = [
  'hmac-sha2-256-etm@openssh.com' as const,
  'hmac-sha2-512-etm@openssh.com' as const,
  'hmac-sha2-256' as const,
  'hmac-sha2-512' as const,
];

function loginError(target: NodeTarget, error: Error & { level?: string }): CkeError {
  if (error.level === 'client-authentication') return authenticationRefused(target, 'permission denied (publickey)');
  if (error.level === 'private-key') return unusableKey(target);
  return unreachable(target, error.message);
}

/**
 * Batches all writes of one tick. ssh2 writes each packet in three pieces, which would otherwise cost three system calls and three TCP
 * segments.
 */
function corkEachTick(socket: Socket): Socket {
  socket.write = new Proxy(socket.write.bind(socket), {
    apply(write, _socket, args): unknown {
      if (socket.writableCorked === 0) {
        socket.cork();
        nextTick(() => socket.uncork());
      }
      return Reflect.apply(write, socket, args);
    },
  });
  return socket;
}

/** Opens a TCP connection without Nagle's delay. Throws CkeError NodeUnreachable. */
export async function openTcp(target: NodeTarget, deadlines: Deadlines): Promise<Duplex> {
  const socket = connect({ host: target.address, port: target.port, noDelay: true });
  // ssh2 adds its error listener later. Until then, an unhandled error would crash this process.
  socket.on('error', () => undefined);
  try {
    await awaitWithTimeout(deadlines.connect, once(socket, 'connect'));
    return corkEachTick(socket);
  } catch (error) {
    socket.destroy();
    throw unreachable(target, whyNoConnection(error, deadlines));
  }
}

function whyNoConnection(thrown: unknown, { connect: milliseconds }: Deadlines): string {
  const error: NodeJS.ErrnoException = asError(thrown);
  // The attempts to reach a machine that is off end in either way. With one text, the history records the outage only once.
  const isUnanswered = thrown instanceof DeadlineExceeded || error.code === 'EHOSTUNREACH';
  return isUnanswered ? `no answer to the TCP connect within ${milliseconds / 1000} s` : (error.code ?? error.message);
}

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
