import { isCaughtUp } from '../../cluster/etcd/membership/addition.ts';
import type { EtcdMember } from '../../cluster/observation.ts';
import type { ListedMember } from './gateway.ts';
import type { Probe } from './probe.ts';

interface AssessMemberInput {
  member: ListedMember;
  node: string | undefined;
  /** The result of querying the member directly. Undefined if the member has no client URL. */
  probe: Probe | undefined;
  clusterId: string;
  leaderId: string | undefined;
  probes: ReadonlyMap<string, Probe>;
}

/** Returns the leader's id as reported by the members with the highest Raft term, or undefined if they report no leader. */
export function leaderAmong(probes: ReadonlyMap<string, Probe>, clusterId: string): string | undefined {
  const reported = statuses(probes).filter((status) => status.clusterId === clusterId);
  const [latest] = reported.toSorted((a, b) => (BigInt(a.term) < BigInt(b.term) ? 1 : -1));
  return reported.find(({ term, leaderId }) => term === latest?.term && leaderId !== '0')?.leaderId;
}

/**
 * Combines a member's entry in the member list with the member's own answer. A voter is in sync if it belongs to this cluster and has
 * answered a linearizable read itself. A learner refuses linearizable reads, so it counts as in sync once it has caught up with the
 * leader.
 */
export function assessMember({ member, node, probe, clusterId, leaderId, probes }: AssessMemberInput): EtcdMember {
  const { id, name, peerUrls, role } = member;
  const status = probe?.state === 'answered' && probe.status.memberId === id ? probe.status : undefined;
  const alarms = statuses(probes)
    .flatMap((each) => (each.clusterId === clusterId ? each.alarms : []))
    .flatMap((each) => (each.memberId === id ? each.alarm : []));
  const observed: EtcdMember = {
    id,
    name,
    peerUrls,
    role,
    ...(node !== undefined && { node }),
    sync: 'unknown',
    leader: leaderId === undefined ? 'unknown' : leaderId === id ? 'leader' : 'follower',
    ...(status && { version: status.version, appliedIndex: status.appliedIndex }),
    alarms: [...new Set(alarms)],
  };
  return { ...observed, ...syncOf(observed, probe, { clusterId, leaderId, probes }) };
}

type Sync = Pick<EtcdMember, 'sync' | 'because'>;

function syncOf(
  member: EtcdMember,
  probe: Probe | undefined,
  { clusterId, leaderId, probes }: Pick<AssessMemberInput, 'clusterId' | 'leaderId' | 'probes'>,
): Sync {
  if (member.name === '') return { sync: 'unsynced', because: 'it was added and never started' };
  if (probe === undefined) return { sync: 'unknown', because: 'it has no client URL' };
  if (probe.state === 'silent') return { sync: 'unknown', because: probe.because };
  if (probe.state === 'refused') return { sync: 'unsynced', because: probe.because };
  const { status, memberList } = probe;
  // Another cluster id at this member's address means that this member's data directory was lost.
  if (status.clusterId !== clusterId)
    return {
      sync: 'unsynced',
      because: `a member of another cluster (${status.clusterId}) answers in its place: its data are lost`,
    };
  if (status.memberId !== member.id)
    return { sync: 'unsynced', because: `another member (${status.memberId}) answers in its place` };
  if (member.role === 'learner') return learnerSync(member, leaderId, probes);
  if (memberList.state === 'failed')
    return { sync: 'unsynced', because: `it answers, but cannot read through a quorum: ${memberList.because}` };
  if (member.alarms.includes('CORRUPT')) return { sync: 'unsynced', because: 'etcd says that its data are corrupt' };
  return { sync: 'synced' };
}

function learnerSync(member: EtcdMember, leaderId: string | undefined, probes: ReadonlyMap<string, Probe>): Sync {
  const leader = statuses(probes).find(({ memberId }) => memberId === leaderId);
  // Build a stand-in for the leader. `isCaughtUp` needs only its applied index, so fields that do not matter are copied from the learner.
  const leaderIfKnown: EtcdMember[] = leader
    ? [{ ...member, id: leader.memberId, role: 'voter', leader: 'leader', appliedIndex: leader.appliedIndex }]
    : [];
  const verdict = isCaughtUp({ members: leaderIfKnown }, member);
  if (verdict.kind === 'allowed') return { sync: 'synced' };
  return { sync: verdict.kind === 'unknown' ? 'unknown' : 'unsynced', because: verdict.because };
}

function statuses(probes: ReadonlyMap<string, Probe>) {
  return [...probes.values()].flatMap((probe) => (probe.state === 'answered' ? [probe.status] : []));
}
