import type { IssuedCertificate } from '../../certificates/certificate.ts';

/**
 * Record of a user's object, created at the first attempt to apply the object. The record stays after the definition is deleted, until the
 * object is deleted, too.
 */
export interface AppliedResource {
  apiVersion: string;
  /** Its namespace; absent for an object without one. */
  namespace?: string;
  /** Revision of the definition that is applied; absent until the first attempt is known to have succeeded. */
  revision?: string;
  /** Digest of the fields that are ours in the live object. */
  fields?: string;
  /** The last refusal by an API server; removed when the object is applied. */
  refused?: ResourceRefusal;
  /** The object stays when its definition is deleted. */
  kept?: true;
  /** The cluster removes the object once the object has finished (a Job with a time to live). */
  passing?: true;
  /**
   * How often the same definition was applied again to revert changes by others. The count starts again after an hour without such a
   * change.
   */
  contested?: Attempts;
  /** Names of the issuers whose CAs were injected into the object's webhooks, or `first` if the CA was never rotated. */
  trusts?: string;
  /** The certificate that a Secret was given, and its issuer's name, if the issuer has one. */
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
  /** Revision of the definition that was tried; absent when the deletion was tried. */
  revision?: string;
  because: string;
}

/**
 * Whether the next attempt has to wait. A refusal may end without a change of the object (a webhook starts, a namespace is created), so
 * the object is retried with exponential backoff, from 5 s up to 10 minutes.
 */
export function isResting({ at, attempts }: Attempts, now: string): boolean {
  const seconds = Math.min(5 * 2 ** (attempts - 1), 600);
  return Date.parse(now) - Date.parse(at) < seconds * 1000;
}

const forgottenAfterSeconds = 3600;

/** Counts one more attempt. Attempts are forgotten after an hour without another one. */
export function oneMore(before: Attempts | undefined, now: string): Attempts {
  const isRecent = before !== undefined && Date.parse(now) - Date.parse(before.at) < forgottenAfterSeconds * 1000;
  return { at: now, attempts: isRecent ? before.attempts + 1 : 1 };
}
