import type { Client } from '@temporalio/client';
import { deleteSchedule } from '../activities/manager/schedules.ts';
import { scheduledTypes, scheduleId } from '../workflows/table.ts';

/** Deletes the Temporal Schedules of a cluster, if they exist. */
export async function deleteSchedules(client: Client, cluster: string): Promise<void> {
  for (const type of scheduledTypes) await deleteSchedule(client, scheduleId(type, cluster));
}
