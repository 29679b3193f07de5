import * as wf from '@temporalio/workflow';
import { rebootProgress, type RebootNodeRequest, type RebootProgress } from '../contracts.ts';
import { trackMachineRequest } from './track-machine-request.ts';
import { generalActivities } from '../proxies.ts';

/** `carried` is the progress that the previous run passed on when it continued as new. */
export type RebootNodeInput = RebootNodeRequest & { carried?: RebootProgress };

/**
 * Reboots one node. This workflow records the request, and polls until a reconcile has rebooted the node. Started by
 * `cke-client reboot`, with the workflow id `cluster/<name>/reboot/<node>`. Cancelling the workflow cancels the reboot, unless the reboot
 * command was already sent.
 */
export async function rebootNode({ carried, ...order }: RebootNodeInput): Promise<RebootProgress> {
  const { cluster, node, by } = order;
  const state: RebootProgress = carried ?? { stage: 'asking', because: `${by} asked` };
  await trackMachineRequest(state, {
    cluster,
    query: rebootProgress,
    what: `reboot of ${node}`,
    ask: { run: () => generalActivities.askForReboot(order), because: `${by} wants ${node} rebooted` },
    checkProgress: () => generalActivities.lookAtReboot({ cluster, node }),
    isOver: (stage) => stage === 'done',
    cancel: () => generalActivities.cancelReboot({ cluster, node }),
    nextRun: () => wf.continueAsNew<typeof rebootNode>({ ...order, carried: state }),
  });
  return state;
}
