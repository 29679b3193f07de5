import * as wf from '@temporalio/workflow';
import type { RepairOrder } from '../../activities/contracts/campaigns.ts';
import { repairProgress, type RepairProgress } from '../contracts.ts';
import { trackMachineRequest } from './track-machine-request.ts';
import { generalActivities } from '../proxies.ts';

/** `carried` is the progress that the previous run passed on when it continued as new. */
export type RepairNodeInput = RepairOrder & { carried?: RepairProgress };

const finalStages: readonly RepairProgress['stage'][] = ['succeeded', 'failed', 'cancelled', 'deleted'];

/**
 * Repairs one machine. This workflow records the request, and polls until an operation has carried out the repair. Started by
 * `cke-client repair add`, and by an inventory run for each repair that it requests. The workflow id is
 * `cluster/<name>/repair/<node or address>`. Cancelling the workflow cancels the repair, but does not stop a repair command that is
 * already running.
 */
export async function repairNode({ carried, ...order }: RepairNodeInput): Promise<RepairProgress> {
  const { cluster, machine, by, operation } = order;
  const state: RepairProgress = carried ?? { stage: 'asking', because: `${by} asked` };
  await trackMachineRequest(state, {
    cluster,
    query: repairProgress,
    what: `repair of ${machine}`,
    ask: {
      run: () => generalActivities.askForRepair(order),
      because: `${by} wants ${machine} repaired: ${operation}`,
    },
    checkProgress: () => generalActivities.lookAtRepair({ cluster, machine }),
    isOver: (stage) => finalStages.includes(stage),
    cancel: () => generalActivities.cancelRepair({ cluster, machine, by }),
    nextRun: () => wf.continueAsNew<typeof repairNode>({ ...order, carried: state }),
  });
  return state;
}
