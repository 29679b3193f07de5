import proto, { type temporal } from '@temporalio/proto';
import type { PersonRole } from '../activities/access/vault/person-roles.ts';
import { headersWithSender } from '../workflows/manager/sender.ts';
import { workflowTable } from '../workflows/table.ts';

const api = proto.temporal.api.workflowservice.v1;

/** The part of a request that carries an input to a workflow. Its headers name the sender. */
interface InputCarrier {
  header?: temporal.api.common.v1.IHeader | null;
}

/** What a request does in Temporal. `end` cancels or terminates a workflow; `other` changes a schedule or search attributes. */
type TemporalAction =
  | { kind: 'start'; workflow: string; id: string; carrier: InputCarrier }
  | { kind: 'update'; update: string; carrier: InputCarrier }
  | { kind: 'signal'; carrier: InputCarrier }
  | { kind: 'end'; id: string }
  | { kind: 'other' };

/** A decoded request: its `actions` are checked against the role, and `encode` returns the bytes to forward. */
interface DecodedRequest {
  /** What the request does in Temporal. Empty for a request that only reads. */
  actions: readonly TemporalAction[];
  encode: () => Buffer;
}

const rows = Object.entries(workflowTable);
const typesFor = (role: PersonRole) => rows.flatMap(([type, row]) => (row.role === role ? [type] : []));

/** The read-only workflows. Commands such as `status`, `plan`, `inventory plan` and `certificates list` start them. */
const readOnlyWorkflows = typesFor('viewer');
const readOnlyPaths = rows.flatMap(([, row]) => (row.role === 'viewer' ? [row.path] : []));

/**
 * Matches the ids of read-only workflows. Viewers and approvers may use only these ids. Temporal runs one workflow per id, so a read-only
 * workflow under any other id could block the workflow that needs that id.
 */
const readOnlyWorkflowId = new RegExp(`^cluster/[^/]+/(${readOnlyPaths.join('|')})/[0-9a-f]{8}$`, 'u');

/** The additional workflows that operators may start. All other workflows, except the read-only ones, need an administrator. */
const operatorWorkflows = typesFor('operator');

/** Whether the role allows the action. A request that only reads has no actions, so it needs no permission. */
function roleAllowsAction(role: PersonRole, action: TemporalAction): boolean {
  switch (role) {
    case 'viewer':
      return isReadOnly(action);
    case 'approver':
      return isReadOnly(action) || (action.kind === 'update' && ['approve', 'reject'].includes(action.update));
    case 'operator':
      return (
        action.kind !== 'start' ||
        readOnlyWorkflows.includes(action.workflow) ||
        operatorWorkflows.includes(action.workflow)
      );
    case 'administrator':
      return true;
  }
}

function isReadOnly(action: TemporalAction): boolean {
  if (action.kind === 'start') return readOnlyWorkflows.includes(action.workflow) && readOnlyWorkflowId.test(action.id);
  return action.kind === 'end' && readOnlyWorkflowId.test(action.id);
}

/** The Temporal API methods that users may call, each with a function that decodes its requests. All other methods are refused. */
export const allowedMethods: Record<string, Record<string, (request: Buffer) => DecodedRequest>> = {
  'temporal.api.workflowservice.v1.WorkflowService': {
    ...readOnlyMethods([
      'GetSystemInfo',
      'GetClusterInfo',
      'DescribeNamespace',
      'DescribeTaskQueue',
      'DescribeWorkflowExecution',
      'GetWorkflowExecutionHistory',
      'GetWorkflowExecutionHistoryReverse',
      'ListWorkflowExecutions',
      'CountWorkflowExecutions',
      'QueryWorkflow',
      'PollWorkflowExecutionUpdate',
      'DescribeSchedule',
      'ListSchedules',
    ]),
    StartWorkflowExecution: decodedAs(api.StartWorkflowExecutionRequest, (request) => [startAction(request)]),
    UpdateWorkflowExecution: decodedAs(api.UpdateWorkflowExecutionRequest, (request) => [updateAction(request)]),
    ExecuteMultiOperation: decodedAs(api.ExecuteMultiOperationRequest, ({ operations }) =>
      (operations ?? []).flatMap(({ startWorkflow, updateWorkflow }) => [
        ...(startWorkflow ? [startAction(startWorkflow)] : []),
        ...(updateWorkflow ? [updateAction(updateWorkflow)] : []),
      ]),
    ),
    TerminateWorkflowExecution: decodedAs(api.TerminateWorkflowExecutionRequest, (request) => [endAction(request)]),
    RequestCancelWorkflowExecution: decodedAs(api.RequestCancelWorkflowExecutionRequest, (request) => [
      endAction(request),
    ]),
    SignalWorkflowExecution: decodedAs(api.SignalWorkflowExecutionRequest, (carrier) => [{ kind: 'signal', carrier }]),
    CreateSchedule: decodedAs(api.CreateScheduleRequest, scheduleActions),
    UpdateSchedule: decodedAs(api.UpdateScheduleRequest, scheduleActions),
    PatchSchedule: forwardedUnchanged({ kind: 'other' }),
    DeleteSchedule: forwardedUnchanged({ kind: 'other' }),
  },
  'temporal.api.operatorservice.v1.OperatorService': {
    ...readOnlyMethods(['ListSearchAttributes']),
    AddSearchAttributes: forwardedUnchanged({ kind: 'other' }),
  },
};

/** Whether a role allows this request. */
export function roleAllowsRequest(role: PersonRole, { actions }: DecodedRequest): boolean {
  return actions.every((action) => roleAllowsAction(role, action));
}

/** Encodes the request for Temporal, after adding to each workflow input a header that names `person` as the sender. */
export function encodeWithSender(person: string, { actions, encode }: DecodedRequest): Buffer {
  for (const action of actions)
    if ('carrier' in action)
      action.carrier.header = { fields: headersWithSender(action.carrier.header?.fields ?? {}, person) };
  return encode();
}

interface Message<T> {
  decode(bytes: Uint8Array): T;
  encode(message: T): { finish(): Uint8Array };
}

function decodedAs<T>(
  message: Message<T>,
  actionsOf: (request: T) => TemporalAction[],
): (request: Buffer) => DecodedRequest {
  return (bytes) => {
    const request = message.decode(bytes);
    return { actions: actionsOf(request), encode: () => Buffer.from(message.encode(request).finish()) };
  };
}

/** Handles a method whose requests carry no workflow input. An allowed request is forwarded unchanged. */
function forwardedUnchanged(...actions: TemporalAction[]): (request: Buffer) => DecodedRequest {
  return (bytes) => ({ actions, encode: () => bytes });
}

function readOnlyMethods(names: string[]): Record<string, (request: Buffer) => DecodedRequest> {
  return Object.fromEntries(names.map((name) => [name, forwardedUnchanged()]));
}

function startAction(carrier: temporal.api.workflowservice.v1.IStartWorkflowExecutionRequest): TemporalAction {
  const { workflowType, workflowId } = carrier;
  return { kind: 'start', workflow: workflowType?.name ?? '', id: workflowId ?? '', carrier };
}

function updateAction({ request }: temporal.api.workflowservice.v1.IUpdateWorkflowExecutionRequest): TemporalAction {
  const carrier = request?.input ?? {};
  return { kind: 'update', update: carrier.name ?? '', carrier };
}

function endAction({
  workflowExecution,
}: temporal.api.workflowservice.v1.ITerminateWorkflowExecutionRequest): TemporalAction {
  return { kind: 'end', id: workflowExecution?.workflowId ?? '' };
}

/** Writing a schedule is a change in itself, whatever workflow it starts: it could replace the schedule of a cluster's backups. */
function scheduleActions({ schedule }: temporal.api.workflowservice.v1.ICreateScheduleRequest): TemporalAction[] {
  return [{ kind: 'other' }, startAction(schedule?.action?.startWorkflow ?? {})];
}
