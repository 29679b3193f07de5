import { authorities, pluginAuthority } from './certificate.ts';

/** The key pair that signs service-account tokens. It is not a CA, but is rotated in the same stages. */
export const tokenSigner = 'service-account-signer';

/** Everything that can be rotated. The CA of vault-kms can be rotated only with the provider `kms` (`demandRotatable`). */
export const rotatables = [...authorities, tokenSigner, pluginAuthority] as const;

export type Rotatable = (typeof rotatables)[number];

/**
 * The stages of a rotation. Each begins only when the previous stage is observed to be complete everywhere (rules C-01, C-06).
 * `trust-both`: verifiers trust the new issuer in addition to the old one. `reissue`: the new issuer reissues every leaf certificate.
 * `overlap` (tokens only): tokens that the old key signed are left to expire. `drop-old`: verifiers stop trusting the old issuer.
 */
export const rotationStages = ['trust-both', 'reissue', 'overlap', 'drop-old'] as const;

export type RotationStage = (typeof rotationStages)[number];

/**
 * What happens to pods that started before a new CA was published. `ask`: a person is asked to restart them. `restart`: they are restarted
 * automatically. `leave`: they are left alone.
 */
export type PodPolicy = 'ask' | 'restart' | 'leave';

export interface Rotation {
  stage: RotationStage;
  /** Issuers are identified by their names in Vault, which are never reused. */
  from: string;
  to: string;
  /** Who began the rotation, and when (RFC 3339); `since` is when the current stage began. */
  by: string;
  startedAt: string;
  since: string;
  /** `back` after a person has rolled the rotation back: then `to` is the issuer from before the rotation. */
  direction: 'forward' | 'back';
  /** Nodes that a person has told the rotation not to wait for. */
  without: string[];
  pods: PodPolicy;
  /**
   * After a rollback: the issuer that was dropped. Certificates that the old issuer signs after the rollback record this name, which
   * distinguishes them from certificates from before the rotation.
   */
  insteadOf?: string;
}

/** Which issuers of a CA are trusted: `settled` on one, or in the middle of a rotation from one to another. */
export type AuthorityTrust = { stage: 'settled'; issuer: string; insteadOf?: string } | Rotation;

/** Trust by CA. A CA that was never rotated has no entry: then all its issuers in Vault are trusted, and the default one signs. */
export type ClusterTrust = Partial<Record<Rotatable, AuthorityTrust>>;

/**
 * The issuers that verifiers must trust; undefined if the CA was never rotated. The list is sorted, so that switching only the signer
 * changes no CA bundle and restarts no component that only verifies.
 */
export function trustedIssuers(trust: ClusterTrust | undefined, of: Rotatable): string[] | undefined {
  const one = trust?.[of];
  if (one === undefined) return undefined;
  if (one.stage === 'settled') return [one.issuer];
  return one.stage === 'drop-old' ? [one.to] : [one.from, one.to].toSorted();
}

/** The issuer that signs; undefined if the CA was never rotated. */
export function signingIssuer(trust: ClusterTrust | undefined, of: Rotatable): string | undefined {
  return signature(trust, of).issuer;
}

/** The issuer that signs, and the issuer that a rollback dropped in its favour; empty if the CA was never rotated. */
export function signature(trust: ClusterTrust | undefined, of: Rotatable): { issuer?: string; insteadOf?: string } {
  const one = trust?.[of];
  if (one === undefined) return {};
  const mark = one.insteadOf === undefined ? {} : { insteadOf: one.insteadOf };
  if (one.stage === 'settled') return { issuer: one.issuer, ...mark };
  if (one.stage === 'trust-both') return { issuer: one.from, ...mark };
  return { issuer: one.to, ...(one.direction === 'back' && mark) };
}

/** The rotations that have not ended. */
export function openRotations(trust: ClusterTrust | undefined): { of: Rotatable; rotation: Rotation }[] {
  return rotatables.flatMap((of) => {
    const one = trust?.[of];
    return one === undefined || one.stage === 'settled' ? [] : [{ of, rotation: one }];
  });
}

/** The trust after a completed stage. `at` is RFC 3339. */
export function trustAfterStage(of: Rotatable, rotation: Rotation, at: string): AuthorityTrust {
  switch (rotation.stage) {
    case 'trust-both':
      return { ...rotation, stage: 'reissue', since: at };
    case 'reissue':
      return { ...rotation, stage: of === tokenSigner ? 'overlap' : 'drop-old', since: at };
    case 'overlap':
      return { ...rotation, stage: 'drop-old', since: at };
    case 'drop-old':
      return settledOn(rotation);
  }
}

function settledOn({ to: issuer, direction, insteadOf }: Rotation): AuthorityTrust {
  const marked = direction === 'back' && insteadOf !== undefined;
  return { stage: 'settled', issuer, ...(marked && { insteadOf }) };
}

/**
 * Rolls a rotation back: the old issuer issues the certificates again, then the new issuer is dropped. Returns undefined once the stage
 * `drop-old` has begun, since some verifiers may not trust the old issuer any more. `at` is RFC 3339.
 */
export function turnedBack(rotation: Rotation, at: string): Rotation | undefined {
  const { from, to, stage, direction } = rotation;
  if (direction === 'back') return rotation;
  if (stage === 'drop-old') return undefined;
  // In the stage `trust-both` the new issuer has signed nothing yet, so it can be dropped at once.
  const turned = { ...rotation, from: to, to: from, since: at, direction: 'back' as const };
  return stage === 'trust-both' ? { ...turned, stage: 'drop-old' } : { ...turned, stage: 'reissue', insteadOf: to };
}
