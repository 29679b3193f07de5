import { memberLabel, type ObservedEtcd } from '../etcd/quorum.ts';
import { mayRemoveLearner } from '../etcd/removal.ts';
import type { Verdict } from '../etcd/verdict.ts';
import type { EtcdMember, EtcdRecord } from '../observation.ts';
import type { RemovalManner } from '../steps/membership-steps.ts';
import type { Step } from '../steps/step.ts';
import { nothing, type Contribution, type Facts, type Placement } from './facts.ts';

/** Rules that refuse a change only temporarily, for some seconds. */
const passing = ['I-04', 'I-07', 'I-09'];

/** What every decision about the members is based on. */
export interface MembershipContext {
  facts: Facts;
  etcd: ObservedEtcd;
  record: Exclude<EtcdRecord, { state: 'never' }>;
  members: Placement[];
}

/** Removes a member, unless a change of this member has failed in this operation. */
export function removal(
  { etcd, facts, record }: MembershipContext,
  member: EtcdMember,
  { manner, because }: { manner: RemovalManner; because: string },
): Contribution {
  const node = memberLabel(member);
  if (hasFailedChange(facts, node)) return nothing;
  if (manner === 'learner') {
    const recorded = member.node === undefined ? undefined : record.memberships[member.node];
    const verdict = mayRemoveLearner({ etcd, memberId: member.id, recorded });
    if (verdict.kind !== 'allowed') return notYet(node, verdict);
  }
  return step({ kind: 'remove-etcd-member', manner, memberId: member.id, target: { node, because } });
}

const kinds: Step['kind'][] = ['add-etcd-member', 'settle-etcd-member', 'promote-etcd-member', 'remove-etcd-member'];

/** Whether a step that changes the member on this node has failed in this operation. */
export const hasFailedChange = ({ setAside }: Facts, node: string): boolean =>
  setAside.some((entry) => entry.node === node && kinds.includes(entry.step));

type Bare<S> = S extends Step ? Omit<S, 'disruption'> : never;

/** A plan of one step. */
export const step = (bare: Bare<Step>): Contribution => ({ ...nothing, steps: [{ ...bare, disruption: 'none' }] });

/** A wait for something that happens without a step. */
export const wait = (node: string, because: string): Contribution => ({
  ...nothing,
  waits: [{ on: `etcd on ${node}`, because }],
});

/** Holds the change back until other steps of the plan are done. */
export const held = (node: string, because: string): Contribution => ({
  ...nothing,
  held: [{ gate: 'etcd-membership', node, component: 'etcd', because }],
});

/** Waits if the refusal ends by itself; otherwise reports a blocker for a person. */
export function notYet(node: string, verdict: Exclude<Verdict, { kind: 'allowed' }>): Contribution {
  if (verdict.kind === 'refused' && passing.includes(verdict.rule)) return wait(node, verdict.because);
  return verdict.rule === 'I-15' ? held(node, verdict.because) : blocked(node, verdict);
}

/** Reports a blocker that names the rule. */
export function blocked(
  node: string | undefined,
  { rule, because }: Exclude<Verdict, { kind: 'allowed' }>,
): Contribution {
  const fix = node === undefined ? 'cke-client status shows the members' : `cke-client why ${node}`;
  return {
    ...nothing,
    blockers: [
      {
        gate: rule,
        code: 'QuorumAtRisk',
        ...(node !== undefined && { node }),
        component: 'etcd',
        because: `the members of etcd are not changed now: ${because}`,
        fix,
      },
    ],
  };
}
