import type { EtcdMember, EtcdRecord, ObservedNode } from '../observation.ts';
import { memberLabel } from './quorum.ts';
import type { ObservedEtcd } from './quorum.ts';
import { allOf, allowed, refused, unknown } from './verdict.ts';
import type { Verdict } from './verdict.ts';

/** Facts about a data directory, read after its etcd container has stopped. */
export interface DirectoryFacts {
  state: ObservedNode['etcdDirectory'];
  memberId?: string;
  clusterId?: string;
}

export interface WipeFacts {
  directory: DirectoryFacts;
  container: 'stopped' | 'absent' | 'running' | 'unknown';
  /** The member list, from a quorum read made after the container has stopped. */
  etcd: ObservedEtcd;
  peerUrl: string;
  /** Whether a person has agreed to lose the data. */
  dataLossApproved: 'yes' | 'no';
}

/**
 * W-01, W-03, W-07: a data directory may be moved into the trash only after its member has been removed from the member list. Wiping the
 * data of a voter can make the whole cluster lose acknowledged writes.
 */
export function mayWipe({ directory, container, etcd, peerUrl, dataLossApproved }: WipeFacts): Verdict {
  if (container === 'unknown') return unknown('W-07', 'cannot observe whether a container still uses the directory');
  if (container === 'running') return refused('W-07', 'a container still uses the directory');
  if (directory.state === 'unknown') return unknown('W-01', 'cannot observe the directory');
  const member = etcd.members.find(({ id }) => id === directory.memberId);
  if (member) return refused('W-01', `the directory holds ${memberLabel(member)}, which is still a member`);
  if (directory.memberId === undefined) return mayWipeUnidentified(etcd, peerUrl, dataLossApproved);
  if (directory.clusterId === etcd.clusterId || dataLossApproved === 'yes') return allowed;
  return refused(
    'W-01',
    `the directory belongs to cluster ${directory.clusterId ?? 'unknown'}, not to ${etcd.clusterId}`,
  );
}

function mayWipeUnidentified(etcd: ObservedEtcd, peerUrl: string, dataLossApproved: 'yes' | 'no'): Verdict {
  const owner = etcd.members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
  if (owner)
    return refused(
      'W-03',
      `cannot read which member the directory belongs to, and ${memberLabel(owner)} has the peer URL ${peerUrl}`,
    );
  if (dataLossApproved === 'yes') return allowed;
  return refused(
    'W-03',
    'cannot read which member the directory belongs to: a person has to decide whether it is deleted',
  );
}

/**
 * The exception to W-01: the data of a current member may be wiped if a person has ordered the destruction of the whole cluster and the
 * member no longer runs.
 */
export function mayWipeForDestruction({
  cluster,
  container = 'absent',
}: {
  /** `given up`: a person has ordered the destruction of the cluster. `wanted`: nobody has. */
  cluster: 'given up' | 'wanted';
  /** State of the container that uses the directory. Omit it when asking to stop that container: only `cluster` is checked then. */
  container?: WipeFacts['container'];
}): Verdict {
  if (cluster === 'wanted') return refused('W-01', 'nobody has ordered the destruction of this cluster');
  if (container === 'unknown') return unknown('W-07', 'cannot observe whether a container still uses the directory');
  return container === 'running' ? refused('W-07', 'a container still uses the directory') : allowed;
}

/**
 * W-02: a data directory is moved into the volume's `trash/` instead of being deleted. Returns the name that the directory gets in the
 * trash. `at` is a Unix time in seconds.
 */
export function trashName({ memberId, epoch, at }: { memberId: string; epoch: number; at: number }): string {
  return `${memberId}-${epoch}-${at}`;
}

export interface EmptyStartFacts {
  record: EtcdRecord;
  /** The member with this node's peer URL, if there is one. */
  member?: EtcdMember;
}

/** W-04: etcd may start on an empty directory only during the cluster's bootstrap, or as a learner that was never started. */
export function mayStartEmpty({ record, member }: EmptyStartFacts): Verdict {
  if (record.state === 'started' && member === undefined) return allowed;
  if (member?.role === 'learner' && member.name === '') return allowed;
  if (member)
    return refused(
      'W-04',
      `${memberLabel(member)} was started before: an empty directory means that its data are lost`,
    );
  if (record.state === 'never')
    return refused('W-04', 'no bootstrap was recorded: the cluster token must be recorded before etcd first starts');
  return refused('W-04', 'the cluster was bootstrapped before, and this node is not a member');
}

/**
 * W-05, W-06: a voter may only be started on its existing data, and from its settled spec. The settled spec is the container spec for
 * every start after the first. That spec makes etcd exit if the data are missing.
 */
export function mayStartVoter({
  directory,
  spec,
}: {
  directory: DirectoryFacts['state'];
  spec: 'settled' | 'first';
}): Verdict {
  const verdictByState: Record<DirectoryFacts['state'], Verdict> = {
    intact: allowed,
    unknown: unknown('W-05', 'cannot observe the data directory'),
    absent: refused('W-05', 'the data directory is gone: the voter has failed and must be removed, not restarted'),
    empty: refused('W-05', 'the data directory is empty: the voter has failed and must be removed, not restarted'),
  };
  const specVerdict =
    spec === 'settled'
      ? allowed
      : refused('W-06', 'a voter must be restarted from its settled spec, not from the spec of its first start');
  return allOf(verdictByState[directory], specVerdict);
}
