import type { Declaration } from '../declaration/declaration.ts';
import type { RepairOperation, RepairStep } from '../declaration/maintenance.ts';
import { nodeAt, nodeNamed } from '../declaration/nodes.ts';
import { describeDrain } from './drain.ts';
import { CkeError } from '../errors.ts';
import { reasonNotRecorded, whyNoFreeSlot } from './machine-queue.ts';
import type { ClusterRecords, Postponement, RepairRecord } from '../observation.ts';

/**
 * The stage of a machine's repair. `repairing` means that a repair command has run: this program is now waiting for the machine to become
 * healthy, or is about to run the next repair step.
 */
export type RepairStage =
  'queued' | 'postponed' | 'draining' | 'repairing' | NonNullable<RepairRecord['over']>['result'];

interface RepairInput {
  declaration: Pick<Declaration, 'repair' | 'nodes'>;
  observation: { records: Pick<ClusterRecords, 'repairs' | 'repairPause' | 'drains'>; at: string };
}

/** Name of the node with this address, or the address itself for a machine outside of the cluster. */
export function machineName(declaration: Pick<Declaration, 'nodes'>, address: string): string {
  return nodeAt(declaration, address)?.name ?? address;
}

/** Returns the address of `machine`, which is either a node name or already an address. */
export function machineAddress(declaration: Declaration, machine: string): string {
  return nodeNamed(declaration, machine)?.address ?? machine;
}

/** Returns the declared repair operation for this type of machine, or undefined if there is none. */
export function repairOperationOf(
  { repair }: Pick<Declaration, 'repair'>,
  { machineType, operation }: Pick<RepairRecord, 'machineType' | 'operation'>,
): RepairOperation | undefined {
  return repair?.repair_procedures
    .filter(({ machine_types }) => machine_types.includes(machineType))
    .flatMap(({ repair_operations }) => repair_operations)
    .find((one) => one.operation === operation);
}

/** Returns the current repair step: the step whose command has started, or else the step that runs next. */
export const currentRepairStep = (
  declaration: Pick<Declaration, 'repair'>,
  record: RepairRecord,
): RepairStep | undefined => repairOperationOf(declaration, record)?.repair_steps[record.step];

/**
 * Whether this repair has its turn, that is, it no longer waits in the queue. The turn starts when a health check finds the machine
 * unhealthy. It ends when the repair finishes, or when the node's drain is abandoned.
 */
export const hasTurn = ({ over, unhealthyAt }: RepairRecord): boolean =>
  over === undefined && unhealthyAt !== undefined;

export function repairStage({ declaration, observation }: RepairInput, record: RepairRecord): RepairStage {
  const { records, at } = observation;
  if (record.over) return record.over.result;
  if (record.command) return 'repairing';
  if (record.postponed && record.postponed.until > at) return 'postponed';
  const hasDrainRecord = records.drains?.[machineName(declaration, record.address)] !== undefined;
  const isDraining =
    currentRepairStep(declaration, record)?.need_drain === true && hasDrainRecord && records.repairPause === undefined;
  if (hasTurn(record) && isDraining) return 'draining';
  return record.step > 0 ? 'repairing' : 'queued';
}

const repairOf = ({ declaration, observation }: RepairInput, node: string): RepairRecord | undefined => {
  const address = nodeNamed(declaration, node)?.address;
  return address === undefined ? undefined : observation.records.repairs?.[address];
};

/** Whether an unfinished repair has started the command of its current step on this node's machine. The machine may be powered off now. */
export function mayBeOffForRepair(input: RepairInput, node: string): boolean {
  const record = repairOf(input, node);
  return record?.command !== undefined && record.over === undefined;
}

/** Whether a repair keeps the node out of service: it gets no pods and no client traffic. */
export function isOutForRepair(input: RepairInput, node: string): boolean {
  const record = repairOf(input, node);
  return record !== undefined && isRepairInProgress(input.observation.records, record);
}

/**
 * Whether a repair is in progress: it has its turn (see `hasTurn`), and either repairs are not paused or its current step's command has
 * already started.
 */
export const isRepairInProgress = (
  { repairPause }: Pick<ClusterRecords, 'repairPause'>,
  record: RepairRecord,
): boolean => hasTurn(record) && (record.command !== undefined || repairPause === undefined);

/**
 * Returns the deadline (RFC 3339) for the machine to become healthy after a step's command. If the Temporal worker crashed during the
 * command, the command may keep running until its timeout, so the timeout is added.
 */
function healthDeadline({ at, endedAt }: NonNullable<RepairRecord['command']>, step: RepairStep): string {
  const seconds = step.watch_seconds + (endedAt === undefined ? step.command_timeout_seconds : 0);
  return new Date(Date.parse(endedAt ?? at) + seconds * 1000).toISOString();
}

/**
 * Updates a repair record after a health check at `at` (RFC 3339) found the machine unhealthy. The repair keeps watching the machine,
 * moves to the next step, or fails. A step whose command was interrupted by a crash of the Temporal worker is repeated once.
 */
export function repairAfterFailedCheck(record: RepairRecord, operation: RepairOperation, at: string): RepairRecord {
  const { command, repeated, ...rest } = { ...record, unhealthyAt: at };
  const step = operation.repair_steps[record.step];
  if (step !== undefined) {
    if (command === undefined || at < healthDeadline(command, step)) return { ...record, unhealthyAt: at };
    if (command.endedAt === undefined && repeated === undefined) return { ...rest, repeated: 'step' };
    if (record.step + 1 < operation.repair_steps.length) return { ...rest, step: record.step + 1 };
  }
  const steps = operation.repair_steps.length;
  const because = `the machine is not healthy after ${steps === 1 ? 'the only step' : `all ${steps} steps`} of ${operation.operation}`;
  return { ...rest, over: { result: 'failed', at, because } };
}

/** The repair of a machine, as shown to people. */
export interface RepairView {
  /** Name of the node, or the address of a machine outside of the cluster. */
  machine: string;
  address: string;
  operation: string;
  machineType: string;
  serial?: string;
  stage: RepairStage;
  by: string;
  /** When the repair was requested, RFC 3339. */
  at: string;
  because: string;
  /** Set when retries can't succeed until a person has acted. */
  needs?: 'person';
}

/** Whether a repair is unfinished, or has failed. */
export const isOpenOrFailed = ({ stage }: RepairView): boolean => stage !== 'succeeded' && stage !== 'cancelled';

/** All repairs as people see them, in the order of `repairQueue`. */
export function viewRepairs(input: RepairInput): RepairView[] {
  const { declaration, observation } = input;
  return repairQueue(observation.records).map((record) => {
    const { address, operation, machineType, serial, by, at } = record;
    const stage = repairStage(input, record);
    const because = describeStage(input, record, stage);
    const machine = machineName(declaration, address);
    const needs = postponementNeedingPerson(record, observation.at)?.needs;
    const view = { machine, address, operation, machineType, ...(serial && { serial }), stage, by, at, because };
    return { ...view, ...(needs && { needs }) };
  });
}

/** Returns all repairs: first those that have their turn, then the others. Within each group, the oldest request comes first. */
export function repairQueue({ repairs = {} }: Pick<ClusterRecords, 'repairs'>): RepairRecord[] {
  return Object.values(repairs).toSorted(
    (a, b) => Number(hasTurn(b)) - Number(hasTurn(a)) || Date.parse(a.at) - Date.parse(b.at),
  );
}

/** The repair's postponement, if the postponement has not expired and a person must act. */
function postponementNeedingPerson({ over, postponed }: RepairRecord, at: string): Postponement | undefined {
  return over === undefined && postponed?.needs && postponed.until > at ? postponed : undefined;
}

function describeStage({ declaration, observation }: RepairInput, record: RepairRecord, stage: RepairStage): string {
  const { records, at } = observation;
  const operation = repairOperationOf(declaration, record);
  if (record.over) return record.over.because;
  if (operation === undefined) return undeclaredRepairText(record);
  const postponement = stage === 'postponed' ? record.postponed : postponementNeedingPerson(record, at);
  if (postponement) return `until ${postponement.until}: ${postponement.because}`;
  const step = `step ${record.step + 1} of ${operation.repair_steps.length}`;
  if (record.command) {
    const seconds = Math.round((Date.parse(at) - Date.parse(record.command.at)) / 1000);
    return `the command of ${step} began ${seconds} s ago`;
  }
  const drain = records.drains?.[machineName(declaration, record.address)];
  if (stage === 'draining' && drain) return describeDrain(drain);
  const { repairPause } = records;
  if (repairPause) return `paused by ${repairPause.by}: ${repairPause.because}`;
  if (hasTurn(record)) return `${step} comes next`;
  const active = Object.values(records.repairs ?? {})
    .filter(hasTurn)
    .map(({ address }) => machineName(declaration, address));
  return whyNoFreeSlot('repair', active, declaration.repair?.max_concurrent_repairs) ?? reasonNotRecorded;
}

type RepairKind = Pick<RepairRecord, 'machineType' | 'operation'>;

export const isSameRepair = (one: RepairKind, other: RepairKind): boolean =>
  one.operation === other.operation && one.machineType === other.machineType;

/** Throws if the requested repair differs from `current`, the machine's unfinished repair. A machine has only one repair at a time. */
export function requireSameRepair(
  target: { cluster: string; machine: string },
  current: RepairKind,
  requested: RepairKind,
): void {
  if (isSameRepair(current, requested)) return;
  const { cluster, machine } = target;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${machine}: the repair ${requested.operation} is refused, because another repair is queued or running`,
    got: `${current.operation}, for machines of type ${current.machineType}`,
    fix: `wait for the other repair to finish, or cancel it: cke-client repair cancel ${machine} --cluster ${cluster}`,
    remedy: 'never',
  });
}

/** Returns the error message for a repair operation that is missing from the declaration. */
export function undeclaredRepairText({
  operation,
  machineType,
}: Pick<RepairKind, 'operation'> & Partial<RepairKind>): string {
  const machines = machineType === undefined ? '' : ` for machines of type ${machineType}`;
  return `repair.repair_procedures has no operation ${operation}${machines}`;
}
