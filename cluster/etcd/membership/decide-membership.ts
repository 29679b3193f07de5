import type { Placement } from '../../components/rollout/placement.ts';
import { peerUrl } from '../../components/specs/etcd.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import { nothing, isPrepared, usableNode, type Contribution, type Facts } from '../../reconcile/facts.ts';
import { learnersOf, stableSeconds, votersOf, type ObservedEtcd } from '../quorum.ts';
import { mayAddLearner } from './addition.ts';
import { held, hasFailedMembershipStep, reportRefusal, step } from './change.ts';
import type { MembershipContext } from './change.ts';
import { removeVoterWithLostData, removeFailedUndeclaredVoter } from './failed.ts';
import { advanceLearner } from './learner.ts';
import { cleanUpRemovedMembers, hasMembershipEnded } from './retire.ts';
import { removeUndeclaredVoter } from './surplus.ts';

/**
 * Plans the next membership change; only one change may be in progress at a time (I-04). The order is: clean up after removed members,
 * remove failed members, promote the learner, add missing members, remove healthy surplus members. Failed members are removed even while a
 * learner exists. Otherwise too few voters might be in sync for the learner ever to be promoted (I-07).
 */
export function changeMembership(facts: Facts, etcd: ObservedEtcd, members: Placement[]): Contribution {
  const { etcd: record } = facts.observation.records;
  if (record.state !== 'done') return nothing;
  const input = { facts, etcd, record, members };
  const cleanupSteps = cleanUpRemovedMembers(input);
  const [learner] = learnersOf(etcd);
  const failed = removeFailedUndeclaredVoter(input);
  const removesFailed = failed !== undefined && failed.steps.length > 0;
  const change =
    learner && !removesFailed
      ? withLostVoterFallback(input, advanceLearner(input, learner))
      : (failed ??
        removeVoterWithLostData(input) ??
        addMissingMember(input) ??
        removeUndeclaredVoter(input) ??
        nothing);
  return { ...change, steps: [...cleanupSteps, ...change.steps] };
}

/**
 * A learner may be waiting for a voter that has lost its data and can't come back. Plans the removal of that voter, except in two
 * cases: a step is already planned for the learner, or somebody else added the learner (I-13).
 */
function withLostVoterFallback(input: MembershipContext, learnerResult: Contribution): Contribution {
  if (learnerResult.steps.length > 0 || learnerResult.blockers.some(({ gate }) => gate === 'I-13'))
    return learnerResult;
  return { ...learnerResult, steps: removeVoterWithLostData(input)?.steps ?? [] };
}

/** Adds an etcd member for each declared control plane that has none, one member at a time. */
function addMissingMember({ facts, etcd, record }: MembershipContext): Contribution | undefined {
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
