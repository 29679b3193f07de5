import { isRunning } from '../../components/rollout/placement.ts';
import type { Placement } from '../../components/rollout/placement.ts';
import { whyUnproven } from '../../components/rollout/rollout.ts';
import { isControlPlane, controlPlaneNames } from '../../declaration/nodes.ts';
import type { EtcdMember } from '../../observation.ts';
import { nothing, usableNode, type Contribution } from '../../reconcile/facts.ts';
import { memberLabel } from '../quorum.ts';
import { mayPromote } from './addition.ts';
import {
  blocked,
  held,
  hasFailedMembershipStep,
  reportRefusal,
  planMemberRemoval,
  step,
  wait,
  type MembershipContext,
} from './change.ts';

/** Seconds that a learner may take to catch up before it is removed. */
const catchUpSeconds = 600;

/** Promotes or removes a learner before any other member is changed: only one change may be in progress at a time (I-04). */
export function advanceLearner(input: MembershipContext, learner: EtcdMember): Contribution {
  const { facts, etcd, record } = input;
  const { node } = learner;
  const membership = node === undefined ? undefined : record.memberships[node];
  if (node === undefined || membership?.memberId !== learner.id) return handleUnrecordedLearner(input, learner);
  const label = memberLabel(learner);
  if (!isControlPlane(facts.declaration, node))
    return planMemberRemoval(input, learner, { manner: 'learner', because: `${label} is not declared any more` });
  if ((learner.sinceSeconds ?? 0) > catchUpSeconds && learner.sync !== 'synced')
    return planMemberRemoval(input, learner, {
      manner: 'learner',
      because: `${label} has not caught up in ${catchUpSeconds} s`,
    });
  if (hasFailedMembershipStep(facts, node)) return nothing;
  const placement = input.members.find((one) => one.node.name === node);
  if (placement === undefined || usableNode(facts, node) === undefined) return heldWhileUnobserved(node);
  if (membership.state === 'first-start' && learner.name === '')
    return isRunning(placement.condition)
      ? wait(node, 'the learner has just been started')
      : step({ kind: 'add-etcd-member', target: { node, because: 'it was added and never started' } });
  if (learner.sync !== 'synced') return handleLaggingLearner(input, learner, placement);
  const whySpecIsUnproven = whyUnproven(input.members.filter((one) => one !== placement));
  if (membership.state === 'first-start')
    return whySpecIsUnproven === undefined
      ? step({ kind: 'settle-etcd-member', installsFiles: true, target: { node, because: 'it has caught up' } })
      : held(node, whySpecIsUnproven);
  if (!isRunning(placement.condition) || placement.drift !== undefined)
    return wait(node, 'the learner is not running with its final spec yet');
  const verdict = mayPromote({
    etcd,
    memberId: learner.id,
    staying: controlPlaneNames(facts.declaration),
    directory: 'matches',
    caughtUpSeconds: learner.sinceSeconds ?? 0,
  });
  if (verdict.kind !== 'allowed') return reportRefusal(node, verdict);
  return step({
    kind: 'promote-etcd-member',
    memberId: learner.id,
    target: { node, because: `it has been caught up for ${Math.floor(learner.sinceSeconds ?? 0)} s` },
  });
}

/**
 * Handles a learner that has not caught up yet. If its first start was interrupted, it is removed, because another start would need a new
 * data directory.
 */
function handleLaggingLearner(input: MembershipContext, learner: EtcdMember, placement: Placement): Contribution {
  const node = learner.node ?? '';
  const because = learner.because ?? 'the learner is catching up';
  if (isRunning(placement.condition) || placement.condition === 'restarting') return wait(node, because);
  const state = placement.container?.state ?? 'gone';
  const settled = input.record.memberships[node]?.state === 'settled';
  return settled
    ? nothing
    : planMemberRemoval(input, learner, {
        manner: 'learner',
        because: `it was interrupted in its first start (it is ${state})`,
      });
}

/**
 * Handles a learner whose id is not recorded (I-13). Either somebody else added it, or this program added it and was interrupted before
 * recording the id.
 */
function handleUnrecordedLearner(input: MembershipContext, learner: EtcdMember): Contribution {
  const label = memberLabel(learner);
  const { facts, record } = input;
  const { node } = learner;
  const membership = node === undefined ? undefined : record.memberships[node];
  const wasInterrupted = membership?.state === 'first-start' && membership.memberId === undefined;
  if (node !== undefined && wasInterrupted) {
    const hasNeverStarted = learner.name === '';
    if (hasNeverStarted && !isControlPlane(facts.declaration, node))
      return planMemberRemoval(input, learner, { manner: 'learner', because: `${label} is not declared any more` });
    if (usableNode(facts, node) === undefined) return heldWhileUnobserved(node);
    if (hasNeverStarted && !hasFailedMembershipStep(facts, node))
      return step({ kind: 'add-etcd-member', target: { node, because: 'its addition was interrupted' } });
  }
  return blocked(node, {
    kind: 'refused',
    rule: 'I-13',
    because:
      `etcd has a learner (${label}, id ${learner.id}) that was not added by us: ` +
      'no member is added or removed while that learner exists',
  });
}

const heldWhileUnobserved = (node: string): Contribution =>
  held(node, {
    kind: 'control-plane-unobserved',
    because: `${node} can't be observed, so its learner is left unchanged for now`,
  });
