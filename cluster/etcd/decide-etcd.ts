import type { Placement } from '../components/rollout/placement.ts';
import { controlPlaneNames, controlPlanes } from '../declaration/nodes.ts';
import type { EtcdRecord } from '../observation.ts';
import { combine, nothing, placements, type Contribution, type Facts } from '../reconcile/facts.ts';
import { bootstrapEtcd } from './bootstrap.ts';
import { changeMembership } from './membership/decide-membership.ts';
import { startVotersAwaitingRemoval } from './membership/failed.ts';
import { isUndeclaredMember } from './membership/undeclared-member.ts';
import { quorum } from './quorum.ts';
import { maintainEtcd } from './restarts.ts';
import { startUndeclaredMembers, startStoppedMembers } from './start.ts';
import { alarmBlockers, isComingUp, reportUnsyncedVoters } from './voters.ts';

export interface EtcdDecision extends Contribution {
  /** Whether Kubernetes components may be started and changed now. */
  serves: 'yes' | 'no';
}

/**
 * Plans all work on etcd: the bootstrap, starts of stopped members, restarts of outdated members, and membership changes. Restarts and
 * membership changes affect one member at a time.
 */
export function decideEtcd(facts: Facts): EtcdDecision {
  const { records, etcd } = facts.observation;
  if (records.etcd.state !== 'done') return { ...bootstrapEtcd(facts), serves: 'no' };
  const members = placements(facts, 'etcd', controlPlanes(facts.declaration));
  const settled = members.filter(({ node }) => records.etcd.state === 'done' && isSettled(records.etcd, node.name));
  const start = startStoppedMembers(facts, settled);
  if (etcd.state === 'unobservable')
    return {
      ...combine([
        start,
        { ...nothing, steps: startUndeclaredMembers(facts) },
        reportUnobservableEtcd({ because: etcd.because, nodes: controlPlaneNames(facts.declaration) }, members, start),
      ]),
      serves: 'no',
    };
  const voters = etcd.members.filter(({ role }) => role === 'voter');
  const serves = voters.filter(({ sync }) => sync === 'synced').length > voters.length / 2 ? 'yes' : 'no';
  const maintenance = start.steps.length > 0 || serves === 'no' ? nothing : maintainEtcd(facts, settled);
  const membership = start.steps.length > 0 || serves === 'no' ? nothing : changeMembership(facts, etcd, members);
  const undeclaredStarts = serves === 'no' ? startUndeclaredMembers(facts) : startVotersAwaitingRemoval(facts, etcd);
  const declaredVoters = voters.filter((member) => !isUndeclaredMember(facts, member));
  // Unsynced voters that are no longer declared are reported only while etcd has no quorum, because then their votes are needed.
  const unsynced = reportUnsyncedVoters(serves === 'yes' ? declaredVoters : voters, members);
  const alreadyBlocked = new Set(start.blockers.map(({ node }) => node));
  return {
    ...combine([start, { ...nothing, steps: undeclaredStarts }, maintenance, membership, unsynced]),
    blockers: [
      ...start.blockers,
      ...unsynced.blockers.filter(({ node }) => !alreadyBlocked.has(node)),
      ...maintenance.blockers,
      ...membership.blockers,
      ...alarmBlockers(etcd.members),
    ],
    serves,
  };
}

const isSettled = ({ memberships }: Exclude<EtcdRecord, { state: 'never' }>, node: string): boolean =>
  memberships[node]?.state === 'settled';

/**
 * Handles the case that no member could be queried. The operation waits while a majority of the members may still come up. Otherwise a
 * blocker is reported.
 */
function reportUnobservableEtcd(
  { because: reason, nodes }: { because: string; nodes: string[] },
  members: Placement[],
  { blockers }: Contribution,
): Contribution {
  const because = `etcd can't be observed: ${reason}`;
  const unblocked = members.filter(({ node }) => !blockers.some((blocker) => blocker.node === node.name));
  if (unblocked.length >= quorum(members.length) && unblocked.some(isComingUp))
    return { ...nothing, waits: [{ on: 'etcd', kind: 'etcd-unobserved', because, until: 'started' }] };
  const fix = 'bring back a majority of its members; cke-client why <node> shows the state of each member';
  return { ...nothing, blockers: [{ gate: 'I-01', code: 'EtcdUnavailable', nodes, component: 'etcd', because, fix }] };
}
