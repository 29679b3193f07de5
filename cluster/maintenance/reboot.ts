import type { Declaration } from '../declaration/declaration.ts';
import { describeDrain } from './drain.ts';
import { reasonNotRecorded, whyNoFreeSlot } from './machine-queue.ts';
import type { ClusterRecords, DrainRecord, RebootRecord } from '../observation.ts';

/**
 * The stage of a node's reboot. `absent` means that the machine got the reboot command and did not come back in time. The reboots of
 * other nodes no longer wait for such a node.
 */
export type RebootStage = 'queued' | 'postponed' | 'draining' | 'rebooting' | 'absent';

/** Seconds after the reboot command within which the node must become Ready, unless the declaration sets a limit. */
const defaultBootTimeoutSeconds = 900;

export function bootTimeoutSeconds({ constraints }: Pick<Declaration, 'constraints'>): number {
  return constraints.wait_seconds_to_repair_rebooting || defaultBootTimeoutSeconds;
}

interface RebootInput {
  declaration: Pick<Declaration, 'constraints' | 'reboot'>;
  observation: { records: Pick<ClusterRecords, 'reboots' | 'rebootPause' | 'drains'>; at: string };
}

/** Returns the drain for the node's reboot. A drain for other work, such as an upgrade, is ignored, because that work finishes first. */
function drainOf({ drains }: Pick<ClusterRecords, 'drains'>, node: string): DrainRecord | undefined {
  const drain = drains?.[node];
  return drain?.purpose === undefined || drain.purpose === 'reboot' ? drain : undefined;
}

/** Returns the stage of the node's reboot, or undefined if no reboot was requested. */
export function rebootStage({ declaration, observation }: RebootInput, node: string): RebootStage | undefined {
  const { records, at } = observation;
  const record = records.reboots?.[node];
  if (record === undefined) return undefined;
  const { begun, postponed } = record;
  if (begun)
    return Date.parse(at) - Date.parse(begun.at) > bootTimeoutSeconds(declaration) * 1000 ? 'absent' : 'rebooting';
  if (postponed && postponed.until > at) return 'postponed';
  return drainOf(records, node) === undefined || records.rebootPause ? 'queued' : 'draining';
}

/** Whether the machine got the reboot command, and is not known to be back. */
export function mayBeOffForReboot(input: RebootInput, node: string): boolean {
  const stage = rebootStage(input, node);
  return stage === 'rebooting' || stage === 'absent';
}

/** Whether a reboot keeps the node out of service: it gets no pods and no client traffic. */
export const isOutForReboot = (input: RebootInput, node: string): boolean =>
  rebootStage(input, node) === 'draining' || mayBeOffForReboot(input, node);

/** Returns the names of the nodes to reboot, oldest request first. */
export function rebootQueue({ reboots = {} }: Pick<ClusterRecords, 'reboots'>): string[] {
  const byTime = ([, a]: [string, RebootRecord], [, b]: [string, RebootRecord]) => Date.parse(a.at) - Date.parse(b.at);
  return Object.entries(reboots)
    .toSorted(byTime)
    .map(([name]) => name);
}

/** The reboot of a node, as shown to people. */
export interface RebootView {
  node: string;
  stage: RebootStage;
  by: string;
  /** When the reboot was requested, RFC 3339. */
  at: string;
  because: string;
  /** Set when the reboot will be retried, but is unlikely to succeed unless a person acts. */
  needs?: 'person';
}

/** Returns all reboots, oldest request first. */
export function viewReboots(input: RebootInput): RebootView[] {
  const { reboots = {} } = input.observation.records;
  const queue = rebootQueue(input.observation.records);
  const active = queue.filter((node) => ['draining', 'rebooting'].includes(rebootStage(input, node) ?? ''));
  const whyQueued =
    whyNoFreeSlot('reboot', active, input.declaration.reboot?.max_concurrent_reboots) ?? reasonNotRecorded;
  return queue.flatMap((node) => {
    const [record, stage] = [reboots[node], rebootStage(input, node)];
    if (record === undefined || stage === undefined) return [];
    const because = describeStage(input, node, { record, stage, whyQueued });
    const needs = stage === 'postponed' && record.postponed?.needs;
    return [{ node, stage, by: record.by, at: record.at, because, ...(needs && { needs }) }];
  });
}

function describeStage(
  { observation: { records, at } }: RebootInput,
  node: string,
  { record, stage, whyQueued }: { record: RebootRecord; stage: RebootStage; whyQueued: string },
): string {
  const { begun, postponed } = record;
  const drain = drainOf(records, node);
  if (stage === 'postponed') return `until ${postponed?.until}: ${postponed?.because}`;
  if (stage === 'draining' && drain) return describeDrain(drain);
  if (begun) {
    const seconds = Math.round((Date.parse(at) - Date.parse(begun.at)) / 1000);
    const sent = `the reboot command was sent ${seconds} s ago`;
    return stage === 'absent' ? `${sent}, but the node is not back` : sent;
  }
  const { rebootPause } = records;
  return rebootPause ? `paused by ${rebootPause.by}: ${rebootPause.because}` : whyQueued;
}
