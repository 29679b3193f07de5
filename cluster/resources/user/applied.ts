import type { IssuedCertificate } from '../../certificates/certificate.ts';

/**
 * Record of a user-defined Kubernetes object, created at the first attempt to apply the object. When the user deletes the object's
 * definition, the record stays until the live object is deleted, too.
 */
export interface AppliedResource {
  apiVersion: string;
  /** The object's namespace; absent for a cluster-scoped object. */
  namespace?: string;
  /** Revision of the definition that is applied; absent until the first attempt is known to have succeeded. */
  revision?: string;
  /** Digest of the fields that we own in the live object. */
  fields?: string;
  /** The last error with which an API server rejected the object. Cleared when the object is applied successfully. */
  refused?: ResourceRefusal;
  /** Set if the object must be kept when its definition is deleted. */
  kept?: true;
  /** Set if Kubernetes deletes the object once it has finished (a Job with `ttlSecondsAfterFinished`). */
  passing?: true;
  /**
   * How many times the same definition was reapplied because someone else had changed the live object. The count restarts after an hour
   * without such a change.
   */
  contested?: Attempts;
  /** Comma-separated names of the issuers in the webhooks' injected CA bundle, or the string `first` if the CA was never rotated. */
  trusts?: string;
  /** The certificate that was issued and stored in this Secret. `issuer` names its signer, and is absent if the CA was never rotated. */
  certificate?: IssuedCertificate & { issuer?: string };
  /** Who deleted the definition that was applied; absent when that was not recorded. */
  deletedBy?: string;
}

export interface Attempts {
  /** Time of the last attempt, RFC 3339. */
  at: string;
  /** Number of attempts. */
  attempts: number;
}

export interface ResourceRefusal extends Attempts {
  /** Revision of the rejected definition; absent if the rejected request was a deletion. */
  revision?: string;
  because: string;
}

/**
 * Whether the backoff after the last attempt is still running. A rejected object may be accepted later without any change, for example
 * once a webhook starts or a namespace exists. The object is therefore retried with exponential backoff, from 5 s up to 10 minutes.
 */
export function isInBackoff({ at, attempts }: Attempts, now: string): boolean {
  const seconds = Math.min(5 * 2 ** (attempts - 1), 600);
  return Date.parse(now) - Date.parse(at) < seconds * 1000;
}

const attemptResetSeconds = 3600;

/** Counts one more attempt. The count restarts if the previous attempt was an hour or more ago. */
export function countAttempt(before: Attempts | undefined, now: string): Attempts {
  const isRecent = before !== undefined && Date.parse(now) - Date.parse(before.at) < attemptResetSeconds * 1000;
  return { at: now, attempts: isRecent ? before.attempts + 1 : 1 };
}
