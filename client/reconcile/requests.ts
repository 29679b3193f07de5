import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Client,
  isGrpcServiceError,
  QueryRejectedError,
  ServiceError,
  WithStartWorkflowOperation,
  WorkflowNotFoundError,
  WorkflowUpdateRPCTimeoutOrCancelledError,
} from '@temporalio/client';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import {
  approve,
  clusterWorkflowId,
  type ClusterStatus,
  type ApprovalAnswerInput,
  operationWorkflowId,
  type OperationProgress,
  progress,
  type ReconcileRequest,
  reject,
  requestReconcile,
  rotationProgress,
  type RotationProgress,
  rotationWorkflowId,
  status,
  wake,
} from '../../workflows/contracts.ts';
import { startOptions, workflowTable, type WorkflowOf } from '../../workflows/table.ts';
import { requireWorker, noWorker } from '../session/temporal.ts';

/** Timeout of one attempt to send a request, in milliseconds. */
const ATTEMPT_TIMEOUT_MS = 10_000;
/** Timeout of an approval or rejection, in milliseconds. The cluster's workflow has to store the decision before it replies. */
const APPROVAL_TIMEOUT_MS = 20_000;
/** Milliseconds to wait for a worker that is starting. */
const WORKER_WAIT_MS = 60_000;
/** Milliseconds between two attempts. */
const RETRY_MS = 500;
/** Timeout of a query or signal, in milliseconds. */
const QUERY_TIMEOUT_MS = 5000;

interface ReconcileInput {
  cluster: string;
  request: ReconcileRequest;
  /** Called once if the first attempt finds no worker. */
  onNoWorker: (message: string) => void;
}

/**
 * Asks the cluster's workflow to reconcile now, and starts the workflow if necessary. Retries while a worker is still starting. Returns
 * the ticket, a number with which the caller can wait for the request to complete.
 * @throws CkeError TemporalUnavailable when no worker accepts the request within a minute
 */
export async function askToReconcile(
  client: Client,
  { cluster, request, onNoWorker }: ReconcileInput,
): Promise<number> {
  const updateId = randomUUID();
  const giveUpAt = Date.now() + WORKER_WAIT_MS;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await askOnce(client, { cluster, request, updateId });
    } catch (error) {
      if (!isNotPickedUp(error)) throw error;
      if (Date.now() > giveUpAt) throw noWorker();
      if (attempt === 1)
        onNoWorker(`no Temporal worker is responding; waiting up to ${WORKER_WAIT_MS / 1000} s for one`);
      await sleep(RETRY_MS);
    }
  }
}

const FAILED_PRECONDITION = 9;

/**
 * Whether the error means that no worker has picked up the request. Either the request timed out, or Temporal rejected it immediately.
 * Temporal rejects requests while a new worker is still replaying a long history.
 */
function isNotPickedUp(error: unknown): boolean {
  if (error instanceof WorkflowUpdateRPCTimeoutOrCancelledError) return true;
  const inner = error instanceof ServiceError ? error.cause : error;
  return isGrpcServiceError(inner) && [FAILED_PRECONDITION].includes(inner.code);
}

interface ReconcileAttempt {
  cluster: string;
  request: ReconcileRequest;
  /** All attempts use the same id, so that the request is carried out only once. */
  updateId: string;
}

async function askOnce(client: Client, { cluster, request, updateId }: ReconcileAttempt): Promise<number> {
  const startWorkflowOperation = new WithStartWorkflowOperation<WorkflowOf<'clusterWorkflow'>>('clusterWorkflow', {
    workflowId: clusterWorkflowId(cluster),
    workflowIdConflictPolicy: 'USE_EXISTING',
    ...startOptions({ cluster }, workflowTable.clusterWorkflow),
  });
  const { ticket } = await client.connection.withDeadline(Date.now() + ATTEMPT_TIMEOUT_MS, () =>
    client.workflow.executeUpdateWithStart(requestReconcile, { args: [request], updateId, startWorkflowOperation }),
  );
  return ticket;
}

/** Queries the cluster's workflow for its status. Returns undefined if the workflow was never started, or someone ended it in Temporal. */
export async function askStatus(client: Client, cluster: string): Promise<ClusterStatus | undefined> {
  return queryIfRunning(client, () => client.workflow.getHandle(clusterWorkflowId(cluster)).query(status));
}

/** Queries the progress of the running operation. Returns undefined if no operation is running. */
export async function askProgress(client: Client, cluster: string): Promise<OperationProgress | undefined> {
  return queryIfRunning(client, () => client.workflow.getHandle(operationWorkflowId(cluster)).query(progress));
}

/** Queries the progress of a rotation; `of` names the CA or key. Returns undefined if no such rotation is running. */
export async function askRotationProgress(
  client: Client,
  { cluster, of }: { cluster: string; of: string },
): Promise<RotationProgress | undefined> {
  return queryIfRunning(client, () =>
    client.workflow.getHandle(rotationWorkflowId(cluster, of)).query(rotationProgress),
  );
}

async function queryIfRunning<T>(client: Client, query: () => Promise<T>): Promise<T | undefined> {
  try {
    return await client.connection.withDeadline(Date.now() + QUERY_TIMEOUT_MS, query);
  } catch (error) {
    if (error instanceof WorkflowNotFoundError || error instanceof QueryRejectedError) return undefined;
    throw error;
  }
}

/**
 * Sends a user's approval or rejection to the cluster's workflow.
 * @throws WorkflowUpdateFailedError if the answer is refused; its cause is an ApprovalRefused error that gives the reason
 */
export async function sendApprovalAnswer(
  client: Client,
  cluster: string,
  { answer, ...input }: ApprovalAnswerInput & { answer: 'approve' | 'reject' },
): Promise<PendingApproval> {
  await requireWorker(client);
  const options = { args: [input] as [ApprovalAnswerInput], updateId: randomUUID() };
  return client.connection.withDeadline(Date.now() + APPROVAL_TIMEOUT_MS, () =>
    client.workflow
      .getHandle(clusterWorkflowId(cluster))
      .executeUpdate(answer === 'approve' ? approve : reject, options),
  );
}

/** Notifies the cluster's workflow that a stored record has changed. Returns `not running` if the workflow is not running. */
export async function wakeCluster(client: Client, cluster: string, because: string): Promise<'woken' | 'not running'> {
  try {
    await client.connection.withDeadline(Date.now() + QUERY_TIMEOUT_MS, () =>
      client.workflow.getHandle(clusterWorkflowId(cluster)).signal(wake, { because }),
    );
    return 'woken';
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return 'not running';
    throw error;
  }
}
