import type { EvictionLimits } from '../declaration/maintenance.ts';
import { podsLeft } from './drain.ts';
import { kubernetesNode } from '../view.ts';
import { nextDrainStage, drainTimeoutSeconds } from '../nodes/departing.ts';
import type { Facts } from '../reconcile/facts.ts';
import { secondsBetween } from '../reconcile/seconds-between.ts';

interface DrainOptions {
  /** The declaration's `reboot` or `repair` section. */
  limits: EvictionLimits | undefined;
  /** Why the reboot or repair must wait even after all pods and volumes have left the node. */
  whyNot: string | undefined;
}

/** The next step of the drain before a reboot or repair. `machine` means that the drain is done and the reboot or repair may begin. */
export type DrainDecision = { next: 'machine' } | { next: 'evict' | 'wait' | 'give up'; because: string };

/**
 * Decides how the drain before a reboot or repair continues. A drain that takes too long is abandoned, so that the node accepts pods again
 * until the next attempt.
 */
export function decideDrain(facts: Facts, name: string, { limits, whyNot }: DrainOptions): DrainDecision {
  const stage = nextDrainStage(facts, name, limits);
  const volumes = kubernetesNode(facts.observation, name)?.volumesInUse ?? 0;
  // Even an empty node must be cordoned and have a drain record before the reboot or repair. Until then, `stage` is defined.
  const because =
    whyNotEmpty(facts, name) ??
    (volumes > 0 ? `${volumes} of its volumes are still attached` : undefined) ??
    whyNot ??
    (stage && 'it takes pods');
  if (because === undefined) return { next: 'machine' };
  const { since = facts.observation.at, asked: evictionAttempts = 1 } = facts.observation.records.drains?.[name] ?? {};
  const isOverdue = secondsBetween(since, facts.observation.at) > drainTimeoutSeconds(limits);
  // The reason includes the drain's start time, which would otherwise be lost: giving up deletes the drain's record.
  if (isOverdue && evictionAttempts > (limits?.evict_retries ?? 0))
    return { next: 'give up', because: `drained since ${since} without success: ${because}` };
  return stage && 'target' in stage ? { next: 'evict', because: stage.target.because } : { next: 'wait', because };
}

/**
 * Describes the pods that are left on the node. The first five are listed by name, with the API server's reason if it refused the
 * eviction.
 */
function whyNotEmpty({ observation }: Facts, name: string): string | undefined {
  const { kubernetes, records } = observation;
  const pods = kubernetes.state === 'observed' ? (kubernetes.podsToEvict?.[name] ?? []) : [];
  if (pods.length === 0) return undefined;
  const refused = records.drains?.[name]?.refused ?? [];
  const podTexts = pods.slice(0, 5).map((pod) => {
    const because = refused.find((one) => one.pod === pod)?.because;
    return because === undefined ? pod : `${pod} (${because})`;
  });
  return `${podsLeft(pods)} on it: ${podTexts.join(', ')}`;
}
