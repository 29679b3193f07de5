import type { Declaration } from './declaration/declaration.ts';
import type { RepairOperation, RepairStep } from './declaration/maintenance.ts';
import { nodeAt, nodeNamed } from './declaration/nodes.ts';
import { drainSentence } from './drain.ts';
import { CkeError } from './errors.ts';
import type { ClusterRecords, Postponement, RepairRecord } from './observation.ts';

/**
 * The stage of a machine's repair. `repairing` means that a command has run, and the machine is being watched or is due for the next step.
 */
export type RepairStage =
  'queued' | 'postponed' | 'draining' | 'repairing' | NonNullable<RepairRecord['over']>['result'];

interface Known {
  declaration: Pick<Declaration, 'repair' | 'nodes'>;
  observation: { records: Pick<ClusterRecords, 'repairs' | 'repairPause' | 'drains'>; at: string };
}

/** Name of the node with this address, or the address itself for a machine outside of the cluster. */
export function machineName(declaration: Pick<Declaration, 'nodes'>, address: string): string {
  return nodeAt(declaration, address)?.name ?? address;
}

/** The address of a machine that is given by node name or by address. */
export function machineAddress(declaration: Declaration, machine: string): string {
  return nodeNamed(declaration, machine)?.address ?? machine;
}

/** Undefined when the declaration has no such operation for this type of machine. */
export function operationOf(
  { repair }: Pick<Declaration, 'repair'>,
  { machineType, operation }: Pick<RepairRecord, 'machineType' | 'operation'>,
): RepairOperation | undefined {
  return repair?.repair_procedures
    .filter(({ machine_types }) => machine_types.includes(machineType))
    .flatMap(({ repair_operations }) => repair_operations)
    .find((one) => one.operation === operation);
}

/** The step that comes next, or whose command has begun. */
export const stepOf = (declaration: Pick<Declaration, 'repair'>, record: RepairRecord): RepairStep | undefined =>
  operationOf(declaration, record)?.repair_steps[record.step];

/** Whether it is this repair's turn: its machine was seen unhealthy, and no drain was given up since then. */
export const hasTurn = ({ over, unhealthyAt }: RepairRecord): boolean =>
  over === undefined && unhealthyAt !== undefined;

export function repairStage({ declaration, observation }: Known, record: RepairRecord): RepairStage {
  const { records, at } = observation;
  if (record.over) return record.over.result;
  if (record.command) return 'repairing';
  if (record.postponed && record.postponed.until > at) return 'postponed';
  const isDrained = records.drains?.[machineName(declaration, record.address)] !== undefined;
  const drains = stepOf(declaration, record)?.need_drain === true && isDrained && records.repairPause === undefined;
  if (hasTurn(record) && drains) return 'draining';
  return record.step > 0 ? 'repairing' : 'queued';
}

const repairOf = ({ declaration, observation }: Known, node: string): RepairRecord | undefined => {
  const address = nodeNamed(declaration, node)?.address;
  return address === undefined ? undefined : observation.records.repairs?.[address];
};

/** Whether a command of a repair has run on this node's machine, which may be off now. */
export function isAwayForRepair(known: Known, node: string): boolean {
  const record = repairOf(known, node);
  return record?.command !== undefined && record.over === undefined;
}

/** Whether a repair keeps the node out of service: it gets no pods and no client traffic. */
export function isOutForRepair(known: Known, node: string): boolean {
  const record = repairOf(known, node);
  return record !== undefined && isUnderWay(known.observation.records, record);
}

/**
 * Whether a repair is under way, which means that it is this repair's turn. While repairs are paused, a repair counts only if its command
 * has run.
 */
export const isUnderWay = ({ repairPause }: Pick<ClusterRecords, 'repairPause'>, record: RepairRecord): boolean =>
  hasTurn(record) && (record.command !== undefined || repairPause === undefined);

/**
 * End of the period for which the machine is watched after a step's command, RFC 3339. If the worker crashed during the command, the
 * command may still run until its timeout, so the timeout is added.
 */
function watchedUntil({ at, endedAt }: NonNullable<RepairRecord['command']>, step: RepairStep): string {
  const seconds = step.watch_seconds + (endedAt === undefined ? step.command_timeout_seconds : 0);
  return new Date(Date.parse(endedAt ?? at) + seconds * 1000).toISOString();
}

/**
 * Updates a repair record after a health check at `at` (RFC 3339) found the machine unhealthy. The repair keeps watching the machine,
 * moves to the next step, or fails. A step whose command was interrupted by a crash of the worker is repeated once.
 */
export function afterUnhealthy(record: RepairRecord, operation: RepairOperation, at: string): RepairRecord {
  const { command, repeated, ...rest } = { ...record, unhealthyAt: at };
  const step = operation.repair_steps[record.step];
  if (step !== undefined) {
    if (command === undefined || at < watchedUntil(command, step)) return { ...record, unhealthyAt: at };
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
  /** When it was requested, RFC 3339. */
  at: string;
  because: string;
  /** Set when retries can't succeed until a person has acted. */
  needs?: 'person';
}

/** Whether a repair is unfinished, or has failed. */
export const isOpenOrFailed = ({ stage }: RepairView): boolean => stage !== 'succeeded' && stage !== 'cancelled';

/** All repairs as people see them, in the order of `repairQueue`. */
export function viewRepairs(known: Known): RepairView[] {
  const { declaration, observation } = known;
  return repairQueue(observation.records).map((record) => {
    const { address, operation, machineType, serial, by, at } = record;
    const stage = repairStage(known, record);
    const because = sentence(known, record, stage);
    const machine = machineName(declaration, address);
    const needs = troubleOf(record, observation.at)?.needs;
    const view = { machine, address, operation, machineType, ...(serial && { serial }), stage, by, at, because };
    return { ...view, ...(needs && { needs }) };
  });
}

/** All repairs: first the repairs whose turn it is, then the others in the order of the requests. */
export function repairQueue({ repairs = {} }: Pick<ClusterRecords, 'repairs'>): RepairRecord[] {
  return Object.values(repairs).toSorted(
    (a, b) => Number(hasTurn(b)) - Number(hasTurn(a)) || Date.parse(a.at) - Date.parse(b.at),
  );
}

/** The repair's postponement, if it needs a person to act and has not expired. */
function troubleOf({ over, postponed }: RepairRecord, at: string): Postponement | undefined {
  return over === undefined && postponed?.needs && postponed.until > at ? postponed : undefined;
}

function sentence({ declaration, observation }: Known, record: RepairRecord, stage: RepairStage): string {
  const { records, at } = observation;
  const operation = operationOf(declaration, record);
  if (record.over) return record.over.because;
  if (operation === undefined) return undeclared(record);
  const trouble = stage === 'postponed' ? record.postponed : troubleOf(record, at);
  if (trouble) return `until ${trouble.until}: ${trouble.because}`;
  const step = `step ${record.step + 1} of ${operation.repair_steps.length}`;
  if (record.command) {
    const seconds = Math.round((Date.parse(at) - Date.parse(record.command.at)) / 1000);
    return `the command of ${step} began ${seconds} s ago`;
  }
  const drain = records.drains?.[machineName(declaration, record.address)];
  if (stage === 'draining' && drain) return drainSentence(drain);
  const { repairPause } = records;
  if (repairPause) return `paused by ${repairPause.by}: ${repairPause.because}`;
  return hasTurn(record) ? `${step} comes next` : 'its turn has not come';
}

type Wish = Pick<RepairRecord, 'machineType' | 'operation'>;

export const isSameRepair = (one: Wish, other: Wish): boolean =>
  one.operation === other.operation && one.machineType === other.machineType;

/** Refuses a request that differs from the machine's unfinished repair, `standing`: a machine has one repair at a time. */
export function demandSameRepair(place: { cluster: string; machine: string }, standing: Wish, wish: Wish): void {
  if (isSameRepair(standing, wish)) return;
  const { cluster, machine } = place;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${machine}: the repair ${wish.operation} is refused, because another repair is queued or running`,
    got: `${standing.operation}, for machines of type ${standing.machineType}`,
    fix: `wait for it, or: cke-client repair cancel ${machine} --cluster ${cluster}`,
    remedy: 'never',
  });
}

/** Why a repair that the declaration does not describe can't begin. */
export function undeclared({ operation, machineType }: Pick<Wish, 'operation'> & Partial<Wish>): string {
  const machines = machineType === undefined ? '' : ` for machines of type ${machineType}`;
  return `repair.repair_procedures has no operation ${operation}${machines}`;
}
