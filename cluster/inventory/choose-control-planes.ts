import { stateTaintKey } from './node-of-machine.ts';
import type { Machine } from './machine.ts';

/** Facts about machines that the inventory does not provide. */
export interface CandidateFacts {
  /** Taint keys of each machine's Node object, by address; machines without a Node object have no entry. */
  nodeTaints: Readonly<Record<string, readonly string[]>>;
  /** The taint keys in `control_plane_tolerations` of cluster.yaml. */
  tolerations: readonly string[];
  /** `sabakan.spare_node_taint_key`: machines with this taint become control planes before others. */
  spareTaintKey?: string;
  now: Date;
}

const dayMilliseconds = 86_400_000;
const remainingLifeThresholdDays = [250, 500, 1000];

/**
 * Picks the best machine for a new control plane, by the rules of Cybozu's CKE. A machine qualifies only if all its taints are tolerated.
 * Machines with the spare taint are preferred, then machines in the rack with the fewest control planes, then the machine that retires
 * last. Returns undefined when no machine qualifies.
 */
export function bestControlPlane(
  candidates: readonly Machine[],
  controlPlanes: readonly Machine[],
  facts: CandidateFacts,
): Machine | undefined {
  const { nodeTaints, spareTaintKey } = facts;
  const eligible = candidates.filter(({ address }) =>
    (nodeTaints[address] ?? []).every((key) => isTolerated(key, facts)),
  );
  const spares = eligible.filter(
    ({ address }) => spareTaintKey !== undefined && nodeTaints[address]?.includes(spareTaintKey),
  );
  return byScore(spares.length > 0 ? spares : eligible, controlPlanes, facts.now).at(0);
}

/**
 * Picks the control plane to demote. Unhealthy machines are picked first, then machines in the rack with the most control planes, then the
 * machine that retires first.
 */
export function worstControlPlane(controlPlanes: readonly Machine[], now: Date): Machine | undefined {
  const unhealthy = controlPlanes.filter(({ state }) => state !== 'healthy');
  return byScore(unhealthy.length > 0 ? unhealthy : controlPlanes, controlPlanes, now).at(-1);
}

function isTolerated(key: string, { tolerations, spareTaintKey }: CandidateFacts): boolean {
  if (key.startsWith('node.kubernetes.io/')) return true;
  return [stateTaintKey, 'cke.cybozu.com/master', spareTaintKey, ...tolerations].includes(key);
}

/** Sorts by score, the best first. Equal machines are sorted by serial number, so that the same facts give the same result. */
function byScore(machines: readonly Machine[], controlPlanes: readonly Machine[], now: Date): Machine[] {
  const score = (machine: Machine) =>
    10 * (100 - countInSameRack(machine, controlPlanes)) + remainingLifeScore(machine, now);
  return machines.toSorted((a, b) => score(b) - score(a) || (a.serial < b.serial ? -1 : 1));
}

function countInSameRack({ rack }: Machine, controlPlanes: readonly Machine[]): number {
  return rack === undefined ? 0 : controlPlanes.filter((other) => other.rack === rack).length;
}

/** Score from -3 to 3 for the time until the machine's retirement. The score is negative when the retirement is long overdue. */
function remainingLifeScore({ retiresAt }: Machine, now: Date): number {
  if (retiresAt === undefined) return 0;
  const days = (Date.parse(retiresAt) - now.getTime()) / dayMilliseconds;
  return (
    remainingLifeThresholdDays.filter((threshold) => days > threshold).length -
    remainingLifeThresholdDays.filter((threshold) => days < -threshold).length
  );
}
