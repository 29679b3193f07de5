import proto, { type temporal } from '@temporalio/proto';
import type { PersonRole } from '../activities/vault/person-roles.ts';
import { headersWithSender } from '../workflows/sender.ts';

const api = proto.temporal.api.workflowservice.v1;

/** The part of a request that brings an input to a workflow. Its headers name the sender. */
interface Carrier {
  header?: temporal.api.common.v1.IHeader | null;
}

/** What a request does in Temporal. `end` cancels or terminates a workflow. */
type Act =
  | { kind: 'start'; workflow: string; id: string; carrier: Carrier }
  | { kind: 'update'; update: string; carrier: Carrier }
  | { kind: 'signal'; carrier: Carrier }
  | { kind: 'end'; id: string }
  | { kind: 'other' };

/** A decoded request: `acts` are checked against the role, and `encode` returns the bytes to forward. */
interface Asked {
  acts: readonly Act[];
  encode: () => Buffer;
}

/** Read-only workflows: `status`, `plan`, `inventory plan` and `certificates list` start them. */
const looks = [
  'planWorkflow',
  'observeWorkflow',
  'certificatesWorkflow',
  'checkFilesWorkflow',
  'survivorsWorkflow',
  'planFromInventory',
];

/**
 * Ids of read-only workflows. All other ids are locks: a read-only workflow started under such an id would block the worker's own
 * workflow.
 */
const lookId =
  /^cluster\/[^/]+\/(plan|observe|inventory\/plan|certificates\/list|certificates\/check|survivors)\/[0-9a-f]{8}$/u;

/**
 * Workflows by which operators change a cluster, or make the worker run a command that they supply (`planFromTemplate`). Only
 * administrators may start the other workflows. Those destroy a cluster, replace its data, change who can log in to its nodes, or run
 * steps of an operation without asking for approval themselves.
 */
const changes = [
  'applyInventory',
  'backUpEtcd',
  'changeSecretsKey',
  'clusterWorkflow',
  'etcdUserWorkflow',
  'planFromTemplate',
  'pullImages',
  'rebootNode',
  'repairNode',
  'replaceNode',
  'restoreDrill',
  'rotateAuthority',
  'rotateCertificates',
  'vaultUpkeep',
  'writeForPerson',
];

/** Whether a role allows this. Reading needs no permission. */
function mayDo(role: PersonRole, act: Act): boolean {
  switch (role) {
    case 'viewer':
      return isLook(act);
    case 'approver':
      return isLook(act) || (act.kind === 'update' && ['approve', 'reject'].includes(act.update));
    case 'operator':
      return act.kind !== 'start' || looks.includes(act.workflow) || changes.includes(act.workflow);
    case 'administrator':
      return true;
  }
}

function isLook(act: Act): boolean {
  if (act.kind === 'start') return looks.includes(act.workflow) && lookId.test(act.id);
  return act.kind === 'end' && lookId.test(act.id);
}

/** Methods of Temporal's API that people's clients use, with what each request does. All other methods are refused. */
export const methods: Record<string, Record<string, (request: Buffer) => Asked>> = {
  'temporal.api.workflowservice.v1.WorkflowService': {
    ...reading([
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
    StartWorkflowExecution: asking(api.StartWorkflowExecutionRequest, (request) => [start(request)]),
    UpdateWorkflowExecution: asking(api.UpdateWorkflowExecutionRequest, (request) => [update(request)]),
    ExecuteMultiOperation: asking(api.ExecuteMultiOperationRequest, ({ operations }) =>
      (operations ?? []).flatMap(({ startWorkflow, updateWorkflow }) => [
        ...(startWorkflow ? [start(startWorkflow)] : []),
        ...(updateWorkflow ? [update(updateWorkflow)] : []),
      ]),
    ),
    TerminateWorkflowExecution: asking(api.TerminateWorkflowExecutionRequest, (request) => [end(request)]),
    RequestCancelWorkflowExecution: asking(api.RequestCancelWorkflowExecutionRequest, (request) => [end(request)]),
    SignalWorkflowExecution: asking(api.SignalWorkflowExecutionRequest, (carrier) => [{ kind: 'signal', carrier }]),
    CreateSchedule: asking(api.CreateScheduleRequest, (request) => [scheduled(request)]),
    UpdateSchedule: asking(api.UpdateScheduleRequest, (request) => [scheduled(request)]),
    PatchSchedule: unnamed({ kind: 'other' }),
    DeleteSchedule: unnamed({ kind: 'other' }),
  },
  'temporal.api.operatorservice.v1.OperatorService': {
    ...reading(['ListSearchAttributes']),
    AddSearchAttributes: unnamed({ kind: 'other' }),
  },
};

/** Whether a role allows this request. */
export function mayAsk(role: PersonRole, { acts }: Asked): boolean {
  return acts.every((act) => mayDo(role, act));
}

/** The request as Temporal gets it: each workflow input in it has a header that names the sender. */
export function inNameOf(person: string, { acts, encode }: Asked): Buffer {
  for (const act of acts)
    if ('carrier' in act) act.carrier.header = { fields: headersWithSender(act.carrier.header?.fields ?? {}, person) };
  return encode();
}

interface Message<T> {
  decode(bytes: Uint8Array): T;
  encode(message: T): { finish(): Uint8Array };
}

function asking<T>(message: Message<T>, actsOf: (request: T) => Act[]): (request: Buffer) => Asked {
  return (bytes) => {
    const request = message.decode(bytes);
    return { acts: actsOf(request), encode: () => Buffer.from(message.encode(request).finish()) };
  };
}

/** Allowed requests without an input for a workflow; they are passed on unchanged. */
function unnamed(...acts: Act[]): (request: Buffer) => Asked {
  return (bytes) => ({ acts, encode: () => bytes });
}

function reading(names: string[]): Record<string, (request: Buffer) => Asked> {
  return Object.fromEntries(names.map((name) => [name, unnamed()]));
}

function start(carrier: temporal.api.workflowservice.v1.IStartWorkflowExecutionRequest): Act {
  const { workflowType, workflowId } = carrier;
  return { kind: 'start', workflow: workflowType?.name ?? '', id: workflowId ?? '', carrier };
}

function update({ request }: temporal.api.workflowservice.v1.IUpdateWorkflowExecutionRequest): Act {
  const carrier = request?.input ?? {};
  return { kind: 'update', update: carrier.name ?? '', carrier };
}

function end({ workflowExecution }: temporal.api.workflowservice.v1.ITerminateWorkflowExecutionRequest): Act {
  return { kind: 'end', id: workflowExecution?.workflowId ?? '' };
}

function scheduled({ schedule }: temporal.api.workflowservice.v1.ICreateScheduleRequest): Act {
  return start(schedule?.action?.startWorkflow ?? {});
}
