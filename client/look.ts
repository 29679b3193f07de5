import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApplicationFailure, type Client, type WorkflowHandle } from '@temporalio/client';
import type { ServerOutcome } from '../activities/contracts/access.ts';
import type { InventoryOrder, TemplateOrder } from '../activities/contracts/inventory.ts';
import type { FileCheck, SurvivorsOrder } from '../activities/contracts/operations.ts';
import type { CertificatesView, Scope } from '../cluster/certificates/view.ts';
import type { Survivor } from '../cluster/etcd/recovery.ts';
import type { EtcdUser } from '../cluster/etcd/user.ts';
import type { InventoryRun } from '../cluster/inventory/inventory-run.ts';
import type { PlanPreview } from '../cluster/saved-plan.ts';
import type { ClusterView } from '../cluster/view.ts';
import { type PersonalWrite, searchAttributes, taskQueue } from '../workflows/contracts.ts';
import { inClear } from './failures-in-clear.ts';
import { type Retry, retriesOf } from './retries.ts';
import { demandWorker, noWorker } from './temporal.ts';

/** Milliseconds after which the client checks why an observation has not ended. */
const PATIENCE_MS = 10_000;
/** Timeout of an observation, in milliseconds. With many unreachable nodes, an observation lasts until their connections time out. */
const LOOK_MS = 120_000;

/** Plans for `text`, or for the accepted declaration. Changes nothing. */
export async function askPlan(client: Client, input: { cluster: string; text?: string }): Promise<PlanPreview> {
  return look<PlanPreview>(client, { type: 'planWorkflow', id: `cluster/${input.cluster}/plan`, input });
}

/** What an inventory run would change. Changes nothing. */
export async function askInventoryPlan(client: Client, input: InventoryOrder): Promise<InventoryRun> {
  return look<InventoryRun>(client, {
    type: 'planFromInventory',
    id: `cluster/${input.cluster}/inventory/plan`,
    input,
  });
}

/** What an inventory run would change with a template that is not stored. Changes nothing. */
export async function askTemplatePlan(client: Client, input: TemplateOrder): Promise<InventoryRun> {
  return look<InventoryRun>(client, {
    type: 'planFromTemplate',
    id: `cluster/${input.cluster}/inventory/plan`,
    input,
  });
}

/** Observes every node. Changes nothing. */
export async function askView(client: Client, cluster: string): Promise<ClusterView> {
  return look<ClusterView>(client, { type: 'observeWorkflow', id: `cluster/${cluster}/observe`, input: { cluster } });
}

/** The certificates on the nodes. Changes nothing. */
export async function askCertificates(client: Client, input: { cluster: string } & Scope): Promise<CertificatesView> {
  return look<CertificatesView>(client, {
    type: 'certificatesWorkflow',
    id: `cluster/${input.cluster}/certificates/list`,
    input,
  });
}

/** Compares the files on the nodes with what was installed. */
export async function askFileCheck(client: Client, input: { cluster: string; node?: string }): Promise<FileCheck[]> {
  return look<FileCheck[]>(client, {
    type: 'checkFilesWorkflow',
    id: `cluster/${input.cluster}/certificates/check`,
    input,
  });
}

/** Adds a new SSH key on every server, or removes the old one. Returns the result of each server. */
export async function askSshKeyChange(
  client: Client,
  input: { cluster: string; change: 'authorise' | 'withdraw' },
): Promise<ServerOutcome[]> {
  return look<ServerOutcome[]>(client, { type: 'sshKeyWorkflow', id: `cluster/${input.cluster}/ssh-key`, input });
}

/** Creates a user of the cluster's etcd, or completes an interrupted attempt. */
export async function askForEtcdUser(client: Client, input: { cluster: string } & EtcdUser): Promise<void> {
  await look<void>(client, { type: 'etcdUserWorkflow', id: `cluster/${input.cluster}/etcd-user`, input });
}

/** The data of each member of a cluster without a quorum. Changes nothing. */
export async function askSurvivors(client: Client, input: SurvivorsOrder): Promise<Survivor[]> {
  return look<Survivor[]>(client, { type: 'survivorsWorkflow', id: `cluster/${input.cluster}/survivors`, input });
}

/** Asks the worker to write to the management etcd on a person's behalf. If a declaration is written, returns its revision. */
export async function askToWrite<Result = void>(client: Client, input: PersonalWrite): Promise<Result> {
  return look<Result>(client, { type: 'writeForPerson', id: `cluster/${input.cluster}/write`, input });
}

async function look<T>(client: Client, question: { type: string; id: string; input: { cluster: string } }): Promise<T> {
  await demandWorker(client);
  const handle = await client.workflow.start<(input: { cluster: string }) => Promise<T>>(question.type, {
    workflowId: `${question.id}/${randomUUID().slice(0, 8)}`,
    taskQueue,
    args: [question.input],
    workflowExecutionTimeout: LOOK_MS,
    typedSearchAttributes: [{ key: searchAttributes.cluster, value: question.input.cluster }],
  });
  const result = client.connection.withDeadline(Date.now() + LOOK_MS, () => handle.result());
  await Promise.race([result.catch(() => undefined), sleep(PATIENCE_MS, undefined, { ref: false })]);
  await demandProgress(client, handle);
  return result;
}

type Looking = Pick<WorkflowHandle, 'describe' | 'terminate'>;

/**
 * Terminates a slow observation and throws in two cases: no worker has started it (its history has only two events), or an activity is
 * being retried. In the second case, the activity's failure is thrown.
 */
async function demandProgress(client: Client, handle: Looking): Promise<void> {
  const { historyLength, status, raw } = await handle.describe();
  if (status.name !== 'RUNNING') return;
  const [retry] = retriesOf(await inClear(client, raw.pendingActivities ?? []));
  if (historyLength > 2 && retry === undefined) return;
  await handle.terminate('nobody waits for it any longer');
  throw retry === undefined ? noWorker() : failureOf(retry);
}

function failureOf({ because, code, fix }: Retry): ApplicationFailure {
  const rest = { code, remedy: 'retry', ...(fix !== undefined && { fix }) };
  return ApplicationFailure.create({ message: because, type: code, details: [rest] });
}
