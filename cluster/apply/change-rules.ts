import { controlPlanes, controlPlaneNames } from '../declaration/nodes.ts';
import { majorityProblems, remainingQuorumProblems } from '../declaration/rules/changes.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { problemAt, type Problem } from '../declaration/problems/problem.ts';
import { quorum } from '../etcd/quorum.ts';
import type { ClusterView, EtcdView } from '../view.ts';

interface ObservedChange {
  /** The current declaration. */
  accepted: Declaration;
  /** The new declaration that is being applied. */
  proposed: Declaration;
  etcd: EtcdView;
}

type Members = Extract<EtcdView, { state: 'observed' }>['members'];

/**
 * Checks a change that removes control planes against the observed state of etcd (D-05, D-08). Returns an empty list if the change
 * may be accepted.
 */
export function controlPlaneRemovalProblems({ accepted, proposed, etcd }: ObservedChange): Problem[] {
  const desiredNames = controlPlaneNames(proposed);
  const leaving = controlPlanes(accepted).filter(({ name }) => !desiredNames.includes(name));
  if (leaving.length === 0) return [];
  const names = leaving.map(({ name }) => name);
  if (etcd.state === 'unobservable')
    return refusal(
      `${names.join(', ')} would leave`,
      'a majority of etcd’s members in sync',
      `etcd can't be observed: ${etcd.because}`,
    );
  const voters = etcd.members.filter(({ role }) => role === 'voter');
  return [
    ...failureToleranceProblems(voters, names),
    ...singleMemberProblems(voters, desiredNames),
    ...currentMajorityProblems({ accepted, proposed }, voters),
  ];
}

interface LostMachines {
  accepted: Declaration;
  proposed: Declaration;
  view: Pick<ClusterView, 'etcd' | 'nodes'>;
  /** Names of control planes whose machines a person has declared lost (`--lost`). */
  lost: readonly string[];
}

/**
 * Checks a change that declares control planes lost. All control planes may be replaced at once if no data is left to protect (D-04): etcd
 * has no quorum, a person confirms that the machines are gone, and none of the machines responds. etcd is then restored onto the new
 * control planes.
 */
export function lostMachinesProblems({ accepted, proposed, view, lost }: LostMachines): Problem[] {
  const names = lost.join(', ');
  if (view.etcd.state === 'observed')
    return refusal(`--lost lists ${names}`, 'etcd without a quorum', 'etcd has its quorum: leave out --lost');
  const stillReachable = view.nodes.filter(({ name, reachable }) => lost.includes(name) && reachable === 'yes');
  const desiredNames = controlPlaneNames(proposed);
  const leavingButNotLost = controlPlaneNames(accepted).filter(
    (name) => !desiredNames.includes(name) && !lost.includes(name),
  );
  return [
    ...stillReachable.flatMap(({ name }) =>
      refusal(`--lost lists ${name}`, 'a machine that is gone', `${name} is still reachable`),
    ),
    ...leavingButNotLost.flatMap((name) =>
      refusal(`${name} would leave`, 'the name of each machine that is gone', `if ${name} is gone, add it to --lost`),
    ),
  ];
}

/**
 * Checks that a majority of the current etcd members stays (D-04). An earlier change may be accepted but unfinished, and the two changes
 * together could replace all members. `majorityProblems` makes the same check on the declarations alone; if it already refuses the
 * change, this function adds no second problem.
 */
function currentMajorityProblems({ accepted, proposed }: Omit<ObservedChange, 'etcd'>, voters: Members): Problem[] {
  if (proposed.update_strategy.rolling_replace || majorityProblems(accepted, proposed).length > 0) return [];
  const desiredNames = controlPlaneNames(proposed);
  return remainingQuorumProblems({
    present: voters.length,
    what: 'members of etcd',
    leaving: voters.flatMap(({ node }) => (desiredNames.includes(node) ? [] : node)).toSorted(),
    advice: 'wait until the previous change has converged',
  });
}

/**
 * D-05: a member that is in sync must not be removed while a remaining member is out of sync, because etcd could not tolerate another
 * failure.
 */
function failureToleranceProblems(voters: Members, leaving: string[]): Problem[] {
  const down = voters.filter(({ node, sync }) => sync !== 'synced' && !leaving.includes(node));
  const syncedLeaving = voters.filter(({ node, sync }) => sync === 'synced' && leaving.includes(node));
  if (down.length === 0 || syncedLeaving.length === 0) return [];
  const remaining = voters.filter(({ node }) => !leaving.includes(node));
  const synced = remaining.length - down.length;
  const downText = down.map(({ node, sync }) => `${node} is ${sync}`).join(', ');
  return refusal(
    `${syncedLeaving
      .map(({ node }) => node)
      .toSorted()
      .join(', ')} (in sync) would be removed while ${downText}`,
    'all remaining members in sync',
    `${synced} of the ${remaining.length} remaining members are in sync, and a quorum needs ${quorum(remaining.length)}; bring back or replace ${down.map(({ node }) => node).join(', ')} first`,
  );
}

/**
 * A cluster that shrinks to one member temporarily has two members, and at that size any failure stops writes. All members therefore have
 * to be in sync before the cluster shrinks.
 */
function singleMemberProblems(voters: Members, desiredNames: string[]): Problem[] {
  if (desiredNames.length !== 1 || voters.length < 2) return [];
  const down = voters.filter(({ sync }) => sync !== 'synced');
  if (down.length === 0) return [];
  return refusal(
    `${voters.length - down.length} of ${voters.length} members in sync`,
    `all ${voters.length} in sync`,
    `etcd shrinks to two members and then to one, and neither size tolerates a failure: bring ${down.map(({ node }) => node).join(', ')} back first`,
  );
}

function refusal(got: string, want: string, hint: string): Problem[] {
  return [problemAt(['nodes'], undefined, { code: 'control-plane-margin', got: got.slice(0, 120), want, hint })];
}
