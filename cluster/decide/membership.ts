import { learnersOf, type ObservedEtcd } from '../etcd/quorum.ts';
import { nothing, type Contribution, type Facts, type Placement } from './facts.ts';
import { addMissing } from './membership-add.ts';
import { removeEmptied, removeFailed } from './membership-failed.ts';
import type { MembershipContext } from './membership-change.ts';
import { guideLearner } from './membership-learner.ts';
import { retire } from './membership-retire.ts';
import { removeSurplus } from './membership-surplus.ts';

/**
 * Plans the one membership change that may be under way (I-04), in this order: clean up after removed members, remove failed members,
 * promote the learner, add missing members, remove healthy surplus ones. Failed members are removed even while there is a learner:
 * otherwise the learner may never get the quorum that its promotion needs (I-07).
 */
export function changeMembership(facts: Facts, etcd: ObservedEtcd, members: Placement[]): Contribution {
  const { etcd: record } = facts.observation.records;
  if (record.state !== 'done') return nothing;
  const input = { facts, etcd, record, members };
  const left = retire(input);
  const [learner] = learnersOf(etcd);
  const failed = removeFailed(input);
  const goes = failed !== undefined && failed.steps.length > 0;
  const change =
    learner && !goes
      ? besideEmptied(input, guideLearner(input, learner))
      : (failed ?? removeEmptied(input) ?? addMissing(input) ?? removeSurplus(input) ?? nothing);
  return { ...change, steps: [...left, ...change.steps] };
}

/** A learner may be waiting for a voter that has lost its data and can't come back. That voter is removed meanwhile. */
function besideEmptied(input: MembershipContext, guided: Contribution): Contribution {
  if (guided.steps.length > 0 || guided.blockers.some(({ gate }) => gate === 'I-13')) return guided;
  return { ...guided, steps: removeEmptied(input)?.steps ?? [] };
}
