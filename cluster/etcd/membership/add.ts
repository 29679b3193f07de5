import { peerUrl } from '../../components/specs/etcd.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import { mayAddLearner } from './addition.ts';
import { stableSeconds, votersOf } from '../quorum.ts';
import { isPrepared, usableNode, type Contribution } from '../../reconcile/facts.ts';
import { held, hasFailedMembershipStep, reportRefusal, step, type MembershipContext } from './change.ts';
import { hasMembershipEnded } from './retire.ts';

/** Adds an etcd member for each declared control plane that has none, one member at a time. */
export function addMissingMember({ facts, etcd, record }: MembershipContext): Contribution | undefined {
  const controlPlaneNodes = controlPlanes(facts.declaration);
  const withoutMember = controlPlaneNodes.filter(({ name }) => !etcd.members.some(({ node }) => node === name));
  if (withoutMember.length === 0) return undefined;
  const ready = withoutMember.filter(({ name }) => {
    const observedNode = usableNode(facts, name);
    const membership = record.memberships[name];
    return (
      observedNode !== undefined &&
      isPrepared(observedNode) &&
      !hasFailedMembershipStep(facts, name) &&
      (membership === undefined || !hasMembershipEnded({ facts, etcd }, name, membership))
    );
  });
  const [next] = ready;
  // If there are more voters than declared, a new control plane that is unavailable must not delay the removal of surplus members.
  if (next === undefined && votersOf(etcd).length > controlPlaneNodes.length) return undefined;
  if (next === undefined)
    return held(withoutMember[0]?.name ?? '', {
      kind: 'not-prepared',
      because: 'the node is not ready for an etcd member yet',
    });
  const verdict = mayAddLearner({
    etcd,
    peerUrl: peerUrl(next.address),
    wantedSize: controlPlaneNodes.length,
    staying: controlPlaneNodes.map(({ name }) => name),
    stableSeconds: stableSeconds(etcd),
  });
  // I-18: etcd already has more voters than declared, so a surplus member is removed before the missing one is added. This happens if the
  // declaration changes again during a replacement.
  if (verdict.kind === 'refused' && verdict.rule === 'I-18') return undefined;
  if (verdict.kind !== 'allowed') return reportRefusal(next.name, verdict);
  const because = 'it is declared as a control plane and has no etcd member';
  return step({ kind: 'add-etcd-member', target: { node: next.name, because } });
}
