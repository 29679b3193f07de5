import { parseSpec } from '../../components/drift.ts';
import { isSettledSpec } from '../../components/specs/etcd.ts';
import type { EtcdMember, Membership, Observation } from '../../observation.ts';

/**
 * Returns the observation with a membership record added for each of our etcd members that has none. Records go missing when the
 * management etcd is restored from a backup that is older than the member.
 *
 * An unrecorded member counts as ours if it is a voter in sync and its container was started from a settled spec. The settled spec is the
 * container spec for every start after a member's first start.
 */
export function withUnrecordedMembers(observation: Observation): Observation {
  const { etcd, records } = observation;
  if (etcd.state !== 'observed' || records.etcd.state !== 'done') return observation;
  const { memberships } = records.etcd;
  const isListed = (id: string) => etcd.members.some((member) => member.id === id);
  const added = etcd.members.flatMap((member): [string, Membership][] => {
    const { id, node = '' } = member;
    const recorded = memberships[node];
    if (recorded !== undefined && (recorded.memberId === undefined || isListed(recorded.memberId))) return [];
    const directory = directoryOf(member, observation.nodes[node]);
    return directory === undefined ? [] : [[node, { directory, memberId: id, state: 'settled' }]];
  });
  if (added.length === 0) return observation;
  const current = { ...records.etcd, memberships: { ...memberships, ...Object.fromEntries(added) } };
  return { ...observation, records: { ...records, etcd: current } };
}

/** The name of the member's data directory; undefined unless the member is a voter in sync that runs from a settled spec. */
function directoryOf(
  { role, sync }: EtcdMember,
  observedNode: Observation['nodes'][string] | undefined,
): string | undefined {
  if (role !== 'voter' || sync !== 'synced' || observedNode?.state !== 'observed') return undefined;
  const { state, spec = '' } = observedNode.containers.etcd ?? {};
  if (state !== 'running' || !isSettledSpec(spec)) return undefined;
  const dataMount = parseSpec(spec)?.container.mounts.find(({ destination }) => destination === '/var/lib/etcd');
  return dataMount?.source.split('/').at(-1);
}
