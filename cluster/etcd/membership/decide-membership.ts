import type { Placement } from '../../components/rollout/placement.ts';
import { nothing, type Contribution, type Facts } from '../../reconcile/facts.ts';
import { learnersOf, type ObservedEtcd } from '../quorum.ts';
import { addMissingMember } from './add.ts';
import type { MembershipContext } from './change.ts';
import { removeVoterWithLostData, removeFailedUndeclaredVoter } from './failed.ts';
import { advanceLearner } from './learner.ts';
import { cleanUpRemovedMembers } from './retire.ts';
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
