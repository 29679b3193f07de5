import { createHash } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { CkeError } from '../../cluster/errors.ts';
import type { Deadlines } from './deadlines.ts';
import { dial } from './dial.ts';
import {
  acceptsHostKey,
  describePolicy,
  fingerprintOf,
  hostKeyPolicy,
  publicKeyLine,
  rememberHostKey,
} from './host-key.ts';
import { hostKeyChanged } from './node-errors.ts';
import type { LoginTicket } from './login-turns.ts';
import type { RefusedLogins } from './refused-logins.ts';
import type { NodeTarget } from './target.ts';

/** Functions that a login needs from its caller. */
export interface ConnectionPorts {
  /** The cluster's SSH private key for this address, PEM or OpenSSH. Its errors are passed on. */
  privateKey: (cluster: string, address: string) => Promise<string>;
  hostKeys: {
    /** The public key line that was pinned for this address, if one was. */
    get: (cluster: string, address: string) => Promise<string | undefined>;
    /** Pins a key, unless one is pinned already. Returns the pinned key. */
    pin: (cluster: string, address: string, publicKey: string) => Promise<string>;
  };
}

export interface SshLoginOptions extends ConnectionPorts {
  target: NodeTarget;
  deadlines: Deadlines;
  /** Refused logins, shared by all connections of this worker. */
  refused: RefusedLogins;
  /** The login's ticket in the queue; by default it has the priority of a call. */
  ticket?: LoginTicket;
}

/** A user who is logged in. */
export interface Login {
  client: Client;
  keyDigest: string;
  /** When the private key was last checked, in milliseconds since 1970. */
  checkedAt: number;
}

/**
 * Logs in over a stream. Expects the declared host key, or else the pinned one; if there is neither, pins the server's key. A login that
 * the server has just refused fails without being tried. Throws CkeError as `dial`, and the errors of the ports.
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
  stream: () => Promise<Duplex>,
): Promise<Login> {
  const known = target.hostKey ?? (await hostKeys.get(target.cluster, target.address));
  const policy = hostKeyPolicy(known);
  const key = await privateKey(target.cluster, target.address);
  const attempt = { target, privateKey: key, hostKey: known };
  const standing = refused.standing(attempt);
  if (standing !== undefined) throw standing;
  const { client, hostKey } = await dial({
    target,
    privateKey: key,
    policy,
    deadlines,
    stream,
    lastRefusal: refused.last(attempt),
    ticket,
  }).catch((error: unknown) => {
    if (error instanceof CkeError) refused.ended(attempt, error);
    throw error;
  });
  refused.ended(attempt, 'accepted');
  rememberHostKey(hostKey);
  if (policy.kind === 'unknown') {
    // Pinned only after a successful login, so that a wrong address in the declaration pins nothing.
    const pinned = await hostKeys
      .pin(target.cluster, target.address, publicKeyLine(hostKey))
      .catch((error: unknown) => {
        client.destroy();
        throw error;
      });
    const now = hostKeyPolicy(pinned);
    if (!acceptsHostKey(now, hostKey)) {
      client.destroy();
      throw hostKeyChanged(target, { got: fingerprintOf(hostKey), want: describePolicy(now) });
    }
  }
  return { client, keyDigest: digest(key), checkedAt: Date.now() };
}

/** Checks in the background, now and then, whether the private key was replaced. A failure to read the key is ignored. */
export function checkKey(live: Login, { target, deadlines, privateKey }: SshLoginOptions, replaced: () => void): void {
  if (Date.now() - live.checkedAt < deadlines.keyCheck) return;
  live.checkedAt = Date.now();
  privateKey(target.cluster, target.address)
    .then((key) => digest(key) !== live.keyDigest && replaced())
    .catch(() => undefined);
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
