import { env } from 'node:process';
import type { Boundary } from '../e2e/deaths.ts';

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

/** A dead member is removed first, on its own. Its machine is cleaned up when the machine comes back. */
const deadReplacement = [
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
  dead: boundariesAround(deadReplacement),
  additions: boundariesAround(additions),
  removals: boundariesAround(removals),
  recreated: boundariesAround(memberRecreation),
};

/** The activities of a replacement around which the worker is killed. Must include every activity that a replacement calls. */
export const replacementActivities: readonly string[] = replacement;

function boundariesAround(activities: readonly string[]): Boundary[] {
  return activities.flatMap((activity) => [
    { activity, when: 'before' as const },
    { activity, when: 'after' as const },
  ]);
}

/**
 * Distributes the boundaries round-robin over additional test runs, so the boundaries within a run stay in order and are far apart.
 * `CKE_CRASH_DEATHS` is the number of worker deaths per run: 1 takes hours, 5 is faster. If it is unset, there are no additional runs,
 * only the single run with a death at every boundary.
 */
export function runsOf(boundaries: readonly Boundary[]): Boundary[][] {
  const deaths = Number(env['CKE_CRASH_DEATHS'] ?? 0);
  const runs = deaths === 0 ? 0 : Math.ceil(boundaries.length / deaths);
  return Array.from({ length: runs }, (_, run) => boundaries.filter((_one, index) => index % runs === run));
}
