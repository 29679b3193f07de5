import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { viewReboots, type RebootView } from '../../cluster/maintenance/reboot.ts';
import type { ClusterView } from '../../cluster/view.ts';
import { rebootWorkflowId } from '../../workflows/contracts.ts';
import { ignoreWorkflowNotFound } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { createReasonFinder, queueGraceMilliseconds, waitForQueuedMachines, warnOfPause } from './machine-queue.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { ago, print, table } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { notifyEntity } from '../reconcile/pause.ts';

type Options = ClusterOptions & OutputOptions;

/** `cke-client reboot list`: also works while Temporal is down, but then gives only the reasons that the records show. */
export async function listReboots(session: Session, options: Options): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const reboots = await createReasonFinder(session, { cluster, findIn })(await rebootsOf(session, cluster));
  print({ data: reboots, format: options.output, asText: (data) => rebootsText(data, Date.now()) });
  await warnOfPause(session, cluster, 'reboot');
}

/** `cke-client reboot wait`: waits until the nodes have left the reboot queue. Exits with 1 if any of the reboots was cancelled. */
export async function waitForReboots(session: Session, names: string[], options: ClusterOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const nodes = names.length > 0 ? names : (await rebootsOf(session, cluster)).map(({ node }) => node);
  const cancelled = await waitUntilRebooted(session, cluster, nodes);
  return cancelled.length === 0 ? exitCodes.ok : exitCodes.failed;
}

/**
 * `cke-client reboot cancel`: cancels the reboots, so the nodes accept pods again. A machine that has already received the reboot command
 * still reboots.
 */
export async function cancelReboots(session: Session, names: string[], options: Options): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  const cancelled: string[] = [];
  for (const node of names) {
    if ((await session.store().reboots.get(cluster, node)) !== undefined) cancelled.push(node);
    // Cancel the workflow before deleting the record, so that a command waiting for this reboot sees the cancellation.
    await client.workflow.getHandle(rebootWorkflowId(cluster, node)).cancel().catch(ignoreWorkflowNotFound);
    await session.store().reboots.cancel(cluster, node);
  }
  await notifyEntity(session, cluster, `${operatorName(session)} cancelled reboots`);
  const asText = () =>
    cancelled.length === 0 ? 'none of these nodes was queued for a reboot' : `cancelled: ${cancelled.join(', ')}`;
  print({ data: { cluster, cancelled }, format: options.output, asText });
}

async function rebootsOf(session: Session, cluster: string): Promise<RebootView[]> {
  const declaration = await acceptedDeclaration(session, cluster);
  const records = await session.store().records.all(cluster);
  return viewReboots({ declaration, observation: { records, at: new Date().toISOString() } });
}

const findIn = ({ reboots }: ClusterView, { node }: RebootView) => reboots?.find((one) => one.node === node);

function rebootsText(reboots: RebootView[], now: number): string {
  if (reboots.length === 0) return 'no node is queued for a reboot';
  const rows = reboots.map(({ node, stage, by, at, because }) => [node, stage, by, ago(at, now), because]);
  return table({ columns: ['node', 'stage', 'by', 'asked', 'because'], rows });
}

/** Waits for the reboots and prints their progress to standard error. Returns the nodes whose reboot was cancelled. */
export async function waitUntilRebooted(session: Session, cluster: string, nodes: string[]): Promise<string[]> {
  const withReasons = createReasonFinder(session, { cluster, findIn, graceMilliseconds: queueGraceMilliseconds });
  return waitForQueuedMachines({
    session,
    names: nodes,
    listQueue: async () =>
      (await withReasons(await rebootsOf(session, cluster))).map(({ node, ...reboot }) => ({ name: node, ...reboot })),
    workflowId: (node) => rebootWorkflowId(cluster, node),
    outcomeText: async (node) =>
      nodeNamed(await acceptedDeclaration(session, cluster), node) ? 'rebooted' : 'has left the cluster',
  });
}
