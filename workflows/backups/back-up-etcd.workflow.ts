import * as wf from '@temporalio/workflow';
import type { BackupOutcome } from '../../activities/contracts/operations.ts';
import { complaintOfFailure } from '../failures.ts';
import { backupActivities } from '../proxies.ts';
import { sendNotifications } from '../notifications/send-notifications.ts';

/**
 * Takes a snapshot of a cluster's etcd, verifies it and stores it at the declared location. Started by the Temporal Schedule
 * `cluster/<name>/backup`, which `cke-client apply` creates, and by `cke-client etcd backup`. A failed backup is recorded, and reported
 * to the webhooks.
 */
export async function backUpEtcd({ cluster }: { cluster: string }): Promise<BackupOutcome> {
  try {
    const result = await backupActivities.backUpEtcd({ cluster });
    if (result.outcome !== 'kept' || result.copy === undefined) return result;
    // Copying to the bucket is a separate activity, so that a failed copy is retried with the same snapshot.
    return { outcome: 'kept', backup: await backupActivities.copyBackup({ cluster, backup: result.backup }) };
  } catch (error) {
    if (wf.isCancellation(error)) throw error;
    const { message, got } = complaintOfFailure(error);
    await reportFailure(cluster, got === undefined ? message : `${message}: ${got}`);
    throw error;
  }
}

async function reportFailure(cluster: string, because: string): Promise<void> {
  const webhooks = await backupActivities.recordFailedBackup({ cluster, because });
  const title = `${cluster}: etcd was not backed up`;
  await sendNotifications({
    cluster,
    stories: [{ event: 'failed', keys: ['backup'], title, lines: [because] }],
    webhooks,
  });
}
