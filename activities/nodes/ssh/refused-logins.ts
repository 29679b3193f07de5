import { createHash } from 'node:crypto';
import { CkeError } from '../../../cluster/errors.ts';
import type { NodeTarget } from '../target.ts';

/**
 * Since OpenSSH 9.8, sshd charges a client address a penalty of 5 s for a refused login, and of 1 s for a connection that ends without a
 * login attempt (PerSourcePenalties in sshd_config). Once the penalties exceed 15 s, sshd blocks the address. The block affects everybody
 * who connects from the manager's address, including the operator.
 */
const penaltyMilliseconds = 5_000;

/** Pause after a refused login before the next attempt. It is long enough for sshd's penalty to expire. */
const pauseMilliseconds = 60_000;

/** A login attempt. Two attempts count as the same login if they have the same server, cluster, user, private key and host key. */
export interface Attempt {
  target: NodeTarget;
  privateKey: string;
  /** The expected host key, as declared or pinned. */
  hostKey: string | undefined;
}

/** Remembers refused logins. All connections of a Temporal worker share this state, because sshd counts penalties per client address. */
export interface RefusedLogins {
  /** Returns the error of the last attempt at the same login, if that attempt was refused. */
  lastError: (attempt: Attempt) => CkeError | undefined;
  /**
   * If it is too early to retry the same login, returns the last refusal's error. If the private key or the expected host key has
   * changed, a retry is allowed immediately.
   */
  errorIfBackingOff: (attempt: Attempt) => CkeError | undefined;
  /** Records the result of a login. */
  record: (attempt: Attempt, result: 'accepted' | CkeError) => void;
  /**
   * Shortens the pause for this cluster's refused logins, because an operator may have fixed the cause. A retry is then allowed once
   * sshd's remaining penalty is 5 s or less.
   */
  shortenBackoff: (cluster: string) => void;
}

interface Server {
  /** When the server last refused a login, in milliseconds since 1970. */
  refusedAt: number;
  /** When sshd's penalties for our address expire, in milliseconds since 1970. */
  penalisedUntil: number;
  /** Keyed by cluster and user. */
  refusals: Map<string, Refusal>;
}

interface Refusal {
  cluster: string;
  /** Hash of the private key and the expected host key. */
  digest: string;
  error: CkeError;
  /** Whether an operator may have fixed the cause since the refusal. */
  mayBeFixed: boolean;
}

/** Whether the server refused us, or we refused its host key. */
export function isLoginRefusal(error: unknown): error is CkeError {
  return error instanceof CkeError && ['NodeAuthentication', 'NodeHostKeyChanged'].includes(error.complaint.code);
}

export function createRefusedLogins(now: () => number = Date.now): RefusedLogins {
  const servers = new Map<string, Server>();

  const find = (attempt: Attempt): { server: Server; refusal: Refusal } | undefined => {
    const server = servers.get(serverKeyOf(attempt.target));
    const refusal = server?.refusals.get(clusterAndUserOf(attempt.target));
    return server && refusal?.digest === digestOf(attempt) ? { server, refusal } : undefined;
  };

  return {
    lastError: (attempt) => find(attempt)?.refusal.error,
    errorIfBackingOff(attempt) {
      const found = find(attempt);
      if (found === undefined) return undefined;
      const { server, refusal } = found;
      // An early retry waits until only one 5 s penalty remains. If the retry is refused too, the total is at most 10 s, so a person can
      // still fail one login without sshd blocking the address.
      const retryAt = refusal.mayBeFixed
        ? server.penalisedUntil - penaltyMilliseconds
        : server.refusedAt + pauseMilliseconds;
      return now() < retryAt ? refusal.error : undefined;
    },
    record(attempt, result) {
      const { target } = attempt;
      if (result === 'accepted')
        return void servers.get(serverKeyOf(target))?.refusals.delete(clusterAndUserOf(target));
      // If the bastion refused the login, the refusal is recorded for the bastion's address, not for this node.
      if (result.complaint.node !== target.name || !isLoginRefusal(result)) return;
      const server = servers.get(serverKeyOf(target)) ?? { refusedAt: 0, penalisedUntil: 0, refusals: new Map() };
      servers.set(serverKeyOf(target), server);
      server.refusedAt = now();
      server.penalisedUntil = Math.max(server.penalisedUntil, now()) + penaltyMilliseconds;
      server.refusals.set(clusterAndUserOf(target), {
        cluster: target.cluster,
        digest: digestOf(attempt),
        error: result,
        mayBeFixed: false,
      });
    },
    shortenBackoff(cluster) {
      for (const { refusals } of servers.values())
        for (const refusal of refusals.values()) if (refusal.cluster === cluster) refusal.mayBeFixed = true;
    },
  };
}

/** Behind different bastions the same address may belong to different servers. */
const serverKeyOf = ({ address, port, bastion }: NodeTarget): string =>
  JSON.stringify([bastion?.address, address, port]);

const clusterAndUserOf = ({ cluster, user }: NodeTarget): string => JSON.stringify([cluster, user]);

function digestOf({ privateKey, hostKey }: Attempt): string {
  return createHash('sha256')
    .update(JSON.stringify([privateKey, hostKey]))
    .digest('hex');
}
