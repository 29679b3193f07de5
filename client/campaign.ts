import { WorkflowNotFoundError, type Client, type WorkflowHandleWithFirstExecutionRunId } from '@temporalio/client';
import { searchAttributes, taskQueue } from '../workflows/contracts.ts';
import { inMarkdown, type Markdown } from '../cluster/foreign-text.ts';

/** A campaign is a workflow that carries out one request of an operator, such as a reboot, a backup or a certificate rotation. */
interface StartCampaignOptions<Input> {
  cluster: string;
  workflowId: string;
  input: Input;
  /** One line for the Web UI. */
  summary: string;
  /** Explains this kind of campaign in the Web UI. */
  details?: Markdown;
  /**
   * What to do if a campaign with this id is already running: `found` (the default) reuses it, and `replaced` terminates it.
   * Use `replaced` for a campaign that records its request only once, at its start. The earlier campaign may still be running
   * after its reboot or repair has ended. Reusing that campaign would leave the new request unrecorded.
   */
  earlier?: 'found' | 'replaced';
}

export type CampaignHandle<Input, Result> = WorkflowHandleWithFirstExecutionRunId<(input: Input) => Promise<Result>>;

/** Starts a campaign. If a campaign with the same id is already running, `earlier` decides whether it is reused or replaced. */
export function startCampaign<Input, Result>(
  client: Client,
  type: string,
  { cluster, workflowId, input, summary, details, earlier = 'found' }: StartCampaignOptions<Input>,
): Promise<CampaignHandle<Input, Result>> {
  return client.workflow.start<(input: Input) => Promise<Result>>(type, {
    workflowId,
    workflowIdConflictPolicy: earlier === 'found' ? 'USE_EXISTING' : 'TERMINATE_EXISTING',
    taskQueue,
    args: [input],
    staticSummary: inMarkdown`${summary}`,
    ...(details !== undefined && { staticDetails: details }),
    typedSearchAttributes: [{ key: searchAttributes.cluster, value: cluster }],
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
