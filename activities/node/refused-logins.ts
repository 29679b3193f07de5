import { createHash } from 'node:crypto';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeTarget } from './target.ts';

/**
 * Since OpenSSH 9.8 sshd blocks an address whose penalties exceed 15 s (PerSourcePenalties in sshd_config): 5 s for a refused login, 1 s
 * for a connection that ends without a login attempt. The block hits everybody at the manager's address, including the operator.
 */
const penaltyMilliseconds = 5_000;

/** Pause between two logins at a server that refuses them, long enough for sshd to forget the first. */
const pauseMilliseconds = 60_000;

/** A login, as its server identifies it. */
export interface Attempt {
  target: NodeTarget;
  privateKey: string;
  /** The expected host key, as declared or pinned. */
  hostKey: string | undefined;
}

/** Remembers refused logins for all connections of a worker, since sshd counts by address. */
export interface RefusedLogins {
  /** The server's last answer to the same login, if it was a refusal. */
  last: (attempt: Attempt) => CkeError | undefined;
  /**
   * Like `last`, but only while it is too early for another attempt. With a new private key, or another expected host key, an attempt may
   * be made at once.
   */
  standing: (attempt: Attempt) => CkeError | undefined;
  /** Records the result of a login. */
  ended: (attempt: Attempt, how: 'accepted' | CkeError) => void;
  /** Allows the next login of the cluster as soon as sshd has forgotten the last refusal, because a person may have fixed the reason. */
  mayBeCured: (cluster: string) => void;
}

interface Server {
  /** Time of the last refused login, and when its penalties end. Milliseconds since 1970. */
  refusedAt: number;
  penalisedUntil: number;
  /** Keyed by cluster and user. */
  refusals: Map<string, Refusal>;
}

interface Refusal {
  cluster: string;
  digest: string;
  error: CkeError;
  cure: 'none known' | 'possible';
}

/** Whether the server refused us, or we refused its host key. */
export function isRefusal(error: unknown): error is CkeError {
  return error instanceof CkeError && ['NodeAuthentication', 'NodeHostKeyChanged'].includes(error.complaint.code);
}

export function createRefusedLogins(now: () => number = Date.now): RefusedLogins {
  const servers = new Map<string, Server>();

  const find = (attempt: Attempt): { server: Server; refusal: Refusal } | undefined => {
    const server = servers.get(addressOf(attempt.target));
    const refusal = server?.refusals.get(whose(attempt.target));
    return server && refusal?.digest === digestOf(attempt) ? { server, refusal } : undefined;
  };

  return {
    last: (attempt) => find(attempt)?.refusal.error,
    standing(attempt) {
      const found = find(attempt);
      if (found === undefined) return undefined;
      const { server, refusal } = found;
      // If this attempt is refused too, at most two penalties are outstanding. Even a third, caused by a person's mistake, blocks nobody.
      const due =
        refusal.cure === 'possible'
          ? server.penalisedUntil - penaltyMilliseconds
          : server.refusedAt + pauseMilliseconds;
      return now() < due ? refusal.error : undefined;
    },
    ended(attempt, how) {
      const { target } = attempt;
      if (how === 'accepted') return void servers.get(addressOf(target))?.refusals.delete(whose(target));
      // A refusal by the bastion counts for the bastion's address.
      if (how.complaint.node !== target.name || !isRefusal(how)) return;
      const server = servers.get(addressOf(target)) ?? { refusedAt: 0, penalisedUntil: 0, refusals: new Map() };
      servers.set(addressOf(target), server);
      server.refusedAt = now();
      server.penalisedUntil = Math.max(server.penalisedUntil, now()) + penaltyMilliseconds;
      server.refusals.set(whose(target), {
        cluster: target.cluster,
        digest: digestOf(attempt),
        error: how,
        cure: 'none known',
      });
    },
    mayBeCured(cluster) {
      for (const { refusals } of servers.values())
        for (const refusal of refusals.values()) if (refusal.cluster === cluster) refusal.cure = 'possible';
    },
  };
}

/** Behind different bastions the same address may belong to different servers. */
const addressOf = ({ address, port, bastion }: NodeTarget): string => JSON.stringify([bastion?.address, address, port]);

const whose = ({ cluster, user }: NodeTarget): string => JSON.stringify([cluster, user]);

function digestOf({ privateKey, hostKey }: Attempt): string {
  return createHash('sha256')
    .update(JSON.stringify([privateKey, hostKey]))
    .digest('hex');
}
