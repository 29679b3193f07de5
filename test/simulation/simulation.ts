import { approvalFacts, obsoleteApprovals } from '../../activities/approvals/approvals.ts';
import { createSyncTracker, type SyncTracker } from '../../activities/etcd/sync-tracker.ts';
import type { ApprovalFacts } from '../../cluster/approvals/approval.ts';
import type { Observation } from '../../cluster/observation.ts';
import type { Plan, OperationReport } from '../../cluster/plan.ts';
import { decide } from '../../cluster/reconcile/decide.ts';
import type { StepActivities } from '../../cluster/reconcile/step-activities.ts';
import type { SetAside } from '../../cluster/reconcile/step.ts';
import { createCalls } from './calls/calls.ts';
import type { Call, Calls, Decision, Run } from './calls/calls.ts';
import { validGrantedApprovals, recordApprovalRequests, markApprovalsSpent, modelDate } from './model/approvals.ts';
import { tickEngine } from './model/engine.ts';
import { tickEtcd } from './model/etcd.ts';
import { tickKubernetes } from './model/kubernetes.ts';
import { observe, type BlindSpot } from './model/observe.ts';
import { newestDeclaration, logTrace, type World } from './model/world.ts';
import { checkPlan } from './properties/plan-properties.ts';
import { afterEvent, afterObservation, createSafetyState, type SafetyState } from './properties/properties.ts';
import { pick } from './schedules.ts';
import type { SpecCache } from './spec-cache.ts';

export type Report = Pick<OperationReport, 'outcome' | 'done' | 'blockers' | 'waits' | 'pending' | 'rounds'>;

export interface Simulation {
  world: World;
  specCache: SpecCache;
  safety: SafetyState;
  calls: Calls;
  /** Tracks how long the etcd members have been unchanged. It is reset when the manager dies. */
  syncTracker: SyncTracker;
  /** The parts of the cluster that the next observation will miss. */
  blindSpots: BlindSpot[];
  /** The running operation, if any. */
  run: Run | undefined;
  lastReport: (Report & { at: number }) | undefined;
  /** Hooks for special scenarios, such as rotations. */
  hooks: SimulationHooks;
  decide(round: CarriedOver): { plan: Plan; decision: Decision };
  /** Ends the pending calls of crashed operations, starts the next epoch for a new operation, and returns that epoch. */
  takeOver(): number;
}

/** What an operation carries over from earlier rounds. */
interface CarriedOver {
  setAside: SetAside[];
  /** Approvals that have already been used. */
  spent: string[];
}

export interface SimulationHooks {
  /** Overrides some of the model's activities. */
  activities?: (run: Run) => Partial<StepActivities>;
  /** Properties that must hold after every event. */
  check?: () => void;
  approvals?: () => ApprovalFacts;
  /** Called with the input of each activity, as it would appear in a workflow history. */
  onActivity?: (input: unknown) => void;
  /** Called with each plan. */
  onPlan?: (plan: Plan) => void;
}

interface SimulationInput {
  world: World;
  specCache: SpecCache;
}

export function createSimulation({ world, specCache }: SimulationInput): Simulation {
  const calls = createCalls(world);
  const simulation: Simulation = {
    world,
    specCache,
    safety: createSafetyState(),
    calls,
    syncTracker: createSyncTracker(() => world.now * 1000),
    blindSpots: [],
    run: undefined,
    lastReport: undefined,
    hooks: {},
    decide: ({ setAside, spent }) => {
      markApprovalsSpent(world, spent);
      const seen = observe(world, simulation.blindSpots);
      const observation = { ...seen, etcd: simulation.syncTracker.note('model', seen.etcd) };
      simulation.blindSpots = [];
      afterObservation(simulation, observedNodeNames(observation));
      const { compare, readImage } = specCache;
      const decision = decisionOf(world);
      const { declaration, revision } = decision;
      const approvals = simulation.hooks.approvals?.() ?? approvalFacts(world.approvals, revision, modelDate(world));
      const plan = decide({ declaration, observation, setAside, approvals, compare, readImage });
      markApprovalsSpent(world, obsoleteApprovals(world.approvals, plan, modelDate(world)));
      recordApprovalRequests(world, plan.pending ?? []);
      checkPlan({ world, specCache, plan, observation });
      simulation.hooks.onPlan?.(plan);
      return { plan, decision };
    },
    takeOver: () => {
      finishCallsOfDeadRuns(simulation);
      simulation.safety.beingReplaced.clear();
      world.epoch += 1;
      return world.epoch;
    },
  };
  return simulation;
}

function decisionOf(world: World): Decision {
  const powered = [...world.hosts.values()].filter(({ power }) => power === 'on').map(({ name }) => name);
  return {
    declaration: newestDeclaration(world),
    revision: world.declarations.length,
    approved: validGrantedApprovals(world),
    powered: new Set(powered),
  };
}

function observedNodeNames({ nodes }: Observation): string[] {
  return Object.entries(nodes).flatMap(([name, { state }]) => (state === 'observed' ? [name] : []));
}

/**
 * Delivers or drops each pending call of a crashed operation, because no call is in flight once a new operation has taken over (E-04).
 * If a call ends as 'done', the old operation's activity gets the response and continues. This models a manager that was only frozen.
 */
function finishCallsOfDeadRuns({ world, calls }: Simulation): void {
  for (const call of calls.pending.filter(({ run }) => run.state === 'dead'))
    finishCall(world, call, pick(['done', 'answer lost', 'not sent'], Math.floor(world.random() * 3)));
}

export function finishCall(world: World, call: Call, ending: Parameters<Call['end']>[0]): void {
  const late = call.run.state === 'dead' ? ' (late)' : '';
  logTrace(world, `${call.what}${ending === 'done' ? '' : `: ${ending}`}${late}`);
  call.end(ending);
}

/** Kills the manager. Calls that it has already sent may still take effect. */
export function crash(simulation: Simulation): void {
  if (simulation.run === undefined) return;
  logTrace(simulation.world, `the manager dies in operation ${simulation.run.epoch}`);
  simulation.run.state = 'dead';
  simulation.syncTracker = createSyncTracker(() => simulation.world.now * 1000);
  simulation.run = undefined;
}

export function tick(simulation: Simulation, seconds = 1): void {
  const { world, calls } = simulation;
  for (let second = 0; second < seconds; second += 1) {
    world.now += 1;
    for (const host of world.hosts.values()) if (host.power === 'on') tickEngine(world, host);
    tickEtcd(world);
    tickKubernetes(world);
    afterEvent(world, simulation.safety);
    simulation.hooks.check?.();
    calls.wakeUp();
  }
}

/**
 * Runs all immediate consequences of an event. This works because the `nextTick` callback fires after the microtask queue
 * has drained.
 */
export async function settle({ world, safety, hooks }: Simulation): Promise<void> {
  await new Promise<void>((resolve) => process.nextTick(resolve));
  afterEvent(world, safety);
  hooks.check?.();
}
