import { createHash } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { CkeError } from '../../../cluster/errors.ts';
import type { Deadlines } from '../deadlines.ts';
import { dial } from './dial.ts';
import {
  acceptsHostKey,
  describePolicy,
  fingerprintOf,
  hostKeyPolicy,
  publicKeyLine,
  rememberHostKey,
} from './host-key.ts';
import { hostKeyChanged } from '../node-errors.ts';
import type { LoginTicket } from './login-queue.ts';
import type { RefusedLogins } from './refused-logins.ts';
import type { NodeTarget } from '../target.ts';

/** Functions that a login needs from its caller. */
export interface ConnectionDeps {
  /** Reads the cluster's SSH private key for this address, in PEM or OpenSSH format. If this throws, the login throws the same error. */
  privateKey: (cluster: string, address: string) => Promise<string>;
  hostKeys: {
    /** Returns the public key line that is pinned for this address, if any. */
    get: (cluster: string, address: string) => Promise<string | undefined>;
    /** Pins a key, unless one is pinned already. Returns the pinned key. */
    pin: (cluster: string, address: string, publicKey: string) => Promise<string>;
  };
}

export interface SshLoginOptions extends ConnectionDeps {
  target: NodeTarget;
  deadlines: Deadlines;
  /** Refused logins, shared by all connections of this worker. */
  refused: RefusedLogins;
  /** The login's entry in the login queue, with its priority. By default the login goes ahead of logins for Docker event streams. */
  ticket?: LoginTicket;
}

/** An authenticated SSH session. */
export interface Login {
  client: Client;
  /** SHA-256 of the private key that was used to log in. */
  keyDigest: string;
  /** When the private key was last checked for a replacement, in milliseconds since 1970. */
  checkedAt: number;
}

/**
 * Logs in over a stream. The server must present the declared host key or, if none is declared, the pinned key. If no key is known, the
 * server's key is pinned. If the server has recently refused the same login, that error is thrown again without a new attempt.
 * @throws the CkeErrors of `dial`, and any error from `privateKey` or `hostKeys`
 */
export async function sshLogin(
  {
    target,
    deadlines,
    privateKey,
    hostKeys,
    refused,
    ticket = { wantedBy: 'a call', state: 'not queued' },
  }: SshLoginOptions,
  openStream: () => Promise<Duplex>,
): Promise<Login> {
  const knownHostKey = target.hostKey ?? (await hostKeys.get(target.cluster, target.address));
  const policy = hostKeyPolicy(knownHostKey);
  const key = await privateKey(target.cluster, target.address);
  const attempt = { target, privateKey: key, hostKey: knownHostKey };
  const recentRefusal = refused.errorIfBackingOff(attempt);
  if (recentRefusal !== undefined) throw recentRefusal;
  const { client, hostKey } = await dial({
    target,
    privateKey: key,
    policy,
    deadlines,
    openStream,
    lastRefusal: refused.lastError(attempt),
    ticket,
  }).catch((error: unknown) => {
    if (error instanceof CkeError) refused.record(attempt, error);
    throw error;
  });
  refused.record(attempt, 'accepted');
  rememberHostKey(hostKey);
  if (policy.kind === 'unknown') {
    // Pinned only after a successful login, so that a wrong address in the declaration pins nothing.
    const pinned = await hostKeys
      .pin(target.cluster, target.address, publicKeyLine(hostKey))
      .catch((error: unknown) => {
        client.destroy();
        throw error;
      });
    const pinnedPolicy = hostKeyPolicy(pinned);
    if (!acceptsHostKey(pinnedPolicy, hostKey)) {
      client.destroy();
      throw hostKeyChanged(target, { presented: [fingerprintOf(hostKey)], want: describePolicy(pinnedPolicy) });
    }
  }
  return { client, keyDigest: digest(key), checkedAt: Date.now() };
}

/**
 * Calls `onReplaced` if the private key has changed since the login. The check runs in the background, at most once per
 * `deadlines.keyCheck`. A failure to read the key is ignored.
 */
export function checkForReplacedKey(
  login: Login,
  { target, deadlines, privateKey }: SshLoginOptions,
  onReplaced: () => void,
): void {
  if (Date.now() - login.checkedAt < deadlines.keyCheck) return;
  login.checkedAt = Date.now();
  privateKey(target.cluster, target.address)
    .then((key) => digest(key) !== login.keyDigest && onReplaced())
    .catch(() => undefined);
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
