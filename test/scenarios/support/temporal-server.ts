import { type Client, ScheduleNotFoundError } from '@temporalio/client';
import { loadSettings } from '../../../activities/manager/settings.ts';
import { openVault } from '../../../client/session/session.ts';
import { connectTemporal } from '../../../client/session/temporal.ts';
import { operationWorkflowId } from '../../../workflows/contracts.ts';
import { operationsSince } from '../../bench/operation-history.ts';
import { cluster, lab, until } from './harness.ts';

/** Connects to the lab's Temporal, runs `use`, and closes the connection. */
export async function withTemporal<T>(use: (client: Client) => Promise<T>): Promise<T> {
  const settings = loadSettings(lab.paths.settings);
  const client = await connectTemporal(settings, openVault(settings));
  try {
    return await use(client);
  } finally {
    await client.connection.close();
  }
}

/** The value of PENDING_ACTIVITY_STATE_STARTED in Temporal's API. */
const activityStateStarted = 2;

/**
 * The types of the activities that the current operation is running. With `workerPid`, only the activities of that worker: Temporal keeps
 * listing the activities of a killed worker until their heartbeats time out. Empty if no operation is running.
 */
export async function runningActivities(client: Client, workerPid?: number): Promise<string[]> {
  try {
    const { raw } = await client.workflow.getHandle(operationWorkflowId(cluster)).describe();
    return (raw.pendingActivities ?? [])
      .filter(({ state }) => Number(state) === activityStateStarted)
      .filter(({ lastWorkerIdentity }) => workerPid === undefined || lastWorkerIdentity?.endsWith(`#${workerPid}`))
      .map(({ activityType }) => activityType?.name ?? '');
  } catch {
    return [];
  }
}

/** Waits until the operation is running one of these activities. */
export async function untilActivityRuns(...activities: string[]): Promise<void> {
  await withTemporal(async (client) => {
    const probe = async () => (await runningActivities(client)).some((name) => activities.includes(name)) || undefined;
    await until(`an activity ${activities.join(' or ')}`, probe, { seconds: 180, everyMilliseconds: 10 });
  });
}

/** Types of all activities that operations of the cluster have called since `since` (milliseconds since 1970). */
export function activitiesSince(since: number): Promise<string[]> {
  return withTemporal(async (client) => {
    const operations = await operationsSince(client, cluster, since);
    return [...new Set(operations.flatMap(({ activities }) => activities.map(({ name }) => name)))];
  });
}

/** Whether a Temporal Schedule with this id exists. */
export function hasSchedule(id: string): Promise<boolean> {
  return withTemporal(async (client) => {
    try {
      await client.schedule.getHandle(id).describe();
      return true;
    } catch (error) {
      if (error instanceof ScheduleNotFoundError) return false;
      throw error;
    }
  });
}
