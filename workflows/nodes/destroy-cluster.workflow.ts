import * as wf from '@temporalio/workflow';
import type { DismantlingActivities } from '../../activities/contracts/campaigns.ts';
import { joinMarkdown, inMarkdown } from '../../cluster/foreign-text.ts';
import type { EtcdDataPolicy } from '../../cluster/nodes/destruction.ts';
import { componentRemovalOrder } from '../../cluster/nodes/node-steps.ts';
import type { Mandate, NodeMandate } from '../../cluster/reconcile/mandates.ts';
import { mapBounded } from '../bounded.ts';
import {
  clusterWorkflowId,
  destructionProgress,
  operationWorkflowId,
  watchWorkflowId,
  type DestroyCluster,
  type DestructionProgress,
} from '../contracts.ts';
import { complaintOfFailure } from '../failures.ts';
import { dismantlingActivities, generalActivities } from '../proxies.ts';
import { showDetails } from '../show-details.ts';

/** Number of nodes that are cleaned at the same time. */
const maxConcurrentNodes = 20;

/** Nodes are cleaned in groups of this size. After each group the workflow may continue as new, to keep its history short. */
const nodesPerGroup = 50;

/** `carried` is the progress that the previous run passed on when it continued as new. */
export type DestroyClusterInput = DestroyCluster & { carried?: Pick<DestructionProgress, 'cleaned' | 'left'> };

/**
 * Destroys a whole cluster: stops its reconciliation, then cleans the worker nodes, then the control planes. Cleaning a node removes what
 * this program installed on it. An unreachable node does not delay the other nodes. Such a node is reported at the end, and its record is
 * kept. `cke-client destroy` starts this workflow with the id `cluster/<name>/destroy`. The request is recorded in the management etcd,
 * so that another run can continue where this run was stopped.
 */
export async function destroyCluster({ carried, ...input }: DestroyClusterInput): Promise<DestructionProgress> {
  const { cluster, by, data } = input;
  const state: DestructionProgress = { stage: 'beginning', data, waiting: [], cleaned: [], left: [], ...carried };
  wf.setHandler(destructionProgress, () => state);
  const destruction = await generalActivities.beginDestruction({ cluster, by, data });
  const mandate: Mandate = { cluster, epoch: destruction.epoch, revision: destruction.revision };
  const attempted = new Set([...state.cleaned, ...state.left.map(({ node }) => node)]);
  const isPending = (node: string) => !attempted.has(node);
  const [workers, controlPlanes] = [destruction.workers.filter(isPending), destruction.controlPlanes.filter(isPending)];
  Object.assign(state, { data: destruction.data, waiting: [...workers, ...controlPlanes] });
  await cancelWorkflows(cluster);
  await cleanNodes(state, mandate, { stage: 'workers', nodes: workers, input });
  await cleanNodes(state, mandate, { stage: 'control planes', nodes: controlPlanes, input });
  const done = state.cleaned.map((node) => `clean ${node}`);
  await generalActivities.concludeDestruction({ ...mandate, by, done, left: state.left });
  // Somebody may have restarted the cluster's workflow while the nodes were being cleaned.
  await cancelWorkflows(cluster);
  state.stage = 'done';
  showProgress(mandate, state);
  return state;
}

interface CleaningStage {
  stage: 'workers' | 'control planes';
  nodes: string[];
  input: DestroyCluster;
}

async function cleanNodes(
  state: DestructionProgress,
  mandate: Mandate,
  { stage, nodes, input }: CleaningStage,
): Promise<void> {
  state.stage = stage;
  for (let first = 0; first < nodes.length; first += nodesPerGroup) {
    await mapBounded(nodes.slice(first, first + nodesPerGroup), maxConcurrentNodes, (node) =>
      cleanNode(state, mandate, node),
    );
    const { cleaned, left } = state;
    if (wf.workflowInfo().continueAsNewSuggested)
      await wf.continueAsNew<typeof destroyCluster>({ ...input, carried: { cleaned, left } });
  }
}

async function cleanNode(state: DestructionProgress, mandate: Mandate, node: string): Promise<void> {
  showProgress(mandate, state);
  try {
    await dismantle({ ...mandate, node }, state.data, dismantlingActivities);
    state.cleaned.push(node);
  } catch (error) {
    if (wf.CancellationScope.current().consideredCancelled) throw error;
    state.left.push({ node, because: complaintOfFailure(error).message });
  }
  state.waiting = state.waiting.filter((name) => name !== node);
  showProgress(mandate, state);
}

/**
 * Cancels the cluster's workflow, its operation and its watch, if they are running. The destruction holds a newer fencing epoch, so any
 * activity that they have already started can no longer change the cluster.
 */
async function cancelWorkflows(cluster: string): Promise<void> {
  for (const idOf of [clusterWorkflowId, operationWorkflowId, watchWorkflowId])
    await wf
      .getExternalWorkflowHandle(idOf(cluster))
      .cancel()
      .catch((error: unknown) => {
        if (wf.CancellationScope.current().consideredCancelled) throw error;
      });
}

function showProgress({ cluster }: Mandate, { stage, waiting, cleaned, left }: DestructionProgress): void {
  const headline = inMarkdown`**${cluster}** is being destroyed · ${stage}: ${cleaned.length} nodes are clean, ${waiting.length} to go`;
  const lines = left.map(({ node, because }) => inMarkdown`- ${node} was not cleaned: ${because}`);
  showDetails(joinMarkdown([headline, ...lines], '\n'));
}

/** Removes everything that this program installed on a node, when the cluster is destroyed. Each activity makes one idempotent change. */
async function dismantle(
  mandate: NodeMandate,
  dataPolicy: EtcdDataPolicy,
  activities: DismantlingActivities,
): Promise<void> {
  for (const component of componentRemovalOrder) await activities.removeContainer({ ...mandate, component });
  await activities.stopCondemnedMember(mandate);
  await activities.giveUpData({ ...mandate, data: dataPolicy });
  await activities.removeFiles(mandate);
  await activities.removeFileContainer(mandate);
  await activities.confirmClean(mandate);
  await activities.forgetNode(mandate);
}
