import { approvalsConsumedBy } from '../../cluster/approvals/approval.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Plan } from '../../cluster/plan.ts';
import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { StepActivities } from '../../cluster/reconcile/step-activities.ts';
import type { Unit } from '../../cluster/reconcile/step-definition.ts';
import { unitsOf } from '../../cluster/reconcile/step.ts';
import type { Step, SetAside } from '../../cluster/reconcile/step.ts';
import { modelActivities } from './calls/activities.ts';
import type { Run } from './calls/calls.ts';
import { logTrace, recordViolation } from './model/world.ts';
import type { Simulation, Report } from './simulation.ts';

export function startOperation(simulation: Simulation): void {
  if (simulation.run !== undefined) return;
  const run: Run = { epoch: 0, state: 'alive' };
  simulation.run = run;
  void operate(simulation, run).then(
    (report) => {
      if (run.state === 'dead') return;
      simulation.run = undefined;
      simulation.lastReport = { ...report, at: simulation.world.now };
      logTrace(simulation.world, `operation ${run.epoch} ends: ${report.outcome}`);
    },
    (error: unknown) =>
      recordViolation(simulation.world, 'no exception', String(error instanceof Error ? error.stack : error)),
  );
}

const maxWaitSeconds = 25;
const maxAttempts = 4;

/**
 * Simulates one operation. Mirrors the loop of workflows/reconcile/reconcile.workflow.ts and round.ts, with the model's clock and activities, but
 * with the real step sequences and the real decide().
 */
export async function operate(simulation: Simulation, run: Run): Promise<Report> {
  const { world, calls } = simulation;
  run.epoch = simulation.takeOver();
  const setAside: SetAside[] = [];
  const done: string[] = [];
  let spentApprovals: string[] = [];
  const activities = withRetries(simulation, run, modelActivities(simulation, run));
  for (let waitedSeconds = 0, rounds = 1; ; rounds += 1) {
    const { plan, decision } = simulation.decide({ setAside, spent: spentApprovals });
    spentApprovals = [];
    run.decision = decision;
    await calls.moment(`round ${rounds} of epoch ${run.epoch}: ${plan.phase}`, run);
    await hangIfDead(run);
    if (run.epoch !== world.epoch) return reportOf('failed', { plan, done, rounds });
    if (plan.steps.length === 0) {
      if (plan.waits.every(({ until }) => until === 'approval') || waitedSeconds >= maxWaitSeconds)
        return conclude({ plan, done, rounds, setAside });
      const seconds = 1 + Math.floor(waitedSeconds / 2);
      await calls.sleep(seconds);
      await hangIfDead(run);
      waitedSeconds += seconds;
      continue;
    }
    waitedSeconds = 0;
    const mandate = { cluster: world.declarations[0]?.name ?? '', revision: decision.revision, epoch: run.epoch };
    const results = await Promise.all(
      plan.steps.map((step) => runStep({ step, mandate, activities, simulation, done })),
    );
    const failed = results.flat();
    spentApprovals = approvalsConsumedBy(plan.steps, new Set(failed.map(({ step }) => step)));
    setAside.push(...failed);
  }
}

interface StepInput {
  step: Step;
  mandate: Mandate;
  activities: StepActivities;
  simulation: Simulation;
  done: string[];
}

async function runStep({ step, mandate, activities, simulation, done }: StepInput): Promise<SetAside[]> {
  const failures = await Promise.all(
    unitsOf(step, mandate).map(async (unit) => {
      try {
        await unit.run(activities);
        done.push(unit.title);
        return [];
      } catch (error) {
        return [setAsideFor(step, unit, error, simulation)];
      }
    }),
  );
  return failures.flat();
}

function setAsideFor(step: Step, unit: Unit, error: unknown, { world }: Simulation): SetAside {
  if (!(error instanceof CkeError)) throw error;
  const { code, message } = error.complaint;
  logTrace(world, `failed: ${unit.title}: ${message}`);
  return {
    step: step.kind,
    ...(unit.node !== undefined && { node: unit.node }),
    ...(unit.component && { component: unit.component }),
    code,
    because: message,
  };
}

/** Mimics Temporal: retries activities after retryable errors, and delivers no result to a run that has died. */
function withRetries(simulation: Simulation, run: Run, activities: StepActivities): StepActivities {
  const entries = Object.entries(activities as unknown as Record<string, (input: unknown) => Promise<void>>);
  const wrapped = entries.map(([name, activity]) => [
    name,
    (input: unknown) => {
      simulation.hooks.onActivity?.(input);
      return callWithRetries(simulation, run, () => activity(input));
    },
  ]);
  return Object.fromEntries(wrapped) as StepActivities;
}

async function callWithRetries(simulation: Simulation, run: Run, call: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await call();
      return await hangIfDead(run);
    } catch (error) {
      if (!(error instanceof CkeError)) throw error;
      await hangIfDead(run);
      if (error.complaint.remedy === 'never' || attempt >= maxAttempts) throw error;
      await simulation.calls.sleep(1);
      await hangIfDead(run);
    }
  }
}

/** Never resolves for a run that has died, so the steps of that run do not continue. */
function hangIfDead(run: Run): Promise<void> {
  return run.state === 'alive' ? Promise.resolve() : new Promise(() => undefined);
}

interface Conclusion {
  plan: Plan;
  done: string[];
  rounds: number;
  setAside: SetAside[];
}

function conclude({ setAside, ...rest }: Conclusion): Report {
  if (setAside.length > 0) return reportOf('failed', rest);
  if (rest.plan.blockers.length > 0) return reportOf('blocked', rest);
  return reportOf(rest.plan.waits.length > 0 || rest.plan.pending ? 'waiting' : 'converged', rest);
}

function reportOf(outcome: Report['outcome'], { plan, done, rounds }: Omit<Conclusion, 'setAside'>): Report {
  const { blockers, waits, pending } = plan;
  return { outcome, done, rounds, blockers, waits, ...(pending && { pending }) };
}
