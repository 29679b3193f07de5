import type { Observation } from '../../cluster/observation.ts';
import type { Plan } from '../../cluster/plan.ts';
import { requireUnchanged, type PlannedChange } from '../../cluster/apply/saved-plan.ts';
import {
  declarationOf,
  requireValidDeclaration,
  type AcceptedRevision,
  type NextDeclaration,
} from '../reconcile/declarations.ts';
import { planIdentityOf } from './plan-identity.ts';
import type { Store } from '../store/store.ts';

/** Parses a cluster.yaml and returns it with the revision it would get if accepted now. @throws CkeError DeclarationRefused */
export function previewAcceptance({ cluster, latest, text }: NextDeclaration): AcceptedRevision {
  if (latest?.text === text) return { declaration: declarationOf(cluster, latest), revision: latest.revision };
  const declaration = requireValidDeclaration({ cluster, latest, text });
  return {
    declaration: { ...declaration, ...(latest?.trust && { trust: latest.trust }) },
    revision: (latest?.revision ?? 0) + 1,
  };
}

interface AcceptSavedPlanInput extends AcceptedRevision {
  store: Pick<Store, 'declarations'>;
  saved: PlannedChange;
  /** The plan computed from the current observation. */
  plan: Plan;
  observation: Observation;
}

/**
 * Accepts the declaration of a saved plan, if the current observation still leads to the same steps. Called in the first round of an
 * operation, which then runs exactly these steps. Safe to retry: if an earlier attempt succeeded but its response was lost, the retry
 * finds the declaration already accepted.
 * @throws CkeError StalePlan or StoreConflict; in both cases nothing was changed
 */
export async function acceptSavedPlan({
  store,
  saved,
  declaration,
  revision,
  plan,
  observation,
}: AcceptSavedPlanInput): Promise<void> {
  const { cluster, declaration: text, by } = saved;
  requireUnchanged(saved, { revision, identity: planIdentityOf({ plan, declaration, observation, revision, text }) });
  const { kubernetes_version: kubernetesVersion, defaults } = declaration;
  await store.declarations.put(cluster, text, { by, kubernetesVersion, defaults, expectedRevision: revision - 1 });
}
