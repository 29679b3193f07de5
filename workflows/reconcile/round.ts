import * as wf from '@temporalio/workflow';
import type { Decision } from '../../activities/contracts/operations.ts';
import type { Complaint } from '../../cluster/errors.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';
import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { Unit } from '../../cluster/reconcile/step-definition.ts';
import { recurringStepKinds, describeStep, nodesOf, unitsOf } from '../../cluster/reconcile/step.ts';
import type { Step, SetAside } from '../../cluster/reconcile/step.ts';
import { mapBounded } from '../bounded.ts';
import { batchWorkflowId, type OperationProgress } from '../contracts.ts';
import { complaintOfFailure } from '../failures.ts';
import { stepActivities } from '../proxies.ts';

export interface BatchInput {
  step: Step;
  mandate: Mandate;
  /** Maximum number of nodes on which the step runs at the same time. */
  lanes: number;
}

/**
 * A step with up to this many nodes runs in the operation's own workflow. Larger steps run in batches, which are child workflows with
 * short histories.
 */
const maxInlineNodes = 50;

export interface UnitFailure {
  title: string;
  complaint: Complaint;
  /** The units that failed. A unit is one step's work on one node. The operation does not run these units again. */
  aside: SetAside[];
}

export interface UnitDone {
  title: string;
  /** Identifies the unit, so that the operation can stop running the unit once it has been repeated too often. */
  aside: Pick<SetAside, 'step' | 'node' | 'component'>;
}

export interface RoundResult {
  done: UnitDone[];
  failed: UnitFailure[];
}

interface RoundInput {
  cluster: string;
  decision: Decision;
  /** The operation's progress, which the round updates in place. */
  seen: OperationProgress;
  showProgress: () => void;
}

/**
 * Runs the steps of a plan in parallel, and waits for all of them. If a unit (one step's work on one node) fails, the other units
 * continue.
 */
export async function runRound({ cluster, decision, seen, showProgress }: RoundInput): Promise<RoundResult> {
  const mandate: Mandate = { cluster, epoch: decision.epoch, revision: decision.revision };
  const { steps } = decision.plan;
  seen.running = steps.map((step) => ({ step: describeStep(step), done: 0, of: Math.max(1, nodesOf(step).length) }));
  showProgress();
  const results = await Promise.all(
    steps.map(async (step, index) => {
      const result = await runStep({
        step,
        mandate,
        lanes: decision.lanes,
        round: seen.round,
        index,
        onProgress: (finished) => {
          const entry = seen.running[index];
          if (entry) entry.done = finished;
          showProgress();
        },
      });
      seen.done.push(...result.done.filter((unit) => shouldReport(unit, seen.done)).map(({ title }) => title));
      return result;
    }),
  );
  seen.running = [];
  return { done: results.flatMap(({ done }) => done), failed: results.flatMap(({ failed }) => failed) };
}

/** Whether to list a finished unit in the progress. If a step's kind is in `recurringStepKinds`, its unit is listed only once. */
function shouldReport({ title, aside }: UnitDone, reportedTitles: string[]): boolean {
  return !recurringStepKinds.has(aside.step) || !reportedTitles.includes(title);
}

interface StepInput {
  step: Step;
  mandate: Mandate;
  /** How many units of the step may run at the same time. */
  lanes: number;
  round: number;
  index: number;
  onProgress: (finished: number) => void;
}

async function runStep(input: StepInput): Promise<RoundResult> {
  const count = nodesOf(input.step).length;
  return count > maxInlineNodes ? runBatches(input) : runUnits(input);
}

/** Runs the units of a step, at most `lanes` at a time. Both the operation's workflow and its batch workflows call this function. */
export async function runUnits({
  step,
  mandate,
  lanes,
  onProgress,
}: Pick<StepInput, 'step' | 'mandate' | 'lanes'> & { onProgress?: (finished: number) => void }): Promise<RoundResult> {
  const units = unitsOf(step, mandate);
  let finished = 0;
  const results = await mapBounded(units, lanes, async (unit) => {
    try {
      await unit.run(stepActivities);
    } finally {
      finished += 1;
      onProgress?.(finished);
    }
  });
  const done: UnitDone[] = [];
  const failed: UnitFailure[] = [];
  for (const [index, unit] of units.entries()) {
    const result = results[index];
    if (result?.status === 'rejected') failed.push(failureOf(step, unit, complaintOfFailure(result.reason)));
    else done.push({ title: unit.title, aside: unitIdentity(step, unit) });
  }
  return { done, failed };
}

function unitIdentity(step: Step, { node, component }: Unit): UnitDone['aside'] {
  return { step: step.kind, ...(node !== undefined && { node }), ...(component && { component }) };
}

function failureOf(step: Step, unit: Unit, complaint: Complaint): UnitFailure {
  const { code, message, fix } = complaint;
  const aside = { ...unitIdentity(step, unit), code, because: message, ...(fix !== undefined && { fix }) };
  return { title: unit.title, complaint, aside: [aside] };
}

async function runBatches({ step, mandate, lanes, round, index, onProgress }: StepInput): Promise<RoundResult> {
  if (!('targets' in step)) return { done: [], failed: [] };
  const batches = chunks(step.targets as never[], maxInlineNodes).map((targets) => ({ ...step, targets }));
  const parallelBatches = Math.min(batches.length, lanes);
  let finished = 0;
  const results = await mapBounded(batches, parallelBatches, async (batchStep) => {
    const number = batches.indexOf(batchStep);
    const result = await wf.executeChild<(input: BatchInput) => Promise<RoundResult>>('batch', {
      workflowId: batchWorkflowId({ cluster: mandate.cluster, epoch: mandate.epoch, round, step: index, number }),
      args: [{ step: batchStep, mandate, lanes: Math.max(1, Math.floor(lanes / parallelBatches)) }],
      staticSummary: inMarkdown`${describeStep(batchStep)}`,
      parentClosePolicy: 'REQUEST_CANCEL',
    });
    finished += nodesOf(batchStep).length;
    onProgress(finished);
    return result;
  });
  return mergeBatchResults(batches, results);
}

function setAsideAllNodes(step: Step, { code, message }: Complaint): SetAside[] {
  return nodesOf(step).map((node) => ({ step: step.kind, node, code, because: message }));
}

/** Merges the results of the batches. If a whole batch fails, the operation skips the step only on the nodes of that batch. */
function mergeBatchResults(batches: Step[], results: PromiseSettledResult<RoundResult>[]): RoundResult {
  const all = results.map((result, index): RoundResult => {
    if (result.status === 'fulfilled') return result.value;
    const [batchStep, complaint] = [batches[index], complaintOfFailure(result.reason)];
    const failed = batchStep && {
      title: describeStep(batchStep),
      complaint,
      aside: setAsideAllNodes(batchStep, complaint),
    };
    return { done: [], failed: failed ? [failed] : [] };
  });
  return { done: all.flatMap(({ done }) => done), failed: all.flatMap(({ failed }) => failed) };
}

function chunks<T>(items: T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  );
}
