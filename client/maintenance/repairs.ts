import { CkeError } from '../../cluster/errors.ts';
import { machineAddress, machineName, viewRepairs, type RepairView } from '../../cluster/maintenance/repair.ts';
import type { ClusterView } from '../../cluster/view.ts';
import { repairWorkflowId } from '../../workflows/contracts.ts';
import { ignoreWorkflowNotFound } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { createReasonFinder, queueGraceMilliseconds, waitForQueuedMachines, warnOfPause } from './machine-queue.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { ago, print, table } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { notifyEntity } from '../reconcile/pause.ts';

type Options = ClusterOptions & OutputOptions;

/** `cke-client repair list`: also works while Temporal is down, but then gives only the reasons that the records show. */
export async function listRepairs(session: Session, options: Options): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const repairs = await createReasonFinder(session, { cluster, findIn })(await repairsOf(session, cluster));
  print({ data: repairs, format: options.output, asText: (data) => repairsText(data, Date.now()) });
  await warnOfPause(session, cluster, 'repair');
}

/** `cke-client repair wait`: waits until the repairs are finished. Fails if any repair has failed. */
export async function waitForRepairs(session: Session, names: string[], options: ClusterOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const unfinished = (await repairsOf(session, cluster)).filter((one) => !isRepairFinished(one));
  const named = names.map((name) => machineName(declaration, machineAddress(declaration, name)));
  const machines = names.length > 0 ? named : unfinished.map(({ machine }) => machine);
  await waitUntilRepaired(session, { cluster, machines, before: [] });
}

/** `cke-client repair cancel`: cancels the repairs. No further repair command runs, and the nodes accept pods again. */
export async function cancelRepairs(session: Session, names: string[], options: Options): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const by = operatorName(session);
  const client = await session.temporal();
  const cancelled: string[] = [];
  for (const name of names) {
    const address = machineAddress(declaration, name);
    const handle = client.workflow.getHandle(repairWorkflowId(cluster, machineName(declaration, address)));
    // Cancel the queue entry first, then the workflow. A cancelled workflow cancels the entry too. In the opposite order, this command
    // could find the entry already cancelled, and would wrongly report that the machine was not queued.
    const cancelledRepair = await session.store().repairs.cancel(cluster, address, by);
    await handle.cancel().catch(ignoreWorkflowNotFound);
    if (cancelledRepair !== undefined) cancelled.push(name);
  }
  await notifyEntity(session, cluster, `${by} cancelled repairs`);
  const asText = () =>
    cancelled.length === 0 ? 'none of these machines was queued for a repair' : `cancelled: ${cancelled.join(', ')}`;
  print({ data: { cluster, cancelled }, format: options.output, asText });
}

/** `cke-client repair delete`: deletes the entries of finished repairs, so that the machine inventory may request these repairs again. */
export async function deleteRepairs(session: Session, names: string[], options: Options): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const finished = (await repairsOf(session, cluster)).filter(isRepairFinished).map(({ machine }) => machine);
  const deleted: string[] = [];
  for (const name of names.length > 0 ? names : finished) {
    const entry = await session.store().repairs.delete(cluster, machineAddress(declaration, name));
    if (entry !== undefined) deleted.push(name);
  }
  const asText = () => (deleted.length === 0 ? 'no finished repair to delete' : `deleted: ${deleted.join(', ')}`);
  print({ data: { cluster, deleted }, format: options.output, asText });
}

export const isRepairFinished = ({ stage }: RepairView): boolean =>
  ['succeeded', 'failed', 'cancelled'].includes(stage);

export async function repairsOf(session: Session, cluster: string): Promise<RepairView[]> {
  const declaration = await acceptedDeclaration(session, cluster);
  const records = await session.store().records.all(cluster);
  return viewRepairs({ declaration, observation: { records, at: new Date().toISOString() } });
}

const findIn = ({ repairs }: ClusterView, { address }: RepairView) => repairs?.find((one) => one.address === address);

function repairsText(repairs: RepairView[], now: number): string {
  if (repairs.length === 0) return 'no machine is to be repaired';
  const rows = repairs.map(({ machine, operation, stage, by, at, because }) => [
    machine,
    operation,
    stage,
    by,
    ago(at, now),
    because,
  ]);
  return table({ columns: ['machine', 'operation', 'stage', 'by', 'asked', 'because'], rows });
}

interface AwaitedRepairs {
  cluster: string;
  machines: string[];
  /** The repair queue as it was before these repairs were requested. Repairs that had already finished by then are ignored. */
  before: RepairView[];
}

/**
 * Waits for the repairs and prints their progress to standard error.
 * @throws CkeError NotHealthy when a repair has failed or was cancelled
 */
export async function waitUntilRepaired(
  session: Session,
  { cluster, machines, before }: AwaitedRepairs,
): Promise<void> {
  const finishedBeforeRequest = (one: RepairView) =>
    before.some((old) => isRepairFinished(old) && old.address === one.address && old.at === one.at);
  const listCurrent = async () => (await repairsOf(session, cluster)).filter((one) => !finishedBeforeRequest(one));
  const withReasons = createReasonFinder(session, { cluster, findIn, graceMilliseconds: queueGraceMilliseconds });
  const cancelled = await waitForQueuedMachines({
    session,
    names: machines,
    listQueue: async () =>
      (await withReasons(await listCurrent())).map((one) => ({
        ...one,
        name: one.machine,
        ...(isRepairFinished(one) && { state: 'over' as const }),
      })),
    workflowId: (machine) => repairWorkflowId(cluster, machine),
    outcomeText: () => Promise.resolve('its entry was deleted'),
  });
  const failed = [
    ...(await listCurrent()).filter(({ machine, stage }) => machines.includes(machine) && stage !== 'succeeded'),
    ...cancelled.map((machine) => ({ machine, because: 'its repair was cancelled' })),
  ];
  const [first] = failed;
  if (first === undefined) return;
  throw new CkeError({
    code: 'NotHealthy',
    message: `${failed.length} of ${machines.length} machines are not repaired: ${failed.map(({ machine }) => machine).join(', ')}`,
    got: `${first.machine}: ${first.because}`,
    fix: `cke-client repair list --cluster ${cluster}`,
    remedy: 'never',
  });
}
