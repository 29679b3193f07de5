import { WorkflowNotFoundError, type Client, type WorkflowHandleWithFirstExecutionRunId } from '@temporalio/client';
import {
  fixedRow,
  startOptions,
  type FixedType,
  type IdArguments,
  type InputOf,
  type WorkflowOf,
} from '../../workflows/table.ts';

export type CampaignHandle<T extends FixedType> = WorkflowHandleWithFirstExecutionRunId<WorkflowOf<T>>;

/**
 * Starts a campaign: a workflow that carries out one request of an operator, such as a reboot, a backup or a certificate rotation. If a
 * campaign with the same id is already running, `earlier` in the table of workflows decides whether it is reused or replaced.
 */
export function startCampaign<T extends FixedType>(
  client: Client,
  type: T,
  input: InputOf<T>,
  ...[digest = '']: IdArguments<T> & string[]
): Promise<CampaignHandle<T>> {
  const { id, earlier = 'found', ...texts } = fixedRow(type);
  return client.workflow.start<WorkflowOf<T>>(type, {
    ...startOptions(input, texts),
    workflowId: id(input, digest),
    workflowIdConflictPolicy: earlier === 'found' ? 'USE_EXISTING' : 'TERMINATE_EXISTING',
  });
}

/** `over` means that the campaign has ended, or was never started. */
export type CampaignState = 'running' | 'over' | 'cancelled';

/** @throws the error with which the campaign failed */
export async function stateOfCampaign(client: Client, workflowId: string): Promise<CampaignState> {
  const handle = client.workflow.getHandle(workflowId);
  const described = await handle.describe().catch(ignoreWorkflowNotFound);
  if (described === undefined) return 'over';
  const { status, raw } = described;
  if (status.name === 'CANCELLED' || raw.workflowExtendedInfo?.cancelRequested === true) return 'cancelled';
  if (status.name === 'RUNNING') return 'running';
  await handle.result();
  return 'over';
}

/** Returns a text such as `cancelled by alice` for a campaign that a person has cancelled. */
export async function cancelledByText(client: Client, workflowId: string): Promise<string> {
  const { events } = await client.workflow.getHandle(workflowId).fetchHistory();
  const requests = (events ?? []).map((event) => event.workflowExecutionCancelRequestedEventAttributes?.identity);
  const by = requests.findLast((identity) => identity);
  return by ? `cancelled by ${by}` : 'cancelled';
}

export function ignoreWorkflowNotFound(error: unknown): undefined {
  if (!(error instanceof WorkflowNotFoundError)) throw error;
}
