import {
  type Client,
  ScheduleAlreadyRunning,
  ScheduleNotFoundError,
  ScheduleOverlapPolicy,
  type ScheduleSpec,
} from '@temporalio/client';
import { deleteSchedule } from '../../activities/manager/schedules.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { inventoryWorkflowId } from '../../workflows/contracts.ts';
import { scheduleId, startOptions, workflowTable, type ScheduledType, type WorkflowOf } from '../../workflows/table.ts';

/** One Temporal Schedule of a cluster. Operators can view, pause and trigger it in the Web UI. */
interface ScheduleDefinition {
  cluster: string;
  workflowType: ScheduledType;
  spec: ScheduleSpec;
  note: string;
}

/** Creates or updates all schedules of a declared cluster. */
export async function ensureSchedules(client: Client, declaration: Declaration): Promise<void> {
  await ensureVaultSchedule(client, declaration.name);
  await ensureBackupSchedule(client, declaration);
  await ensureDrillSchedule(client, declaration);
}

/**
 * Creates the schedule for the daily Vault maintenance, and returns `made`. If the schedule exists, returns `there` and leaves it
 * unchanged, to keep manual edits.
 */
export async function ensureVaultSchedule(client: Client, cluster: string): Promise<'made' | 'there'> {
  return createIfMissing(client, {
    cluster,
    workflowType: 'vaultUpkeep',
    spec: { intervals: [{ every: '1 day' }], jitter: '1 hour' },
    note: 'removes expired certificates, and replaces the AppRole secret-id of the Temporal worker before it expires',
  });
}

/** Creates, updates or deletes the backup schedule to match the declaration. A paused schedule stays paused. */
async function ensureBackupSchedule(
  client: Client,
  { name: cluster, etcd_backup: wanted }: Declaration,
): Promise<void> {
  if (wanted === undefined) return deleteSchedule(client, scheduleId('backUpEtcd', cluster));
  await createOrUpdate(client, {
    cluster,
    workflowType: 'backUpEtcd',
    spec: { cronExpressions: [wanted.schedule] },
    note: `etcd_backup.schedule of the declaration: ${wanted.schedule} (UTC)`,
  });
}

/** Schedules a daily restore drill if backups are declared. An existing schedule is left unchanged, to keep manual edits. */
async function ensureDrillSchedule(client: Client, { name: cluster, etcd_backup }: Declaration): Promise<void> {
  if (etcd_backup === undefined) return deleteSchedule(client, scheduleId('restoreDrill', cluster));
  await createIfMissing(client, {
    cluster,
    workflowType: 'restoreDrill',
    spec: { intervals: [{ every: '1 day' }], jitter: '1 hour' },
    note: 'the newest snapshot of etcd is restored into a temporary etcd',
  });
}

/** Creates or updates the schedule that syncs the cluster's nodes with the machine inventory. A paused schedule stays paused. */
export async function ensureInventorySchedule(
  client: Client,
  { cluster, everyMinutes }: { cluster: string; everyMinutes: number },
): Promise<void> {
  await createOrUpdate(client, {
    cluster,
    workflowType: 'applyInventory',
    spec: { intervals: [{ every: `${everyMinutes} minutes` }] },
    note: `inventory.every_minutes of the template: ${everyMinutes}`,
  });
}

export type InventorySchedule = { state: 'running'; next?: string } | { state: 'paused' | 'missing'; because: string };

/** Returns the time of the next inventory sync, or the reason why no sync is scheduled. */
export async function inventorySchedule(client: Client, cluster: string): Promise<InventorySchedule> {
  try {
    const { state, info } = await client.schedule.getHandle(inventoryWorkflowId(cluster)).describe();
    if (state.paused) return { state: 'paused', because: state.note ?? 'no reason given' };
    const [next] = info.nextActionTimes;
    return { state: 'running', ...(next && { next: next.toISOString() }) };
  } catch (error) {
    if (!(error instanceof ScheduleNotFoundError)) throw error;
    return { state: 'missing', because: 'Temporal has no schedule: cke-client inventory set recreates it' };
  }
}

export async function pauseInventorySchedule(
  client: Client,
  { cluster, because }: { cluster: string; because: string },
): Promise<void> {
  await client.schedule.getHandle(inventoryWorkflowId(cluster)).pause(because);
}

export async function resumeInventorySchedule(client: Client, cluster: string): Promise<void> {
  await client.schedule.getHandle(inventoryWorkflowId(cluster)).unpause();
}

/** Creates the schedule, or updates its spec and note. A paused schedule keeps its note, which holds the reason for the pause. */
async function createOrUpdate(client: Client, definition: ScheduleDefinition): Promise<void> {
  if ((await createIfMissing(client, definition)) === 'made') return;
  const { cluster, workflowType, spec, note } = definition;
  await client.schedule
    .getHandle(scheduleId(workflowType, cluster))
    .update(({ state, ...before }) => ({ ...before, spec, state: state.paused ? state : { ...state, note } }));
}

async function createIfMissing(
  client: Client,
  { cluster, workflowType, spec, note }: ScheduleDefinition,
): Promise<'made' | 'there'> {
  const id = scheduleId(workflowType, cluster);
  const { scheduled, details } = workflowTable[workflowType];
  try {
    await client.schedule.create<WorkflowOf<ScheduledType>>({
      scheduleId: id,
      spec,
      policies: { overlap: ScheduleOverlapPolicy.SKIP, catchupWindow: '1 day' },
      action: {
        type: 'startWorkflow',
        workflowType,
        workflowId: id,
        workflowExecutionTimeout: '1 day',
        ...startOptions({ cluster }, { summary: () => scheduled(cluster), details }),
      },
      state: { note },
    });
    return 'made';
  } catch (error) {
    if (error instanceof ScheduleAlreadyRunning) return 'there';
    throw error;
  }
}
