import type { Pause } from '../../activities/store/pause.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { requireDeclaredNode } from '../nodes/declared-node.ts';
import { complaintOf } from '../cli/failure.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { type EarlierStepsState, waitForStepsBeforePause } from './earlier-steps.ts';
import { wakeCluster } from './requests.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { stderr } from '../terminal/terminal.ts';

type PauseOptions = ClusterOptions & OutputOptions & WaitOptions & { reason: string; node?: string };

/** `cke-client pause`: stops all changes to the cluster, or with `--node` to one node, until `resume`. */
export async function pauseClusterOrNode(session: Session, options: PauseOptions): Promise<void> {
  return options.node === undefined ? pause(session, options) : pauseNode(session, { ...options, node: options.node });
}

async function pause(session: Session, options: PauseOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const by = operatorName(session);
  const stored = await session.store().pauses.set(cluster, { by, because: options.reason });
  await notifyEntity(session, cluster, `${by} paused it`);
  const stepsState = await maybeWaitForRunningSteps(session, cluster, options);
  const asText = (data: Pause & { cluster: string }) =>
    `${pauseText(data, by)}: ${pauseEffectText[stepsState]}.\nNext: cke-client resume --cluster ${cluster}`;
  print({ data: { cluster, ...stored }, format: options.output, asText });
}

/**
 * Pauses one node: records in the management etcd that the operator has reserved the node. The record is called a lease; it is not a
 * Kubernetes or etcd lease. While a control plane is paused, no other control plane is changed either.
 */
async function pauseNode(session: Session, options: PauseOptions & { node: string }): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const { node, reason: because } = options;
  requireDeclaredNode(await acceptedDeclaration(session, cluster), node);
  const stored = await session.store().leases.grant(cluster, node, { holder: operatorName(session), because });
  await notifyEntity(session, cluster, `${stored.holder} works on ${node}`);
  const stepsState = await maybeWaitForRunningSteps(session, cluster, options);
  const asText = () =>
    `${node} is paused for you: ${pauseEffectText[stepsState]}.\nNext: cke-client resume --node ${node} --cluster ${cluster}`;
  print({ data: { cluster, node, ...stored }, format: options.output, asText });
}

/**
 * Wakes the cluster's workflow so that it notices a stored change sooner. A failure only causes a warning, because every round of an
 * operation reads the stored state anyway.
 */
export async function notifyEntity(session: Session, cluster: string, because: string): Promise<void> {
  try {
    await wakeCluster(await session.temporal(), cluster, because);
  } catch (error) {
    stderr.write(
      `the change is recorded, but the workflow of the cluster could not be notified: ${complaintOf(error).message}\n`,
    );
  }
}

function pauseText({ cluster, by, because, at }: Pause & { cluster: string }, requester: string): string {
  const state = by === requester ? 'paused' : `already paused by ${by}`;
  return `${cluster}: ${state} (${because}, ${at})`;
}

const pauseEffectText = {
  over: 'no new step starts, and none is still running',
  unseen: 'no new step starts; running steps will finish',
};

async function maybeWaitForRunningSteps(
  session: Session,
  cluster: string,
  { wait }: PauseOptions,
): Promise<EarlierStepsState> {
  return wait ? waitForStepsBeforePause(() => session.temporal(), cluster) : 'unseen';
}
