import {
  isCrashingOrStuck,
  isRunning,
  keepsCrashing,
  mayRecover,
  startUpSeconds,
} from '../components/rollout/placement.ts';
import type { Placement } from '../components/rollout/placement.ts';
import type { EtcdMember } from '../observation.ts';
import type { Blocker } from '../plan.ts';
import { nothing, type Contribution, type FoundWait } from '../reconcile/facts.ts';

/**
 * Reports each voter that is out of sync: as a wait if the voter has just started or did not respond in time, and otherwise as a blocker.
 */
export function reportUnsyncedVoters(voters: EtcdMember[], placements: Placement[]): Contribution {
  const synced = voters.filter(({ sync }) => sync === 'synced').length;
  const waits: FoundWait[] = [];
  const blockers: Blocker[] = [];
  for (const member of voters) {
    if (member.sync === 'synced') continue;
    const who = member.node ?? member.id;
    const what = member.sync === 'unknown' ? 'not observable' : 'not in sync';
    const because = `the etcd member on ${who} is ${what} (${member.because ?? 'no reason given'}); ${synced} of ${voters.length} voters are in sync`;
    const didNotRespondInTime = (placement: Placement) =>
      member.sync === 'unknown' && placement.condition === 'silent' && !isCrashingOrStuck(placement);
    if (
      placements.some(
        (placement) => placement.node.name === member.node && (isComingUp(placement) || didNotRespondInTime(placement)),
      )
    )
      waits.push({ on: `etcd on ${who}`, kind: 'voter-unsynced', because, until: 'started' });
    else blockers.push(unsyncedBlocker(member, because));
  }
  return { ...nothing, waits, blockers };
}

/** Whether a member has just started, or Docker is restarting it. Such a member is not reported as unhealthy yet. */
export function isComingUp(placement: Placement): boolean {
  const { container, condition } = placement;
  const hasJustStarted =
    container !== undefined &&
    isRunning(condition) &&
    container.upSeconds < startUpSeconds &&
    !keepsCrashing(container);
  return hasJustStarted || mayRecover(placement);
}

function unsyncedBlocker({ id, node }: EtcdMember, because: string): Blocker {
  return {
    gate: 'etcd-member',
    code: 'EtcdUnavailable',
    ...(node !== undefined && { node }),
    component: 'etcd',
    because,
    fix: `cke-client why ${node ?? id}`,
  };
}

/** Reports the alarms that etcd has raised (I-15). */
export function alarmBlockers(members: EtcdMember[]): Blocker[] {
  return members
    .filter(({ alarms }) => alarms.length > 0)
    .map(({ node, id, alarms }) => ({
      gate: 'I-15',
      code: 'EtcdRefused',
      ...(node !== undefined && { node }),
      component: 'etcd',
      because: `the etcd member on ${node ?? id} has raised ${alarms.join(', ')}`,
      fix: 'cke-client status shows the members',
    }));
}
