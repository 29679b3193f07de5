import * as wf from '@temporalio/workflow';
import type { Decision, WatchEvents } from '../../activities/contracts/operations.ts';
import { approvalsConsumedBy } from '../../cluster/approvals/approval.ts';
import { recurringStepKinds, describeStep } from '../../cluster/reconcile/step.ts';
import type { FailedStep, OperationReport, Plan } from '../../cluster/plan.ts';
import { progress, searchAttributes, type OperationProgress, type ReconcileRequest } from '../contracts.ts';
import { describeProgress } from '../details.ts';
import { createRoundPlanner } from './round-planner.ts';
import { secondsUntilNextRound } from '../polling-intervals.ts';
import { generalActivities } from '../proxies.ts';
import { runRound, type UnitDone, type UnitFailure } from './round.ts';
import { showDetails } from '../show-details.ts';
import { escapedLine } from '../../cluster/foreign-text.ts';

/** Maximum number of rounds in one run of this workflow, to keep its history short. A run ends earlier if its rounds touch many nodes. */
const roundsPerRun = 40;

export interface ReconcileInput extends ReconcileRequest {
  cluster: string;
  /** What `because` describes, if the watch has started the operation. */
  events?: WatchEvents;
  /** Number of subsets into which a large cluster's nodes are split for observation. Comes from the previous `Decision`. */
  shares?: number;
  /** State that the previous run passed on when it continued as new. `spent` lists the approvals that its last round used. */
  carried?: { epoch: number; round: number; done: string[]; failed: UnitFailure[]; spent?: string[] };
}

export interface ReconcileResult {
  report: OperationReport;
  intervalSeconds: number;
  /** A time in RFC 3339 format. The report covers everything that happened before this time. */
  observedAt: string;
  /** The declared webhooks, with the events that each subscribes to. Absent if no webhook is declared. */
  webhooks?: Decision['webhooks'];
  shares?: Decision['shares'];
}

/**
 * Reconciles a cluster: observes it, plans a round, runs the round's steps, and repeats until no safe step is left. Only the entity (the
 * cluster's long-lived workflow) starts this workflow. The workflow id is fixed and acts as the cluster's lock, because Temporal refuses a
 * second workflow with the same id. The outcome is converged, waiting, blocked, failed or paused.
 */
export async function reconcile(input: ReconcileInput): Promise<ReconcileResult> {
  const { cluster } = input;
  const state = { round: 0, done: [] as string[], failed: [] as UnitFailure[], ...input.carried };
  const currentProgress: OperationProgress = {
    round: state.round,
    phase: 'prepare',
    running: [],
    done: state.done,
    blockers: [],
    waits: [],
  };
  wf.setHandler(progress, () => ({
    ...currentProgress,
    done: currentProgress.done.slice(-1000),
    doneCount: currentProgress.done.length,
  }));

  let epoch = input.carried?.epoch;
  let { shares } = input;
  const planRound = createRoundPlanner();
  let decision: Decision;
  let usedApprovals = input.carried?.spent ?? [];
  for (let waitedSeconds = 0, roundsInThisRun = 0; ; roundsInThisRun += 1) {
    const setAside = state.failed.flatMap(({ aside }) => aside);
    const { requestedBy, because, events, planned } = input;
    const epochOrPlan = epoch === undefined ? { ...(planned && { planned }) } : { epoch };
    const round = {
      cluster,
      ...epochOrPlan,
      setAside,
      requestedBy,
      because,
      ...(events && { events }),
      spent: usedApprovals,
    };
    decision = await planRound(round, shares);
    const { plan } = decision;
    ({ epoch, shares } = decision);
    usedApprovals = [];
    state.round += 1;
    const { phase, blockers, waits, pending = [] } = plan;
    Object.assign(currentProgress, { round: state.round, phase, blockers, waits, pending });
    showOperationProgress(cluster, currentProgress);
    if (decision.paused) break;
    if (plan.steps.length === 0) {
      const pause = secondsUntilNextRound(waits, waitedSeconds);
      if (pause === undefined) break;
      await wf.sleep(pause * 1000, { summary: escapedLine(`waiting for ${plan.waits[0]?.on}`) });
      waitedSeconds += pause;
      continue;
    }
    waitedSeconds = 0;
    wf.upsertSearchAttributes([{ key: searchAttributes.phase, value: plan.phase }]);
    // As each step finishes, `runRound` appends to `currentProgress.done`, which is the same array as `state.done`.
    const { done, failed } = await runRound({
      cluster,
      decision,
      seen: currentProgress,
      showProgress: () => showOperationProgress(cluster, currentProgress),
    });
    usedApprovals = approvalsConsumedBy(plan.steps, stepKindsOf(failed));
    state.failed.push(...failed, ...unitsRepeatedTooOften(done, state.done).map(repetitionFailure));
    if (shouldContinueAsNew(roundsInThisRun))
      await continueInNewRun({ ...input, ...(shares && { shares }) }, { ...state, epoch, spent: usedApprovals });
  }
  return concludeOperation({ input, decision, state });
}

/**
 * An operation gives up on a unit (one step's work on one node) after repeating it this many times. Either something undoes the unit's
 * work, or the observation misses the result.
 */
const maxRepeats = 3;

/**
 * Whether the workflow should continue as new. Histories grow fast: a step on 50 nodes adds 900 events. Even with a long history, a run
 * continues as new only after more than `maxRepeats` rounds, so that the run can detect a unit that repeats without effect. The next run
 * might miss the repetition, because it receives only the titles of the last 100 finished units.
 */
const shouldContinueAsNew = (rounds: number): boolean =>
  rounds >= roundsPerRun ||
  (rounds > maxRepeats && wf.workflowInfo().continueAsNewSuggested && wf.patched('long histories end a run'));

function unitsRepeatedTooOften(units: UnitDone[], doneTitles: string[]): UnitDone[] {
  const counts = new Map<string, number>();
  for (const title of doneTitles) counts.set(title, (counts.get(title) ?? 0) + 1);
  return units.filter(
    ({ title, aside }) => !recurringStepKinds.has(aside.step) && (counts.get(title) ?? 0) > maxRepeats,
  );
}

function repetitionFailure({ title, aside }: UnitDone): UnitFailure {
  const message = `${title}: done ${maxRepeats + 1} times, but still needed`;
  const fix = 'cke-client history shows what happened; something else may be undoing the step';
  const complaint = { code: 'NotHealthy' as const, message, fix, remedy: 'retry' as const };
  return { title, complaint, aside: [{ ...aside, code: complaint.code, because: message, fix }] };
}

const stepKindsOf = (failed: UnitFailure[]) => new Set(failed.flatMap(({ aside }) => aside.map(({ step }) => step)));

async function continueInNewRun(
  input: ReconcileInput,
  carried: NonNullable<ReconcileInput['carried']>,
): Promise<never> {
  return wf.continueAsNew<typeof reconcile>({ ...input, carried: { ...carried, done: carried.done.slice(-100) } });
}

interface Conclusion {
  input: ReconcileInput;
  decision: Decision;
  state: { round: number; done: string[]; failed: UnitFailure[] };
}

async function concludeOperation({ input, decision, state }: Conclusion): Promise<ReconcileResult> {
  const { plan } = decision;
  const report: OperationReport = {
    outcome: outcomeOf(decision, state.failed),
    rounds: state.round,
    done: state.done.slice(-100),
    failed: state.failed.slice(-100).map(failedStepOf),
    blockers: plan.blockers,
    waits: plan.waits,
    ...(plan.pending && { pending: plan.pending }),
    ...(plan.expiring && { expiring: plan.expiring }),
    ...(decision.paused && nextStepOf(plan)),
    revision: decision.revision,
    epoch: decision.epoch,
  };
  // Record an operation that an event triggered, even if it had nothing to do. For example, `cke-client history` should show that a
  // container crashed, although Docker has already restarted it.
  const nothingHappened = report.outcome === 'converged' && report.done.length === 0 && input.requestedBy !== 'event';
  if (!nothingHappened) {
    wf.upsertSearchAttributes([{ key: searchAttributes.outcome, value: report.outcome }]);
    await generalActivities.finishOperation({
      cluster: input.cluster,
      requestedBy: input.requestedBy,
      because: input.because,
      ...(input.events && { events: input.events }),
      report,
    });
  }
  const { intervalSeconds, observedAt, webhooks, shares } = decision;
  return { report, intervalSeconds, observedAt, ...(webhooks && { webhooks }), ...(shares && { shares }) };
}

function failedStepOf({ title, complaint, aside }: UnitFailure): FailedStep {
  const { step: kind, component } = aside[0] ?? {};
  const nodes = [...new Set([...aside, complaint].flatMap(({ node = [] }) => node))];
  const { code, message } = complaint;
  return { step: title, code, message, ...(kind && { kind }), ...(component && { component }), nodes };
}

/** Returns the first step that would run if the cluster were not paused. The person who resumes the cluster sees this step. */
function nextStepOf({ steps: [next] }: Plan): Pick<OperationReport, 'nextStep'> {
  return next === undefined ? {} : { nextStep: describeStep(next) };
}

function outcomeOf({ paused, plan }: Decision, failed: UnitFailure[]): OperationReport['outcome'] {
  if (paused) return 'paused';
  if (failed.length > 0) return 'failed';
  if (plan.blockers.length > 0) return 'blocked';
  return plan.waits.length > 0 || plan.pending !== undefined ? 'waiting' : 'converged';
}

function showOperationProgress(cluster: string, currentProgress: OperationProgress): void {
  showDetails(describeProgress(cluster, currentProgress));
}
