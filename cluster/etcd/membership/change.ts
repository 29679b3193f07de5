import type { Placement } from '../../components/rollout/placement.ts';
import type { EtcdMember, EtcdRecord } from '../../observation.ts';
import { nothing, type Contribution, type Facts, type Reason } from '../../reconcile/facts.ts';
import type { RemovalManner } from '../../reconcile/step-activities.ts';
import type { Step } from '../../reconcile/step.ts';
import { memberLabel, type ObservedEtcd } from '../quorum.ts';
import type { Verdict } from '../verdict.ts';
import { mayRemoveLearner } from './removal.ts';

/** Ids of the safety rules (docs/reference/rules.md) that refuse a change only temporarily, usually for a few seconds. */
const rulesWithTemporaryRefusals = ['I-04', 'I-07', 'I-09'];

/** The input of every decision about etcd membership. */
export interface MembershipContext {
  facts: Facts;
  etcd: ObservedEtcd;
  record: Exclude<EtcdRecord, { state: 'never' }>;
  /** The etcd containers on the control planes. */
  members: Placement[];
}

/** Plans the removal of a member, unless a membership step for this member has already failed in this operation. */
export function planMemberRemoval(
  { etcd, facts, record }: MembershipContext,
  member: EtcdMember,
  { manner, because }: { manner: RemovalManner; because: string },
): Contribution {
  const node = memberLabel(member);
  if (hasFailedMembershipStep(facts, node)) return nothing;
  if (manner === 'learner') {
    const recorded = member.node === undefined ? undefined : record.memberships[member.node];
    const verdict = mayRemoveLearner({ etcd, memberId: member.id, recorded });
    if (verdict.kind !== 'allowed') return reportRefusal(node, verdict);
  }
  return step({ kind: 'remove-etcd-member', manner, memberId: member.id, target: { node, because } });
}

const membershipStepKinds: Step['kind'][] = [
  'add-etcd-member',
  'settle-etcd-member',
  'promote-etcd-member',
  'remove-etcd-member',
];

/** Whether a step that changes the member on this node has failed in this operation. */
export const hasFailedMembershipStep = ({ setAside }: Facts, node: string): boolean =>
  setAside.some((entry) => entry.node === node && membershipStepKinds.includes(entry.step));

type WithoutDisruption<S> = S extends Step ? Omit<S, 'disruption'> : never;

/** Returns a result that consists of one non-disruptive step. */
export const step = (fields: WithoutDisruption<Step>): Contribution => ({
  ...nothing,
  steps: [{ ...fields, disruption: 'none' }],
});

/** Returns a result that waits for the member on a node. Use it when the condition resolves without any step. */
export const wait = (node: string, because: string): Contribution => ({
  ...nothing,
  waits: [{ on: `etcd on ${node}`, kind: 'etcd-membership', because }],
});

/** Returns a result that postpones the membership change until other steps of the plan are done. */
export const held = (node: string, reason: Reason): Contribution => ({
  ...nothing,
  held: [{ gate: 'etcd-membership', node, component: 'etcd', ...reason }],
});

/**
 * Reports a temporary refusal as a wait. A refusal by I-15 (an alarm or an unfinished upgrade) holds the change back until other steps are
 * done. Any other refusal is a blocker.
 */
export function reportRefusal(node: string, verdict: Exclude<Verdict, { kind: 'allowed' }>): Contribution {
  if (verdict.kind === 'refused' && rulesWithTemporaryRefusals.includes(verdict.rule))
    return wait(node, verdict.because);
  return verdict.rule === 'I-15' ? held(node, refusalReason(verdict)) : blocked(node, verdict);
}

export function refusalReason({ rule, because, nodes = [] }: Exclude<Verdict, { kind: 'allowed' }>): Reason {
  return { kind: rule, because, nodes };
}

/** Reports a blocker that names the safety rule that refused the change. */
export function blocked(
  node: string | undefined,
  { rule, because, nodes = [] }: Exclude<Verdict, { kind: 'allowed' }>,
): Contribution {
  const fix = node === undefined ? 'cke-client status shows the members' : `cke-client why ${node}`;
  return {
    ...nothing,
    blockers: [
      {
        gate: rule,
        code: 'QuorumAtRisk',
        ...(node !== undefined && { node }),
        nodes,
        component: 'etcd',
        because: `the etcd membership can't be changed now: ${because}`,
        fix,
      },
    ],
  };
}
