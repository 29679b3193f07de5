import { authorities, kmsPluginAuthority } from './certificate.ts';

/** The key pair that signs service-account tokens. It is not a CA, but is rotated in the same stages. */
export const tokenSigner = 'service-account-signer';

/**
 * All CAs and keys that can be rotated. The CA of vault-kms can be rotated only if the Secrets encryption provider is `kms` (see
 * `requireRotatable`).
 */
export const rotatables = [...authorities, tokenSigner, kmsPluginAuthority] as const;

export type Rotatable = (typeof rotatables)[number];

/**
 * The stages of a rotation. A stage begins only after the previous stage is observed to be complete everywhere (rules C-01, C-06).
 * - `trust-both`: verifiers trust the new issuer in addition to the old issuer.
 * - `reissue`: the new issuer reissues every leaf certificate.
 * - `overlap` (tokens only): the rotation waits for the tokens signed with the old key to expire.
 * - `drop-old`: verifiers stop trusting the old issuer.
 */
export const rotationStages = ['trust-both', 'reissue', 'overlap', 'drop-old'] as const;

export type RotationStage = (typeof rotationStages)[number];

/**
 * What happens to pods that started before a new CA was published.
 * - `ask`: an operator is asked to restart the pods.
 * - `restart`: the pods are restarted automatically.
 * - `leave`: the pods are left alone.
 */
export type PodPolicy = 'ask' | 'restart' | 'leave';

export interface Rotation {
  stage: RotationStage;
  /** Name of the old issuer in Vault. Issuer names are never reused. */
  from: string;
  /** Name of the new issuer in Vault. */
  to: string;
  /** The user who started the rotation. */
  by: string;
  /** When the rotation started (RFC 3339). */
  startedAt: string;
  /** When the current stage began (RFC 3339). */
  since: string;
  /** `back` means that an operator has rolled the rotation back. In that case `to` is the original issuer. */
  direction: 'forward' | 'back';
  /** Nodes that an operator has excluded. The rotation does not wait for them. */
  without: string[];
  pods: PodPolicy;
  /**
   * Set after a rollback: the name of the issuer that the rollback dropped. Later certificate requests include this name, so they differ
   * from the requests made before the rotation, and every certificate is reissued. Without the name, a node that still has its original
   * certificates would look up to date, even while an unfinished step is installing certificates of the dropped issuer on that node.
   */
  insteadOf?: string;
}

/** Which issuers of a CA are trusted. Either the CA is `settled` on a single issuer, or a rotation between two issuers is in progress. */
export type AuthorityTrust = { stage: 'settled'; issuer: string; insteadOf?: string } | Rotation;

/**
 * The trusted issuers of each CA. (An issuer is Vault's term for one certificate and key of a CA.) A CA that was never rotated has no
 * entry: all its issuers in Vault are trusted, and the default issuer signs.
 */
export type ClusterTrust = Partial<Record<Rotatable, AuthorityTrust>>;

/**
 * Returns the issuers that verifiers must trust, or undefined if the CA was never rotated. The list is sorted, so that CA bundles stay the
 * same when only the signing issuer changes. A changed bundle would needlessly restart components that only verify certificates.
 */
export function trustedIssuers(trust: ClusterTrust | undefined, target: Rotatable): string[] | undefined {
  const state = trust?.[target];
  if (state === undefined) return undefined;
  if (state.stage === 'settled') return [state.issuer];
  return state.stage === 'drop-old' ? [state.to] : [state.from, state.to].toSorted();
}

/** The issuer that signs; undefined if the CA was never rotated. */
export function signingIssuer(trust: ClusterTrust | undefined, target: Rotatable): string | undefined {
  return signingIssuerFields(trust, target).issuer;
}

/** Returns the signing issuer and, after a rollback, the dropped issuer (`insteadOf`). The result is empty if the CA was never rotated. */
export function signingIssuerFields(
  trust: ClusterTrust | undefined,
  target: Rotatable,
): { issuer?: string; insteadOf?: string } {
  const state = trust?.[target];
  if (state === undefined) return {};
  const droppedIssuer = state.insteadOf === undefined ? {} : { insteadOf: state.insteadOf };
  if (state.stage === 'settled') return { issuer: state.issuer, ...droppedIssuer };
  if (state.stage === 'trust-both') return { issuer: state.from, ...droppedIssuer };
  return { issuer: state.to, ...(state.direction === 'back' && droppedIssuer) };
}

/** Returns the rotations that are in progress. */
export function openRotations(trust: ClusterTrust | undefined): { of: Rotatable; rotation: Rotation }[] {
  return rotatables.flatMap((of) => {
    const state = trust?.[of];
    return state === undefined || state.stage === 'settled' ? [] : [{ of, rotation: state }];
  });
}

/** Returns the CA's trust state after the rotation's current stage has completed. `at` is RFC 3339. */
export function trustAfterStage(target: Rotatable, rotation: Rotation, at: string): AuthorityTrust {
  switch (rotation.stage) {
    case 'trust-both':
      return { ...rotation, stage: 'reissue', since: at };
    case 'reissue':
      return { ...rotation, stage: target === tokenSigner ? 'overlap' : 'drop-old', since: at };
    case 'overlap':
      return { ...rotation, stage: 'drop-old', since: at };
    case 'drop-old':
      return trustAfterRotation(rotation);
  }
}

function trustAfterRotation({ to: issuer, direction, insteadOf }: Rotation): AuthorityTrust {
  const wasRolledBack = direction === 'back' && insteadOf !== undefined;
  return { stage: 'settled', issuer, ...(wasRolledBack && { insteadOf }) };
}

/**
 * Rolls a rotation back: the old issuer issues the certificates again, then the new issuer is dropped. Returns undefined once the stage
 * `drop-old` has begun, since some verifiers may not trust the old issuer any more. `at` is RFC 3339.
 */
export function rolledBackRotation(rotation: Rotation, at: string): Rotation | undefined {
  const { from, to, stage, direction } = rotation;
  if (direction === 'back') return rotation;
  if (stage === 'drop-old') return undefined;
  const reversed = { ...rotation, from: to, to: from, since: at, direction: 'back' as const };
  // In the stage `trust-both` the new issuer has signed nothing yet, so it can be dropped at once.
  return stage === 'trust-both' ? { ...reversed, stage: 'drop-old' } : { ...reversed, stage: 'reissue', insteadOf: to };
}
