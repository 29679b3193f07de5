import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApplicationFailure, type Client, type WorkflowHandle } from '@temporalio/client';
import type { ServerOutcome } from '../activities/contracts/access.ts';
import type { InventoryOrder, TemplateOrder } from '../activities/contracts/inventory.ts';
import type { FileCheck, SurvivorsQuery } from '../activities/contracts/operations.ts';
import type { CertificatesView, CertificateScope } from '../cluster/certificates/view.ts';
import type { Survivor } from '../cluster/etcd/recovery.ts';
import type { EtcdUser } from '../cluster/etcd/user.ts';
import type { InventoryRun } from '../cluster/inventory/inventory-run.ts';
import type { PlanPreview } from '../cluster/saved-plan.ts';
import type { ClusterView } from '../cluster/view.ts';
import { type WriteForPersonInput, searchAttributes, taskQueue } from '../workflows/contracts.ts';
import { decryptActivityFailures } from './decrypt-failures.ts';
import { type Retry, retriesOf } from './retries.ts';
import { requireWorker, noWorker } from './temporal.ts';

/** Milliseconds after which the client checks why a workflow has not finished yet. */
const STUCK_CHECK_AFTER_MS = 10_000;
/** Timeout of each workflow started here, in milliseconds. An observation may have to wait for many node connections to time out. */
const TIMEOUT_MS = 120_000;

/** Computes the plan for the declaration `text`, or for the accepted declaration if `text` is absent. Changes nothing. */
export async function askPlan(client: Client, input: { cluster: string; text?: string }): Promise<PlanPreview> {
  return runWorkflow<PlanPreview>(client, { type: 'planWorkflow', id: `cluster/${input.cluster}/plan`, input });
}

/** Previews an inventory run, which derives the declared nodes from the machine inventory. Changes nothing. */
export async function askInventoryPlan(client: Client, input: InventoryOrder): Promise<InventoryRun> {
  return runWorkflow<InventoryRun>(client, {
    type: 'planFromInventory',
    id: `cluster/${input.cluster}/inventory/plan`,
    input,
  });
}

/** Like `askInventoryPlan`, but uses the given template instead of the stored template. Changes nothing. */
export async function askTemplatePlan(client: Client, input: TemplateOrder): Promise<InventoryRun> {
  return runWorkflow<InventoryRun>(client, {
    type: 'planFromTemplate',
    id: `cluster/${input.cluster}/inventory/plan`,
    input,
  });
}

/** Observes every node. Changes nothing. */
export async function askView(client: Client, cluster: string): Promise<ClusterView> {
  return runWorkflow<ClusterView>(client, {
    type: 'observeWorkflow',
    id: `cluster/${cluster}/observe`,
    input: { cluster },
  });
}

/** Lists the certificates on the nodes. Changes nothing. */
export async function askCertificates(
  client: Client,
  input: { cluster: string } & CertificateScope,
): Promise<CertificatesView> {
  return runWorkflow<CertificatesView>(client, {
    type: 'certificatesWorkflow',
    id: `cluster/${input.cluster}/certificates/list`,
    input,
  });
}

/** Compares the files on the nodes with the files that were installed there. */
export async function askFileCheck(client: Client, input: { cluster: string; node?: string }): Promise<FileCheck[]> {
  return runWorkflow<FileCheck[]>(client, {
    type: 'checkFilesWorkflow',
    id: `cluster/${input.cluster}/certificates/check`,
    input,
  });
}

/** Adds a new SSH key on every server, or removes the old key. Returns the result for each server. */
export async function askSshKeyChange(
  client: Client,
  input: { cluster: string; change: 'authorise' | 'withdraw' },
): Promise<ServerOutcome[]> {
  return runWorkflow<ServerOutcome[]>(client, {
    type: 'sshKeyWorkflow',
    id: `cluster/${input.cluster}/ssh-key`,
    input,
  });
}

/** Creates a user of the cluster's etcd, or completes an interrupted attempt. */
export async function askForEtcdUser(client: Client, input: { cluster: string } & EtcdUser): Promise<void> {
  await runWorkflow<void>(client, { type: 'etcdUserWorkflow', id: `cluster/${input.cluster}/etcd-user`, input });
}

/** Reports which data each etcd member still has after a loss of quorum. Changes nothing. */
export async function askSurvivors(client: Client, input: SurvivorsQuery): Promise<Survivor[]> {
  return runWorkflow<Survivor[]>(client, {
    type: 'survivorsWorkflow',
    id: `cluster/${input.cluster}/survivors`,
    input,
  });
}

/** Asks the Temporal worker to write to the management etcd on a person's behalf. If a declaration is written, returns its revision. */
export async function askToWrite<Result = void>(client: Client, input: WriteForPersonInput): Promise<Result> {
  return runWorkflow<Result>(client, { type: 'writeForPerson', id: `cluster/${input.cluster}/write`, input });
}

async function runWorkflow<T>(
  client: Client,
  request: { type: string; id: string; input: { cluster: string } },
): Promise<T> {
  await requireWorker(client);
  const handle = await client.workflow.start<(input: { cluster: string }) => Promise<T>>(request.type, {
    workflowId: `${request.id}/${randomUUID().slice(0, 8)}`,
    taskQueue,
    args: [request.input],
    workflowExecutionTimeout: TIMEOUT_MS,
    typedSearchAttributes: [{ key: searchAttributes.cluster, value: request.input.cluster }],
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
