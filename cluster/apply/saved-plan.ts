import type { Forecast } from '../forecast/forecast.ts';
import { CkeError } from '../errors.ts';
import type { OldRuntime } from '../nodes/needs/old-runtimes.ts';
import type { Plan } from '../plan.ts';

/** A plan, with the data needed to check later whether the plan has changed. */
export interface PlanPreview extends Plan {
  /** Revision of the declaration under which the plan would be carried out. */
  revision: number;
  forecast: Forecast;
  identity: PlanIdentity;
  /** Container runtimes that lose support under this declaration; absent when there are none. */
  oldRuntimes?: OldRuntime[];
}

/** The digests and fingerprints that show whether a saved plan is still current. */
export interface PlanIdentity {
  /** How the steps' fingerprints are computed. Absent in the plans of releases up to 0.2.0, which hashed the steps' reasons too. */
  format?: number;
  /** Digest of the declaration's text. */
  text: string;
  /** The steps that would run before the cluster is observed again, and the steps that wait for approval. */
  steps: { title: string; fingerprint: string }[];
  /** Digests of the parts of the observation. The keys are the node names, `etcd`, `Kubernetes` and `records`. */
  observed: Record<string, string>;
}

/** What `plan --out` writes and `apply --plan` carries out. */
export interface SavedPlan {
  version: 1;
  cluster: string;
  /** RFC 3339. */
  madeAt: string;
  revision: number;
  /** The declaration, as the user wrote it. */
  declaration: string;
  identity: PlanIdentity;
}

/**
 * A saved plan as input to an operation. If planning again gives the same plan, the operation stores the saved declaration and carries out
 * the plan.
 */
export interface PlannedChange extends SavedPlan {
  /** Who applies the plan, e.g. `alice@bastion`. */
  by: string;
}

/** What has changed since a plan was saved, one line per change. Empty if the plan is still the same. Pure. */
export function changedSince(saved: SavedPlan, currentPlan: Pick<PlanPreview, 'revision' | 'identity'>): string[] {
  const { steps, observed, text } = saved.identity;
  const current = currentPlan.identity;
  const savedFingerprints = new Set(steps.map(({ fingerprint }) => fingerprint));
  const currentFingerprints = new Set(current.steps.map(({ fingerprint }) => fingerprint));
  const parts = [...new Set([...Object.keys(observed), ...Object.keys(current.observed)])];
  return [
    ...(saved.revision === currentPlan.revision
      ? []
      : [
          `somebody applied a declaration after this plan was saved: the plan is for revision ${saved.revision}, but the next revision is now ${currentPlan.revision}`,
        ]),
    ...(text === current.text ? [] : ['the text of the declaration is not the one that was planned']),
    ...steps
      .filter(({ fingerprint }) => !currentFingerprints.has(fingerprint))
      .map(({ title }) => `no longer wanted: ${title}`),
    ...current.steps
      .filter(({ fingerprint }) => !savedFingerprints.has(fingerprint))
      .map(({ title }) => `new: ${title}`),
    ...parts
      .filter((part) => observed[part] !== current.observed[part])
      .map((part) => `${describePart(part)} has changed since the plan was saved`),
  ];
}

const describePart = (part: string): string =>
  part === 'records' ? 'the record of etcd’s members' : `the state of ${part}`;

/** Maximum number of differences that the StalePlan error lists. */
const maxShownChanges = 20;

/** Pure. @throws CkeError StalePlan, with the differences, if the saved plan differs from the current plan */
export function requireUnchanged(saved: SavedPlan, currentPlan: Pick<PlanPreview, 'revision' | 'identity'>): void {
  const changes = changedSince(saved, currentPlan);
  if (changes.length === 0) return;
  if ((saved.identity.format ?? 1) < (currentPlan.identity.format ?? 1))
    throw stalePlanError(
      saved,
      'nothing was changed: the plan was saved by an earlier release, and this release can’t compare its steps',
    );
  const shown = changes.slice(0, maxShownChanges).map((line) => `    ${line}`);
  const more = changes.length > shown.length ? [`    … and ${changes.length - shown.length} more`] : [];
  const summary = 'nothing was changed: the cluster or its declaration has changed since the plan was saved';
  throw stalePlanError(saved, [summary, ...shown, ...more].join('\n'));
}

function stalePlanError(saved: SavedPlan, message: string): CkeError {
  return new CkeError({
    code: 'StalePlan',
    message,
    got: `a plan saved at ${saved.madeAt} for revision ${saved.revision}`,
    fix: 'save and read a new plan: cke-client plan FILE --out PLAN; then: cke-client apply --plan PLAN',
    remedy: 'never',
  });
}
