import { components } from '../../../cluster/components/component.ts';
import { powerOn } from '../model/engine.ts';
import type { FleetShape } from '../model/fleet.ts';
import { newestDeclaration, logTrace } from '../model/world.ts';
import { startOperation } from '../operation.ts';
import { pick } from '../schedules.ts';
import { crash, finishCall, settle, tick, type Simulation } from '../simulation.ts';
import { playApprovalEvent } from './approval-events.ts';
import { edit, removeBadFlagsEdit } from './edits.ts';
import type { EventProfile } from './event-profiles.ts';
import { injectFault, restoreHost } from './faults.ts';

export interface EventContext {
  simulation: Simulation;
  shape: FleetShape;
  profile: EventProfile;
}

/**
 * Plays one entry of a schedule. An entry is a small number that is interpreted against the current state, so any subsequence of a
 * schedule is a valid schedule too.
 */
export async function playEvent({ simulation, shape, profile }: EventContext, entry: number): Promise<void> {
  const kind = pick(profile.kinds, entry);
  // A profile lists 24 kinds. The remainder of `entry / 24` picks the kind, and the quotient picks the details, such as the node.
  const choice = Math.floor(entry / 24);
  switch (kind) {
    case 'go on':
      return isIdle(simulation) ? tick(simulation) : completePendingCalls(simulation, choice);
    case 'time':
      return tick(simulation, 1 + (choice % 3));
    case 'break call':
      return failPendingCall(simulation, choice);
    case 'crash':
      return crash(simulation);
    case 'answer':
      return playApprovalEvent(simulation.world, choice);
    case 'edit':
      return edit({ simulation, shape, ...profile }, choice);
    case 'blur':
      return addBlindSpot(simulation, choice);
    case 'heal':
      return restoreHost(simulation.world, choice);
    case 'harm':
      return injectFault(simulation.world, choice);
  }
}

/** Whether the manager has nothing to do, so that only time, a fault or a person can change anything. */
function isIdle({ run, lastReport, blindSpots, world }: Simulation): boolean {
  if (run !== undefined || lastReport === undefined || blindSpots.length > 0) return false;
  const { outcome, done, waits, at } = lastReport;
  const waitsOnlyForApprovals = outcome === 'waiting' && waits.every(({ until }) => until === 'approval');
  const isAtRest = outcome === 'converged' || outcome === 'blocked' || waitsOnlyForApprovals;
  const reportAgeSeconds = world.now - at;
  return isAtRest && done.length === 0 && reportAgeSeconds < 5;
}

/** Completes the next few pending calls, or advances the clock if no call is pending. */
async function completePendingCalls(simulation: Simulation, choice: number): Promise<void> {
  const { world, calls } = simulation;
  if (simulation.run === undefined) startOperation(simulation);
  for (let left = 1 + ((choice >> 6) % 4); left > 0; left -= 1) {
    const ofDeadRuns = calls.pending.filter(({ run }) => run.state === 'dead');
    const ofLiveRun = calls.pending.filter(({ run }) => run.state === 'alive');
    const pool = ofLiveRun.length === 0 || choice % 16 === 15 ? [...ofDeadRuns, ...ofLiveRun] : ofLiveRun;
    const call = pool[choice % Math.max(1, pool.length)];
    if (call) finishCall(world, call, 'done');
    else return tick(simulation);
    await settle(simulation);
  }
}

function failPendingCall({ world, calls }: Simulation, choice: number): void {
  const call = calls.pending[(choice >> 1) % Math.max(1, calls.pending.length)];
  if (call) finishCall(world, call, choice % 2 === 0 ? 'answer lost' : 'not sent');
}

function addBlindSpot(simulation: Simulation, choice: number): void {
  const nodes = newestDeclaration(simulation.world).nodes;
  const node = pick(nodes, choice >> 3).name;
  const component = pick([...components], choice >> 6);
  const kinds = [
    { kind: 'node', node },
    { kind: 'health', node, component },
    { kind: 'etcd' },
    { kind: 'member', node },
    { kind: 'kubernetes' },
  ] as const;
  simulation.blindSpots.push(pick([...kinds], choice % 8));
}

/** Ends the faults: repairs everything that a person could repair without the manager. Emptied etcd directories stay empty. */
export function endFaults(simulation: Simulation): void {
  const { world } = simulation;
  for (const host of world.hosts.values()) {
    powerOn(world, host);
    host.link = 'up';
  }
  simulation.blindSpots = [];
  world.faults = 'off';
  const before = newestDeclaration(world);
  const after = removeBadFlagsEdit.apply(before);
  if (after !== before) world.declarations.push(after);
  simulation.safety.badSpecHosts.clear();
  logTrace(world, 'the faults are over');
}
