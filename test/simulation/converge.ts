import { mayRemoveFailedVoter } from '../../cluster/etcd/membership/removal.ts';
import { approveAll, addIdenticalRevision, rejections } from './events/approval-events.ts';
import type { OperatorBehaviour } from './events/event-profiles.ts';
import { endFaults } from './events/events.ts';
import { lostQuorumWithLeavingVoter, lostMembers } from './events/faults.ts';
import { advisedDeclaration } from './events/upgrade-edits.ts';
import { isMemberUp, memberOn } from './model/etcd.ts';
import { observe } from './model/observe.ts';
import { logTrace, recordViolation } from './model/world.ts';
import { startOperation } from './operation.ts';
import { whyNodesRemain, whyNotConverged, whyUnrelatedWorkRemains } from './properties/plan-properties.ts';
import { finishCall, settle, tick, type Simulation } from './simulation.ts';

/** The cluster must converge within this many simulated seconds after the faults end. */
const convergenceLimitSeconds = 600;

/**
 * Ends the faults and checks that the cluster converges. If a person rejected an approval request, first checks that all unrelated work
 * finishes. Then adds a new revision, so that the approval is requested again.
 */
export async function converge(simulation: Simulation, operatorBehaviour: OperatorBehaviour): Promise<void> {
  const { world } = simulation;
  endFaults(simulation);
  await runUntilAtRest(simulation, operatorBehaviour);
  if (world.violations.length > 0) return;
  if (lostQuorumWithLeavingVoter(world) && simulation.lastReport?.outcome === 'blocked') return;
  if (applyUpgradeAdvice(simulation)) await runUntilAtRest(simulation, operatorBehaviour);
  if (rejections(world).length > 0) {
    checkRejectionHandled(simulation);
    addIdenticalRevision(world);
    await runUntilAtRest(simulation, operatorBehaviour);
  }
  if (world.violations.length === 0) checkFinalState(simulation);
}

/**
 * Declares the Kubernetes version that a blocker advises, and returns whether there was such advice. The blocker appears when a second
 * minor upgrade was declared during the first steps of the previous upgrade: the intermediate version must then be declared again.
 */
function applyUpgradeAdvice({ world, lastReport }: Simulation): boolean {
  const advised = lastReport?.blockers
    .map(({ because }) => advisedDeclaration(world, because))
    .find((one) => one !== undefined);
  if (advised === undefined) return false;
  world.declarations.push(advised);
  logTrace(world, `the declaration changes as advised: Kubernetes ${advised.kubernetes_version}`);
  return true;
}

async function runUntilAtRest(simulation: Simulation, operatorBehaviour: OperatorBehaviour): Promise<void> {
  const { world } = simulation;
  const deadline = world.now + convergenceLimitSeconds;
  // An operation that started during the faults may still report them, so only operations that started afterwards count.
  for (let startsAfterFaults = simulation.run === undefined; ; startsAfterFaults = true) {
    // Give an etcd election in progress time to finish.
    if (startsAfterFaults) tick(simulation, 5);
    const finished = await runOperationToEnd(simulation, deadline);
    if (world.violations.length > 0) return;
    if (!finished)
      return recordViolation(
        world,
        'P13',
        `not converged ${convergenceLimitSeconds} s after the last fault: ${convergenceDiagnosis(simulation)}`,
      );
    if (startsAfterFaults && isAtRest(simulation, operatorBehaviour)) return;
    if (operatorBehaviour === 'approves in the end') approveAll(world);
  }
}

/** Checks that a rejection is reported, and that it blocks no unrelated work. */
function checkRejectionHandled(simulation: Simulation): void {
  const { world, specCache, lastReport } = simulation;
  const isReported = lastReport?.blockers.some(({ gate }) => gate === 'approval-rejected');
  const problem = whyUnrelatedWorkRemains(world, specCache);
  if (problem !== undefined)
    recordViolation(world, 'P11', `a rejection blocks unrelated work: ${problem}; ${convergenceDiagnosis(simulation)}`);
  if (!isReported && lastReport?.outcome !== 'converged')
    recordViolation(
      world,
      'P16',
      `an approval was rejected, but no blocker reports it: ${convergenceDiagnosis(simulation)}`,
    );
}

/** Runs one operation to its end, completing every call in order. Returns false on a timeout or a violation. */
async function runOperationToEnd(simulation: Simulation, deadline: number): Promise<boolean> {
  const { world, calls } = simulation;
  startOperation(simulation);
  await settle(simulation);
  while (simulation.run !== undefined) {
    const [call] = calls.pending;
    if (call) finishCall(world, call, 'done');
    else tick(simulation);
    await settle(simulation);
    if (world.now > deadline || world.violations.length > 0) return false;
  }
  return world.now <= deadline;
}

/**
 * Whether the last operation ran no step, and nothing is expected to change automatically (P14). Also true after a failed operation
 * if an etcd member has lost its data, because every attempt to start that member fails.
 */
function isAtRest(simulation: Simulation, operatorBehaviour: OperatorBehaviour): boolean {
  const { lastReport, world } = simulation;
  if (lastReport === undefined || lastReport.done.length > 0) return false;
  if (operatorBehaviour === 'approves in the end' && lastReport.pending !== undefined) return false;
  // A member that lost its data gets 10 s to come back before it is replaced (I-09).
  const lost = lostMembers(world);
  if (lost.some((name) => mayRecreateLostMember(simulation, name))) return false;
  if (lastReport.outcome === 'failed') return lost.length > 0;
  return lastReport.outcome === 'converged' || lastReport.outcome === 'blocked';
}

function convergenceDiagnosis({ world, specCache, lastReport }: Simulation): string {
  const reportedReasons = lastReport && [
    ...lastReport.blockers.map(({ because }) => because),
    ...lastReport.waits.map(({ on, because }) => `${on}: ${because}`),
  ];
  const actualState = whyNotConverged(world, specCache) ?? 'the cluster has in fact converged';
  return `${actualState}; the last operation ended ${lastReport?.outcome}: ${reportedReasons?.join('; ')}`;
}

/** After the faults, the cluster must have converged, or be blocked only by etcd members that lost their data. */
function checkFinalState(simulation: Simulation): void {
  const { world, lastReport, specCache } = simulation;
  const lost = lostMembers(world);
  if (lost.length === 0 && lastReport?.outcome !== 'converged')
    return recordViolation(
      world,
      'P16',
      `nothing is broken any more, but the operation does not converge: ${convergenceDiagnosis(simulation)}`,
    );
  if (lost.length === 0) {
    const problem = whyNotConverged(world, specCache) ?? whyNodesRemain(world);
    if (problem !== undefined) recordViolation(world, 'converged', `the operation reports convergence, but ${problem}`);
    return;
  }
  if (lastReport?.outcome === 'converged' && lost.some((name) => !isMemberUp(world, name)))
    recordViolation(world, 'W-05', `the data of ${lost.join(', ')} are gone, but the operation reports convergence`);
  for (const name of lost)
    if (!isMemberUp(world, name) && !lastReport?.blockers.some(({ gate, node }) => node === name && gate === 'W-05'))
      recordViolation(
        world,
        'W-05',
        `the data of ${name} are gone, but no blocker reports it: ${convergenceDiagnosis(simulation)}`,
      );
  logTrace(world, `at rest without the data of ${lost.join(', ')}`);
}

/** Whether a member that lost its data can be replaced now: the removal rules allow it, and no approval is pending or rejected. */
function mayRecreateLostMember({ world, lastReport }: Simulation, name: string): boolean {
  const { etcd } = observe(world);
  const member = memberOn(world, name);
  if (etcd.state !== 'observed' || member === undefined || isMemberUp(world, name)) return false;
  if (lastReport?.pending !== undefined || rejections(world).length > 0) return false;
  const failed = { memberId: member.memberId, cause: 'directory-lost' as const, failedSeconds: 60, graceSeconds: 10 };
  return mayRemoveFailedVoter({ etcd, ...failed }).kind === 'allowed';
}
