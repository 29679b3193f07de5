import type { DismantlingActivities } from '../../activities/contracts/campaigns.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { EtcdDataPolicy } from '../../cluster/nodes/destruction.ts';
import { componentRemovalOrder } from '../../cluster/nodes/node-steps.ts';

/** Removes everything that this program installed on a node, when the cluster is destroyed. Each activity makes one idempotent change. */
export async function dismantle(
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
