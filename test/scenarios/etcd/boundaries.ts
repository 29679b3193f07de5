import { env } from 'node:process';
import type { Boundary } from '../support/worker-kills.ts';

/** Every activity in the replacement of a healthy control plane, in the order in which each is first called. */
const replacement = [
  'acceptDeclaration',
  'observeAndDecide',
  'evictPods',
  'updateApiEndpoints',
  'checkNode',
  'enrolNode',
  'pullImages',
  'createFileContainer',
  'installFiles',
  'replaceContainer',
  'awaitHealthy',
  'takeEtcdSnapshot',
  'recordMembership',
  'createDataDirectory',
  'addLearner',
  'startLearner',
  'updateEtcdEndpoints',
  'updateNodeAttributes',
  'installCniConfiguration',
  'recordSettled',
  'restartMember',
  'awaitMemberSynced',
  'promoteLearner',
  'stopContainer',
  'moveLeaderAway',
  'removeMember',
  'recordRemoval',
  'stopRemovedMember',
  'trashDirectory',
  'dropMembership',
  'removeContainer',
  'deleteNodeObject',
  'removeFiles',
  'removeFileContainer',
  'forgetNode',
  'finishOperation',
];

const activityRange = (first: string, last: string) =>
  replacement.slice(replacement.indexOf(first), replacement.indexOf(last) + 1);

/** The activities that replace a dead control plane. Its etcd member is removed first; its machine is cleaned up when it is up again. */
const deadNodeReplacement = [
  ...activityRange('checkNode', 'createFileContainer'),
  'takeEtcdSnapshot',
  'removeMember',
  'recordRemoval',
  'recordMembership',
  ...activityRange('createDataDirectory', 'startLearner'),
  ...activityRange('recordSettled', 'promoteLearner'),
  ...activityRange('stopRemovedMember', 'removeContainer'),
  ...activityRange('removeFiles', 'forgetNode'),
];

const additions = [
  ...activityRange('enrolNode', 'createFileContainer'),
  ...activityRange('takeEtcdSnapshot', 'startLearner'),
  ...activityRange('recordSettled', 'promoteLearner'),
];
const removals = ['evictPods', ...activityRange('stopContainer', 'forgetNode')];

/** A member that has lost its data is removed, and rejoins as a new member with a new data directory. */
const memberRecreation = [
  'takeEtcdSnapshot',
  ...activityRange('removeMember', 'dropMembership'),
  ...activityRange('recordMembership', 'startLearner'),
  ...activityRange('recordSettled', 'promoteLearner'),
];

/** The boundaries of each scenario. A boundary is the moment just before or just after an activity; the worker is killed there. */
export const boundariesOf = {
  healthy: boundariesAround(replacement),
  dead: boundariesAround(deadNodeReplacement),
  additions: boundariesAround(additions),
  removals: boundariesAround(removals),
  recreated: boundariesAround(memberRecreation),
};

/** The worker is killed before and after each of these activities. The list must include every activity that a replacement calls. */
export const replacementActivities: readonly string[] = replacement;

function boundariesAround(activities: readonly string[]): Boundary[] {
  return activities.flatMap((activity) => [
    { activity, when: 'before' as const },
    { activity, when: 'after' as const },
  ]);
}

/**
 * Splits the boundaries among extra test runs, round-robin, so that the boundaries of one run stay in order and are far apart.
 * `CKE_CRASH_DEATHS` sets how many times the worker is killed in each extra run. With 1 the tests take hours; 5 is faster.
 * If the variable is unset, there are no extra runs, only the main run, which kills the worker at every boundary.
 */
export function boundariesPerExtraRun(boundaries: readonly Boundary[]): Boundary[][] {
  const deaths = Number(env['CKE_CRASH_DEATHS'] ?? 0);
  const runs = deaths === 0 ? 0 : Math.ceil(boundaries.length / deaths);
  return Array.from({ length: runs }, (_, run) => boundaries.filter((_one, index) => index % runs === run));
}
