import type { LearnerAddition, LearnerPromotion } from '../../cluster/etcd/membership/addition.ts';
import { mayAddLearner, mayPromote } from '../../cluster/etcd/membership/addition.ts';
import { requireAllowed } from '../../cluster/etcd/require-allowed.ts';
import { leaderOf, memberById } from '../../cluster/etcd/quorum.ts';
import type { ObservedEtcd } from '../../cluster/etcd/quorum.ts';
import type { FailedVoterRemoval, HealthyVoterRemoval, LearnerRemoval } from '../../cluster/etcd/membership/removal.ts';
import {
  mayRemoveFailedVoter,
  mayRemoveHealthyVoter,
  mayRemoveLearner,
} from '../../cluster/etcd/membership/removal.ts';
import type { Verdict } from '../../cluster/etcd/verdict.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { EtcdMember } from '../../cluster/observation.ts';
import { etcdError, etcdUnavailableError } from './etcd-errors.ts';
import { EtcdCallError } from './gateway.ts';
import type { EtcdGateway } from './gateway.ts';
import type { EtcdTarget } from './gateways.ts';
import type { EtcdTargetWithKnownMembers } from './observe.ts';

/**
 * Changes the membership of an etcd cluster. Each method reads the current state, checks the safety rules, sends one irreversible call,
 * and verifies the result. A retry succeeds if an earlier attempt has already made the change.
 * @throws CkeError EtcdRefused, EtcdUnavailable; QuorumAtRisk if a safety rule refuses the change
 */
export interface MembershipClient {
  /** Adds a learner, never a voter (I-05), and returns its id. If an unstarted learner already has this peer URL, returns that id. */
  addLearner(add: EtcdTargetWithKnownMembers & Omit<LearnerAddition, 'etcd'>): Promise<string>;
  /** Promotes a learner, through the leader (I-17). Does nothing for a voter. */
  promote(promotion: EtcdTargetWithKnownMembers & Omit<LearnerPromotion, 'etcd'>): Promise<void>;
  /** Removes a member. A member that is already gone counts as removed, since ids are never reused. */
  removeHealthyVoter(removal: EtcdTargetWithKnownMembers & Omit<HealthyVoterRemoval, 'etcd'>): Promise<void>;
  removeFailedVoter(removal: EtcdTargetWithKnownMembers & Omit<FailedVoterRemoval, 'etcd'>): Promise<void>;
  removeLearner(removal: EtcdTargetWithKnownMembers & Omit<LearnerRemoval, 'etcd'>): Promise<void>;
}

interface MembershipDeps {
  /** Observes the members afresh. @throws CkeError EtcdUnavailable */
  observe(target: EtcdTargetWithKnownMembers): Promise<ObservedEtcd>;
  gatewayOf(target: EtcdTarget, member: EtcdMember): EtcdGateway;
  /** A connection to a voter in sync, preferably the leader. */
  syncedGateway(target: EtcdTarget, etcd: ObservedEtcd): EtcdGateway;
}

export function createMembershipClient(deps: MembershipDeps): MembershipClient {
  return {
    addLearner: (add) => addLearner(deps, add),
    promote: (promotion) => promote(deps, promotion),
    removeHealthyVoter: (removal) => remove(deps, removal, (etcd) => mayRemoveHealthyVoter({ ...removal, etcd })),
    removeFailedVoter: (removal) => remove(deps, removal, (etcd) => mayRemoveFailedVoter({ ...removal, etcd })),
    removeLearner: (removal) => remove(deps, removal, (etcd) => mayRemoveLearner({ ...removal, etcd })),
  };
}

async function addLearner(
  deps: MembershipDeps,
  input: EtcdTargetWithKnownMembers & Omit<LearnerAddition, 'etcd'>,
): Promise<string> {
  const action = `add a learner with the peer URL ${input.peerUrl}`;
  const findByPeerUrl = (etcd: ObservedEtcd) => etcd.members.find(({ peerUrls }) => peerUrls.includes(input.peerUrl));
  const before = await deps.observe(input);
  const existing = findByPeerUrl(before);
  if (existing) return adoptUnstartedLearner(input.cluster, existing);
  requireAllowed(mayAddLearner({ ...input, etcd: before }), `${action} to etcd of ${input.cluster}`);
  await awaitMembershipCall(input.cluster, action, deps.syncedGateway(input, before).addLearner(input.peerUrl));
  const added = findByPeerUrl(await deps.observe(input));
  if (added === undefined)
    throw etcdUnavailableError(
      input.cluster,
      `the learner with the peer URL ${input.peerUrl} is not in the member list`,
    );
  return adoptUnstartedLearner(input.cluster, added);
}

/** Returns the id of an unstarted learner, which an interrupted attempt may have added. Throws for any other member. */
function adoptUnstartedLearner(cluster: string, member: EtcdMember): string {
  if (member.role === 'learner' && member.name === '') return member.id;
  throw new CkeError({
    code: 'QuorumAtRisk',
    message: `etcd of ${cluster} already has a member with the peer URL ${member.peerUrls.join(', ')}`,
    got: `member ${member.id}, a ${member.role} ${member.name ? `named ${member.name}` : 'that has no name yet'}`,
    want: 'no member, or a learner that was never started (W-04, W-05)',
    fix: 'if that member’s data are lost, remove the member first',
    remedy: 'never',
  });
}

async function promote(
  deps: MembershipDeps,
  promotion: EtcdTargetWithKnownMembers & Omit<LearnerPromotion, 'etcd'>,
): Promise<void> {
  const action = `promote learner ${promotion.memberId}`;
  const before = await deps.observe(promotion);
  if (memberById(before, promotion.memberId)?.role === 'voter') return;
  requireAllowed(mayPromote({ ...promotion, etcd: before }), `${action} of etcd of ${promotion.cluster}`);
  const leader = leaderOf(before);
  if (leader === undefined) throw etcdUnavailableError(promotion.cluster, 'it has no leader');
  await awaitMembershipCall(promotion.cluster, action, deps.gatewayOf(promotion, leader).promote(promotion.memberId));
  const after = memberById(await deps.observe(promotion), promotion.memberId);
  if (after?.role !== 'voter')
    throw etcdUnavailableError(
      promotion.cluster,
      `member ${promotion.memberId} is still not a voter after its promotion`,
    );
}

async function remove(
  deps: MembershipDeps,
  removal: EtcdTargetWithKnownMembers & { memberId: string },
  mayRemove: (etcd: ObservedEtcd) => Verdict,
): Promise<void> {
  const { cluster, memberId } = removal;
  const action = `remove member ${memberId}`;
  const before = await deps.observe(removal);
  if (memberById(before, memberId) === undefined) return;
  requireAllowed(mayRemove(before), `${action} of etcd of ${cluster}`);
  const withoutMember = { ...before, members: before.members.filter(({ id }) => id !== memberId) };
  await awaitMembershipCall(cluster, action, deps.syncedGateway(removal, withoutMember).remove(memberId));
  if (memberById(await deps.observe(removal), memberId))
    throw etcdUnavailableError(cluster, `member ${memberId} is still listed after its removal`);
}

/**
 * Awaits a membership call, and never repeats it. Ignores a lost response, and an error that says the change was already made: the
 * caller reads the member list afterwards to learn the outcome.
 */
async function awaitMembershipCall(cluster: string, action: string, call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!(error instanceof EtcdCallError)) throw error;
    const { kind } = error.failure;
    if (kind !== 'unknown' && kind !== 'maybe-applied') throw etcdError(cluster, action, error);
  }
}
