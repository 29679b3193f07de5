import * as wf from '@temporalio/workflow';
import type { Drill } from '../../cluster/backups/backup.ts';
import { complaintOfFailure } from '../failures.ts';
import { drillActivities } from '../proxies.ts';
import { sendNotifications } from '../notifications/send-notifications.ts';

/**
 * Tests whether the newest snapshot of a cluster's etcd can be restored. Started by `cke-client etcd drill`, and by the Temporal Schedule
 * `cluster/<name>/restore-drill`, which `cke-client apply` creates. If the test fails, the workflow records the failure and notifies the
 * webhooks.
 */
export async function restoreDrill({ cluster }: { cluster: string }): Promise<Drill> {
  try {
    return await drillActivities.restoreForTest({ cluster });
  } catch (error) {
    if (wf.isCancellation(error)) throw error;
    const { message, got } = complaintOfFailure(error);
    const because = got === undefined ? message : `${message}: ${got}`;
    const webhooks = await drillActivities.recordFailedDrill({ cluster, because });
    const title = `${cluster}: the restore drill of etcd failed`;
    await sendNotifications({
      cluster,
      stories: [{ event: 'failed', keys: ['restore-drill'], title, lines: [because] }],
      webhooks,
    });
    throw error;
  }
}
