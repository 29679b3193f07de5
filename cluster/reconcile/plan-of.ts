import { overdueCertificates } from '../certificates/renewals.ts';
import type { Blocker, Plan, Wait } from '../plan.ts';
import type { Contribution, Facts, FoundBlocker, FoundWait, HeldWork } from './facts.ts';
import { mergeBlockersByReason, mergeWaitsByReason } from './same-reason.ts';
import type { Phase } from './step-base.ts';
import { phaseOf, type Step } from './step.ts';

/** The steps that may begin now. `blockers` and `waits` say why the other steps were removed from the plan. */
interface Decision extends Required<Pick<Plan, 'steps' | 'blockers' | 'pending' | 'notes'>> {
  waits: FoundWait[];
  /** The blockers, waits and held-back container changes that the planning rules have reported. */
  found: Omit<Contribution, 'steps'>;
}

/**
 * Turns a decision into a plan. Some work is held back until other work is done (`found.held`). The plan lists such work as a wait if
 * there are steps, waits or pending approvals, and as a blocker otherwise.
 */
export function planOf(facts: Facts, decision: Decision): Plan {
  const { steps, found, pending, notes } = decision;
  const makesProgress = steps.length > 0 || found.waits.length > 0;
  const needsApproval = pending.length > 0;
  const blockers = mergeBlockersByReason(
    facts,
    uniqueByReason([
      ...found.blockers,
      ...decision.blockers,
      ...(makesProgress || needsApproval ? [] : found.held.map(heldBlocker)),
    ]),
  ).map(reportedBlocker);
  const waits = mergeWaitsByReason(facts, [
    ...found.waits,
    ...decision.waits,
    ...(makesProgress ? found.held.map(heldWait) : needsApproval ? found.held.map(approvalWait) : []),
  ]).map(reportedWait);
  const expiring = overdueCertificates(facts);
  const plan = {
    phase: phaseOfPlan({ steps, blockers, waits }),
    steps,
    blockers,
    waits,
    ...(notes.length > 0 && { notes }),
    ...(expiring.length > 0 && { expiring }),
  };
  return needsApproval ? { ...plan, phase: steps.length > 0 ? plan.phase : 'waiting', pending } : plan;
}

/** The blocker for a change that is held back, when nothing else in the plan can unblock it. */
function heldBlocker(held: HeldWork): FoundBlocker {
  const { node, component } = held;
  const because = `${component} on ${node} is held back: ${held.because}`;
  return { ...held, code: 'NotHealthy', because, fix: `cke-client why ${node}` };
}

const heldWait = (held: HeldWork): FoundWait => ({ ...held, on: `${held.component} on ${held.node}` });

const approvalWait = (held: HeldWork): FoundWait => ({ ...heldWait(held), until: 'approval' });

function reportedBlocker({ kind: _kind, quote: _quote, nodes = [], ...blocker }: FoundBlocker): Blocker {
  return { ...blocker, nodes: [...new Set(blocker.node === undefined ? nodes : [blocker.node, ...nodes])] };
}

const reportedWait = ({ on, because, until }: FoundWait): Wait => ({ on, because, ...(until && { until }) });

function uniqueByReason(blockers: FoundBlocker[]): FoundBlocker[] {
  const seen = new Set<string>();
  return blockers.filter(({ because }) => !seen.has(because) && seen.add(because));
}

function phaseOfPlan({ steps, blockers, waits }: Pick<Plan, 'steps' | 'blockers' | 'waits'>): Phase {
  const [first] = [...steps].sort((a, b) => phaseIndexOf(a) - phaseIndexOf(b));
  if (first !== undefined) return phaseOf(first);
  return waits.length > 0 || blockers.length > 0 ? 'waiting' : 'converged';
}

const phases: Phase[] = [
  'prepare',
  'proxies',
  'etcd-bootstrap',
  'certificates',
  'api-servers',
  'etcd-maintenance',
  'components',
  'kubernetes-objects',
  'node-attributes',
  'departures',
  'repairs',
  'reboots',
];

const phaseIndexOf = (step: Step): number => phases.indexOf(phaseOf(step));
