import { type Client, ScheduleNotFoundError } from '@temporalio/client';

/** Deletes a Temporal Schedule, if it exists. */
export async function deleteSchedule(client: Client, id: string): Promise<void> {
  try {
    await client.schedule.getHandle(id).delete();
  } catch (error) {
    if (!(error instanceof ScheduleNotFoundError)) throw error;
  }
}
