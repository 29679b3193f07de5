import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { countAttempt, type AppliedResource, type ResourceRefusal } from '../../cluster/resources/user/applied.ts';
import { isExemptFromPruning, isSelfDeleting } from '../../cluster/resources/user/definition.ts';
import type { ResourceOutcome } from './resources.ts';
import type { FilledResource } from './filled-resource.ts';

/** An attempt to apply an object, and its result. */
export interface ApplyAttempt {
  outcome: ResourceOutcome;
  /** The object as it was sent to the API server, with its data from Vault filled in. */
  filled: FilledResource;
  revision: string;
}

/**
 * Builds the record that is written before the first attempt to apply an object. The record holds enough to delete the object later, or to
 * know that the object must be kept.
 */
export function recordBeforeAttempt(object: KubernetesObject): AppliedResource {
  return { apiVersion: object.apiVersion, ...(isExemptFromPruning(object) && { kept: true }) };
}

/** Builds an object's record after an attempt to apply the object. */
export function recordAfterAttempt(
  { outcome, filled, revision }: ApplyAttempt,
  before: AppliedResource | undefined,
): AppliedResource {
  const { object, trusts, certificate } = filled;
  const initialRecord = recordBeforeAttempt(object);
  if (outcome.outcome === 'refused')
    return refusedRecord(
      { ...initialRecord, ...before, ...(initialRecord.kept && { kept: true }) },
      outcome.because,
      revision,
    );
  const { fields, namespace } = outcome;
  const revertedDrift = before?.revision === revision && before.trusts === trusts && certificate === undefined;
  return {
    ...initialRecord,
    revision,
    fields,
    ...(namespace !== undefined && { namespace }),
    ...(isSelfDeleting(object) && { passing: true }),
    ...(revertedDrift && { contested: countAttempt(before.contested, new Date().toISOString()) }),
    ...(trusts !== undefined && { trusts }),
    ...(certificate && { certificate }),
  };
}

/** Adds a refusal to an object's record. `revision` is absent if the refused request was a deletion. */
export function refusedRecord(record: AppliedResource, because: string, revision?: string): AppliedResource {
  const previousAttempts = record.refused?.revision === revision ? (record.refused?.attempts ?? 0) : 0;
  const refused: ResourceRefusal = {
    because,
    at: new Date().toISOString(),
    attempts: previousAttempts + 1,
    ...(revision !== undefined && { revision }),
  };
  return { ...record, refused };
}
