import { peerUrl } from '../../cluster/components/specs/etcd.ts';
import { compareMemberLists } from '../../cluster/etcd/agreement.ts';
import { quorum } from '../../cluster/etcd/quorum.ts';
import type { EtcdMember, EtcdObservation, EtcdRecord } from '../../cluster/observation.ts';
import { clientUrl } from './gateways.ts';
import type { EtcdGateways, EtcdTarget } from './gateways.ts';
import type { ListedMember, MemberList } from './gateway.ts';
import { assessMember, leaderAmong } from './assess.ts';
import type { Probe, Prober } from './probe.ts';

export interface EtcdTargetWithKnownMembers extends EtcdTarget {
  /**
   * The member ids in our records. An etcd cluster that has none of these members is not ours. Such a cluster appears when someone starts
   * a wiped member by hand: the member bootstraps a new, empty cluster that looks healthy.
   */
  knownMembers?: readonly string[] | undefined;
}

/** Returns the recorded member ids, for use as `knownMembers`. Returns undefined if no ids are recorded yet. */
export function knownMembersOf(record: EtcdRecord): readonly string[] | undefined {
  if (record.state !== 'done') return undefined;
  const ids = Object.values(record.memberships).flatMap(({ memberId, state }) =>
    state === 'removed' || memberId === undefined ? [] : memberId,
  );
  return ids.length > 0 ? ids : undefined;
}

/** The probe result of each endpoint. */
export type Probes = ReadonlyMap<string, Probe>;

interface Observer {
  gateways: EtcdGateways;
  prober: Prober;
}

/**
 * Probes all members in parallel and combines their answers. Never throws for an unhealthy cluster. The result is `unobservable` if no
 * member can read through a quorum, or if the members disagree (I-14).
 */
export async function observeMembers(observer: Observer, target: EtcdTargetWithKnownMembers): Promise<EtcdObservation> {
  const first = await observeOnce(observer, target);
  // Retry once: member lists that were read a moment apart differ when a change was committed in between.
  return (first.lists === 'differ' ? await observeOnce(observer, target) : first).etcd;
}

interface ObservationAttempt {
  etcd: EtcdObservation;
  /** Whether the members reported the same member list. `none` if no list could be chosen. */
  lists: 'agree' | 'differ' | 'none';
}

async function observeOnce(
  { gateways, prober }: Observer,
  target: EtcdTargetWithKnownMembers,
): Promise<ObservationAttempt> {
  const probe = async (endpoint: string) => [endpoint, await prober.probe(gateways.at(target, endpoint))] as const;
  const declared = target.nodes.map(({ address }) => clientUrl(address));
  const probes = new Map(await Promise.all(declared.map(probe)));
  const choice = chooseMemberList(target, probes);
  if (choice.state === 'none') return { etcd: { state: 'unobservable', because: choice.because }, lists: 'none' };
  const undeclaredEndpoints = choice.list.members
    .flatMap((member) => endpointOf(target, member) ?? [])
    .filter((one) => !probes.has(one));
  for (const [endpoint, answer] of await Promise.all(undeclaredEndpoints.map(probe))) probes.set(endpoint, answer);
  gateways.keepOnly(target.cluster, [...probes.keys()]);
  const agreement = compareMemberLists(reportedMemberLists(target, probes, choice.list.clusterId));
  if (agreement.kind === 'disagreed')
    return { etcd: { state: 'unobservable', because: agreement.because }, lists: 'differ' };
  const leaderId = leaderAmong(probes, choice.list.clusterId);
  const members = choice.list.members.map((member): EtcdMember => {
    const endpoint = endpointOf(target, member);
    const node = nodeOf(target, member);
    const answer = endpoint === undefined ? undefined : probes.get(endpoint);
    return assessMember({ member, node, probe: answer, clusterId: choice.list.clusterId, leaderId, probes });
  });
  const { clusterId } = choice.list;
  return { etcd: { state: 'observed', clusterId, members, authentication: 'unknown' }, lists: 'agree' };
}

type MemberListChoice = { state: 'read'; list: MemberList } | { state: 'none'; because: string };

/**
 * Picks our cluster's member list. A list qualifies if it was read through a quorum and contains a recorded member. If these lists have
 * different cluster ids, the id that most members report wins. This outvotes a wiped member that bootstrapped its own cluster.
 */
function chooseMemberList({ nodes, knownMembers }: EtcdTargetWithKnownMembers, probes: Probes): MemberListChoice {
  const lists = [...probes.values()].flatMap((probe) =>
    probe.state === 'answered' && probe.memberList.state === 'read' ? [probe.memberList.list] : [],
  );
  const ours = lists.filter(
    ({ members }) => knownMembers === undefined || members.some(({ id }) => knownMembers.includes(id)),
  );
  const supporters = (list: MemberList) => ours.filter(({ clusterId }) => clusterId === list.clusterId).length;
  const [best] = ours.toSorted((a, b) => supporters(b) - supporters(a));
  if (best === undefined) return { state: 'none', because: whyNoMemberList(nodes, probes, lists.length) };
  const rival = ours.find((list) => list.clusterId !== best.clusterId && supporters(list) === supporters(best));
  if (rival === undefined) return { state: 'read', list: best };
  return {
    state: 'none',
    because: `there are two clusters, ${best.clusterId} and ${rival.clusterId}, with the same number of answering members`,
  };
}

function whyNoMemberList(nodes: EtcdTarget['nodes'], probes: Probes, foreignListCount: number): string {
  const perNode = nodes
    .map(({ name, address }) => `${name}: ${describeProbe(probes.get(clientUrl(address)))}`)
    .join('; ');
  const summary =
    foreignListCount > 0 ? 'only a cluster with none of our members answers' : 'no member can read through a quorum';
  return `${summary} (a quorum is ${quorum(nodes.length)} of ${nodes.length} control planes): ${perNode}`;
}

function describeProbe(probe: Probe | undefined): string {
  if (probe === undefined) return 'not asked';
  if (probe.state !== 'answered') return probe.because;
  return probe.memberList.state === 'failed'
    ? probe.memberList.because
    : `belongs to cluster ${probe.status.clusterId}`;
}

function reportedMemberLists({ nodes }: EtcdTargetWithKnownMembers, probes: Probes, clusterId: string) {
  const label = (endpoint: string) => nodes.find(({ address }) => clientUrl(address) === endpoint)?.name ?? endpoint;
  return [...probes].flatMap(([endpoint, probe]) =>
    probe.state === 'answered' && probe.memberList.state === 'read' && probe.memberList.list.clusterId === clusterId
      ? [{ from: label(endpoint), ...probe.memberList.list }]
      : [],
  );
}

function nodeOf({ nodes }: EtcdTargetWithKnownMembers, { peerUrls }: ListedMember): string | undefined {
  return nodes.find(({ address }) => peerUrls.includes(peerUrl(address)))?.name;
}

/** Builds a member's client URL from its node's address. If no node matches, returns the URL that the member advertises. */
function endpointOf({ nodes }: EtcdTargetWithKnownMembers, { peerUrls, clientUrls }: ListedMember): string | undefined {
  const node = nodes.find(({ address }) => peerUrls.includes(peerUrl(address)));
  return node ? clientUrl(node.address) : clientUrls[0];
}

/** The client URL of an observed member: the host of its peer URL, with the client port that all our nodes use. */
export function clientUrlOf({ peerUrls }: EtcdMember): string | undefined {
  const [url] = peerUrls;
  return url === undefined ? undefined : `https://${new URL(url).hostname}:2379`;
}
