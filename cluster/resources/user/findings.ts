import { whyRenew, lifetimesOf } from '../../certificates/expiry.ts';
import { signingIssuer, trustedIssuers } from '../../certificates/trust.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { isInBackoff, type AppliedResource, type Attempts } from './applied.ts';
import { resourceKeyOfName, parseResourceKey, type ResourceKey } from './resource-key.ts';

/** The observed state of user-defined objects. */
export interface ResourceFindings {
  /** Number of defined objects. */
  defined: number;
  /** Objects that have to be applied. */
  outdated: ResourceFinding[];
  /** Objects that are not defined any more. `fate` says whether the live object is deleted or kept. */
  unwanted: (ResourceFinding & Pick<AppliedResource, 'deletedBy'> & { revision: string; fate: 'delete' | 'keep' })[];
  /** Objects that an API server refused, and objects in backoff because another field manager keeps overwriting our fields. */
  refused: ResourceFinding[];
  /** Kinds that could not be listed. */
  unknown: { kind: string; because: string }[];
}

export interface ResourceFinding {
  key: ResourceKey;
  because: string;
  /** The CA whose certificate or bundle the object contains, if any. A rotation of that CA must wait until the object is updated. */
  holds?: 'kubernetes-webhook';
}

/** Summary of a live object's `managedFields`. */
export interface LiveResource {
  /** Digest of the fields that we own. */
  fields: string;
  /** The most recent field manager, other than us, that wrote to the object. */
  lastWriter?: string;
}

interface ResourceFacts {
  declaration: Pick<Declaration, 'certificates' | 'trust'>;
  /** Time of the observation, RFC 3339. */
  at: string;
  /** Revision of each definition. */
  defined: ReadonlyMap<ResourceKey, string>;
  applied: ReadonlyMap<ResourceKey, AppliedResource>;
  /** The live objects. Each key contains the object's actual namespace, which the key of its definition may lack. */
  live: ReadonlyMap<ResourceKey, LiveResource>;
  /** Maps each kind that could not be listed (`group/kind`) to the reason. */
  unknown: ReadonlyMap<string, string>;
}

/** Compares definitions with the records of what was applied, and those records with the live objects. Pure. */
export function findingsOf(facts: ResourceFacts): ResourceFindings {
  const { defined, applied, at } = facts;
  const outdated: ResourceFinding[] = [];
  const refused: ResourceFinding[] = [];
  for (const [key, revision] of defined) {
    const record = applied.get(key);
    const refusal = record?.refused?.revision === revision ? record.refused : undefined;
    const reason = whyApply(facts, key, revision);
    if (reason === undefined) continue;
    const lastFailure = refusal ?? repeatedConflict(record, reason);
    const isBackingOff = lastFailure !== undefined && isInBackoff(lastFailure, at);
    if (lastFailure !== undefined && (isBackingOff || lastFailure === refusal))
      refused.push({ key, because: lastFailure.because, ...rotationHoldOf(record) });
    if (!isBackingOff) outdated.push({ key, because: reason.because, ...rotationHoldOf(record) });
  }
  const unwanted: ResourceFindings['unwanted'] = [];
  for (const [key, { revision = 'none', kept, refused: refusal, deletedBy }] of applied) {
    if (defined.has(key)) continue;
    const deletionRefusal = refusal?.revision === undefined ? refusal : undefined;
    if (deletionRefusal !== undefined) refused.push({ key, because: deletionRefusal.because });
    const because = 'its definition was deleted';
    if (deletionRefusal === undefined || !isInBackoff(deletionRefusal, at))
      unwanted.push({ key, because, revision, fate: kept ? 'keep' : 'delete', ...(deletedBy && { deletedBy }) });
  }
  return {
    defined: defined.size,
    outdated,
    unwanted,
    refused,
    unknown: [...facts.unknown].map(([kind, because]) => ({ kind, because })),
  };
}

function rotationHoldOf(record: AppliedResource | undefined): Pick<ResourceFinding, 'holds'> {
  return record?.trusts !== undefined || record?.certificate ? { holds: 'kubernetes-webhook' } : {};
}

/**
 * If another field manager keeps overwriting our fields, returns a message and the attempts so far. The object is then reapplied with a
 * backoff, so that it does not delay other objects.
 */
function repeatedConflict(
  record: AppliedResource | undefined,
  { because, changedByOthers }: ApplyReason,
): (Attempts & Cause) | undefined {
  if (changedByOthers === undefined || record?.contested === undefined) return undefined;
  return {
    ...record.contested,
    because: `${because}, ${record.contested.attempts} times, each less than an hour after the last: to keep the other writer's values, remove those fields from the definition`,
  };
}

type Cause = Pick<ResourceFinding, 'because'>;

interface ApplyReason extends Cause {
  /** Set when somebody else has changed our fields. */
  changedByOthers?: true;
}

/**
 * Returns the reason why an object has to be applied. Returns undefined if the object matches its definition, if it is a finished Job that
 * Kubernetes has deleted, or if its kind can't be listed.
 */
function whyApply(
  { declaration, at, applied, live, unknown }: ResourceFacts,
  key: ResourceKey,
  revision: string,
): ApplyReason | undefined {
  const record = applied.get(key);
  if (record?.revision === undefined) return { because: 'it is new' };
  if (record.revision !== revision) return { because: 'its definition changed' };
  const { group, kind, name } = parseResourceKey(key);
  if (unknown.has(`${group}/${kind}`)) return undefined;
  const { namespace } = record;
  const liveObject = live.get(resourceKeyOfName({ group, kind, name, ...(namespace !== undefined && { namespace }) }));
  if (liveObject === undefined) return record.passing ? undefined : { because: 'it is missing' };
  if (liveObject.fields !== record.fields)
    return { because: `${liveObject.lastWriter ?? 'somebody'} changed fields that are ours`, changedByOthers: true };
  const because = whyCertificatesOutdated(declaration, record, at);
  return because === undefined ? undefined : { because };
}

/** Returns the reason why the object's CA bundle or certificate must be replaced, if there is one. */
function whyCertificatesOutdated(
  declaration: ResourceFacts['declaration'],
  { trusts, certificate }: AppliedResource,
  at: string,
) {
  if (trusts !== undefined && trusts !== webhookIssuerNames(declaration))
    return 'its webhooks trust other CAs than they should';
  if (certificate === undefined) return undefined;
  if (certificate.issuer !== signingIssuer(declaration.trust, 'kubernetes-webhook'))
    return 'its certificate is signed by the wrong CA';
  return whyRenew({ certificates: [certificate], node: '', at, ...lifetimesOf(declaration) });
}

/**
 * Names of the issuers that webhooks trust, as one string. The string changes whenever the CAs change, because an issuer name is never
 * reused.
 */
export function webhookIssuerNames({ trust }: Pick<Declaration, 'trust'>): string {
  return trustedIssuers(trust, 'kubernetes-webhook')?.join(',') ?? 'first';
}
