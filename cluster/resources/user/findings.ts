import { whyRenew, lifetimesOf } from '../../certificates/expiry.ts';
import { signingIssuer, trustedIssuers } from '../../certificates/trust.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { isResting, type AppliedResource, type Attempts } from './applied.ts';
import { keyOf, nameOf, type ResourceKey } from './resource-key.ts';

/** What an observation found out about users' objects. */
export interface ResourceFindings {
  /** Number of defined objects. */
  defined: number;
  /** Objects that have to be applied. */
  outdated: ResourceFinding[];
  /** Objects that are not defined any more. */
  unwanted: (ResourceFinding & Pick<AppliedResource, 'deletedBy'> & { revision: string; fate: 'delete' | 'keep' })[];
  /** Objects that an API server refused, and that are waiting for their next attempt. */
  refused: ResourceFinding[];
  /** Kinds that could not be listed. */
  unknown: { kind: string; because: string }[];
}

export interface ResourceFinding {
  key: ResourceKey;
  because: string;
  /** Set when the object has a certificate or CAs that a rotation has to wait for. */
  holds?: 'kubernetes-webhook';
}

/** Managed fields of a live object: the fields that we own, and the last other manager that wrote to the object. */
export interface LiveResource {
  fields: string;
  lastWriter?: string;
}

interface ResourceFacts {
  declaration: Pick<Declaration, 'certificates' | 'trust'>;
  /** RFC 3339. */
  at: string;
  /** Revision of each definition. */
  defined: ReadonlyMap<ResourceKey, string>;
  applied: ReadonlyMap<ResourceKey, AppliedResource>;
  /** By key, with the namespace of the live object. */
  live: ReadonlyMap<ResourceKey, LiveResource>;
  /** Kinds that could not be listed, as `group/kind`. */
  unknown: ReadonlyMap<string, string>;
}

/** Compares definitions with the records of what was applied, and those records with the live objects. Pure. */
export function findingsOf(looked: ResourceFacts): ResourceFindings {
  const { defined, applied, at } = looked;
  const outdated: ResourceFinding[] = [];
  const refused: ResourceFinding[] = [];
  for (const [key, revision] of defined) {
    const known = applied.get(key);
    const refusal = known?.refused?.revision === revision ? known.refused : undefined;
    const reason = whyApply(looked, key, revision);
    if (reason === undefined) continue;
    const held = refusal ?? contestOf(known, reason);
    const rests = held !== undefined && isResting(held, at);
    if (held !== undefined && (rests || held === refusal))
      refused.push({ key, because: held.because, ...holdingOf(known) });
    if (!rests) outdated.push({ key, because: reason.because, ...holdingOf(known) });
  }
  const unwanted: ResourceFindings['unwanted'] = [];
  for (const [key, { revision = 'none', kept, refused: refusal, deletedBy }] of applied) {
    if (defined.has(key)) continue;
    const ofDeletion = refusal?.revision === undefined ? refusal : undefined;
    if (ofDeletion !== undefined) refused.push({ key, because: ofDeletion.because });
    const because = 'its definition was deleted';
    if (ofDeletion === undefined || !isResting(ofDeletion, at))
      unwanted.push({ key, because, revision, fate: kept ? 'keep' : 'delete', ...(deletedBy && { deletedBy }) });
  }
  return {
    defined: defined.size,
    outdated,
    unwanted,
    refused,
    unknown: [...looked.unknown].map(([kind, because]) => ({ kind, because })),
  };
}

function holdingOf(known: AppliedResource | undefined): Pick<ResourceFinding, 'holds'> {
  return known?.trusts !== undefined || known?.certificate ? { holds: 'kubernetes-webhook' } : {};
}

/**
 * Set when somebody else overwrites our fields again and again. Such an object is then applied with a backoff, so that it does not delay
 * other objects.
 */
function contestOf(known: AppliedResource | undefined, { because, rival }: Reason): (Attempts & Cause) | undefined {
  if (rival === undefined || known?.contested === undefined) return undefined;
  return {
    ...known.contested,
    because: `${because}, ${known.contested.attempts} times within an hour: take them out of the definition if they are not to be put back`,
  };
}

type Cause = Pick<ResourceFinding, 'because'>;

interface Reason extends Cause {
  /** Set when somebody else has changed our fields. */
  rival?: true;
}

/**
 * Why an object has to be applied, as a sentence; undefined when it matches its definition, is a finished Job that the cluster has
 * removed, or can't be observed.
 */
function whyApply(
  { declaration, at, applied, live, unknown }: ResourceFacts,
  key: ResourceKey,
  revision: string,
): Reason | undefined {
  const known = applied.get(key);
  if (known?.revision === undefined) return { because: 'it is new' };
  if (known.revision !== revision) return { because: 'its definition changed' };
  const { group, kind, name } = nameOf(key);
  if (unknown.has(`${group}/${kind}`)) return undefined;
  const { namespace } = known;
  const seen = live.get(keyOf({ group, kind, name, ...(namespace !== undefined && { namespace }) }));
  if (seen === undefined) return known.passing ? undefined : { because: 'it is missing' };
  if (seen.fields !== known.fields)
    return { because: `${seen.lastWriter ?? 'somebody'} changed fields that are ours`, rival: true };
  const because = whyCertify(declaration, known, at);
  return because === undefined ? undefined : { because };
}

/** Why the CAs or the certificate in the object are not the wanted ones any more. */
function whyCertify(declaration: ResourceFacts['declaration'], { trusts, certificate }: AppliedResource, at: string) {
  if (trusts !== undefined && trusts !== trustedNames(declaration))
    return 'its webhooks trust other CAs than they should';
  if (certificate === undefined) return undefined;
  if (certificate.issuer !== signingIssuer(declaration.trust, 'kubernetes-webhook'))
    return 'its certificate is signed by the wrong CA';
  return whyRenew({ certificates: [certificate], node: '', at, ...lifetimesOf(declaration) });
}

/**
 * Names of the issuers that webhooks trust, as one string. The string changes whenever the CAs change, because names are never used twice.
 */
export function trustedNames({ trust }: Pick<Declaration, 'trust'>): string {
  return trustedIssuers(trust, 'kubernetes-webhook')?.join(',') ?? 'first';
}
