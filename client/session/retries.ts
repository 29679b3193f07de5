import { type Client, defaultPayloadConverter, WorkflowNotFoundError } from '@temporalio/client';
import { firstLine } from '../cli/failure.ts';
import { decryptActivityFailures, type PendingActivity } from './decrypt-failures.ts';
import { operationWorkflowId } from '../../workflows/contracts.ts';

/** A failed step that is being retried. The client prints retries, because an operator would otherwise see them only in the Web UI. */
export interface Retry {
  /** A human-readable description of the failure. */
  because: string;
  code: string;
  fix?: string;
  /** Number of failed attempts so far; the highest number, if several steps failed. */
  attempts: number;
  /** Number of steps that failed for this reason. */
  steps: number;
}

/** A step with many nodes runs each batch of nodes as a child workflow. The client reads at most this many child workflows. */
const MAX_BATCHES = 5;
const DESCRIBE_TIMEOUT_MS = 5000;

type WorkflowDescription = Awaited<ReturnType<ReturnType<Client['workflow']['getHandle']>['describe']>>;

interface Operation {
  /** The operation's run id; undefined when no operation is running. */
  run: string | undefined;
  /** One entry per failure reason. */
  retries: Retry[];
}

/** Reads the state of a cluster's operation from the Temporal server. Works without a running worker. */
export async function describeOperation(client: Client, cluster: string): Promise<Operation> {
  return client.connection.withDeadline(Date.now() + DESCRIBE_TIMEOUT_MS, async () => {
    const operation = await describeWorkflow(client, operationWorkflowId(cluster));
    const batches = (operation?.raw.pendingChildren ?? []).slice(0, MAX_BATCHES);
    const batchDescriptions = await Promise.all(
      batches.map(({ workflowId }) => describeWorkflow(client, workflowId ?? '')),
    );
    const pending = [operation, ...batchDescriptions].flatMap((part) => part?.raw.pendingActivities ?? []);
    return {
      run: operation?.status.name === 'RUNNING' ? operation.runId : undefined,
      retries: retriesOf(await decryptActivityFailures(client, pending)),
    };
  });
}

async function describeWorkflow(client: Client, workflowId: string): Promise<WorkflowDescription | undefined> {
  try {
    return await client.workflow.getHandle(workflowId).describe();
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return undefined;
    throw error;
  }
}

/** Returns the activities that have failed at least once, grouped by failure reason. Pure. */
export function retriesOf(activities: PendingActivity[]): Retry[] {
  const failed = activities.filter(({ lastFailure }) => lastFailure !== null && lastFailure !== undefined);
  const groups = Object.values(Object.groupBy(failed, ({ lastFailure }) => lastFailure?.message ?? ''));
  return groups.flatMap((group = []) => {
    const [first] = group;
    return first === undefined ? [] : [retryOf(first, group)];
  });
}

function retryOf({ lastFailure, activityType }: PendingActivity, group: PendingActivity[]): Retry {
  const application = lastFailure?.applicationFailureInfo;
  const fix = fixIn(application?.details?.payloads?.[0]);
  return {
    because: firstLine(lastFailure?.message ?? '') || `${activityType?.name ?? 'a step'} did not end in time`,
    code: application?.type ?? 'NotHealthy',
    ...(fix !== undefined && { fix }),
    attempts: Math.max(...group.map(({ attempt }) => attempt ?? 1)) - 1,
    steps: group.length,
  };
}

type Payload = Parameters<typeof defaultPayloadConverter.fromPayload>[0];

/** Returns the error's suggested fix, which the worker stores in the details of the Temporal failure. */
function fixIn(payload: Payload | undefined): string | undefined {
  if (payload === undefined) return undefined;
  const details: unknown = defaultPayloadConverter.fromPayload(payload);
  return typeof details === 'object' && details !== null && 'fix' in details && typeof details.fix === 'string'
    ? details.fix
    : undefined;
}

/** Formats a retry as one line. The suggested fix, if any, follows on a second line. */
export function retryText({ because, code, fix, attempts, steps }: Retry): string {
  const stepsText = steps === 1 ? '' : `, in ${steps} steps`;
  const line = `${because} (${code}; tried ${attempts === 1 ? 'once' : `${attempts} times`}${stepsText})`;
  return fix === undefined ? line : `${line}\n    fix  ${fix}`;
}
