import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApplicationFailure, type Client, type WorkflowHandle } from '@temporalio/client';
import {
  startOptions,
  workflowTable,
  type CallType,
  type InputOf,
  type ResultOf,
  type WorkflowOf,
} from '../../workflows/table.ts';
import { decryptActivityFailures } from './decrypt-failures.ts';
import { type Retry, retriesOf } from './retries.ts';
import { requireWorker, noWorker } from './temporal.ts';

/** Milliseconds after which the client checks why a workflow has not finished yet. */
const STUCK_CHECK_AFTER_MS = 10_000;
/** Timeout of each workflow started here, in milliseconds. An observation may have to wait for many node connections to time out. */
const TIMEOUT_MS = 120_000;

/** Computes the plan for the declaration `text`, or for the accepted declaration if `text` is absent. Changes nothing. */
export const askPlan = callerOf('planWorkflow');

/** Previews an inventory run, which derives the declared nodes from the machine inventory. Changes nothing. */
export const askInventoryPlan = callerOf('planFromInventory');

/** Like `askInventoryPlan`, but uses the given template instead of the stored template. Changes nothing. */
export const askTemplatePlan = callerOf('planFromTemplate');

/** Observes every node. Changes nothing. */
export const askView = (client: Client, cluster: string) => runWorkflow(client, 'observeWorkflow', { cluster });

/** Lists the certificates on the nodes. Changes nothing. */
export const askCertificates = callerOf('certificatesWorkflow');

/** Compares the files on the nodes with the files that were installed there. */
export const askFileCheck = callerOf('checkFilesWorkflow');

/** Adds a new SSH key on every server, or removes the old key. Returns the result for each server. */
export const askSshKeyChange = callerOf('sshKeyWorkflow');

/** Creates a user of the cluster's etcd, or completes an interrupted attempt. */
export const askForEtcdUser = callerOf('etcdUserWorkflow');

/** Reports which data each etcd member still has after a loss of quorum. Changes nothing. */
export const askSurvivors = callerOf('survivorsWorkflow');

/** Asks the Temporal worker to write to the management etcd on a person's behalf. If a declaration is written, returns its revision. */
export const askToWrite = callerOf('writeForPerson');

function callerOf<T extends CallType>(type: T) {
  return (client: Client, input: InputOf<T>): Promise<ResultOf<T>> => runWorkflow(client, type, input);
}

async function runWorkflow<T extends CallType>(client: Client, type: T, input: InputOf<T>): Promise<ResultOf<T>> {
  await requireWorker(client);
  const handle = await client.workflow.start<WorkflowOf<T>>(type, {
    ...startOptions(input),
    workflowId: `cluster/${input.cluster}/${workflowTable[type].path}/${randomUUID().slice(0, 8)}`,
    workflowExecutionTimeout: TIMEOUT_MS,
  });
  const result = client.connection.withDeadline(Date.now() + TIMEOUT_MS, () => handle.result());
  await Promise.race([result.catch(() => undefined), sleep(STUCK_CHECK_AFTER_MS, undefined, { ref: false })]);
  await requireProgress(client, handle);
  return result;
}

type RunningWorkflow = Pick<WorkflowHandle, 'describe' | 'terminate'>;

/**
 * Terminates the workflow and throws if the workflow is stuck. It is stuck if no Temporal worker has started it (its history has only
 * two events), or if an activity is being retried. In the second case, the activity's failure is thrown.
 */
async function requireProgress(client: Client, handle: RunningWorkflow): Promise<void> {
  const { historyLength, status, raw } = await handle.describe();
  if (status.name !== 'RUNNING') return;
  const [retry] = retriesOf(await decryptActivityFailures(client, raw.pendingActivities ?? []));
  if (historyLength > 2 && retry === undefined) return;
  await handle.terminate('the client is no longer waiting for the result');
  throw retry === undefined ? noWorker() : failureOf(retry);
}

function failureOf({ because, code, fix }: Retry): ApplicationFailure {
  const details = { code, remedy: 'retry', ...(fix !== undefined && { fix }) };
  return ApplicationFailure.create({ message: because, type: code, details: [details] });
}
