/** One member's view of the cluster. */
export interface MemberListView {
  /** Name of the node whose member reported this view. */
  from: string;
  clusterId: string;
  members: { id: string; name: string; peerUrls: string[]; role: 'voter' | 'learner' }[];
}

export type Agreement = { kind: 'agreed' } | { kind: 'disagreed'; because: string };

/** I-14: all views must show the same cluster and the same members, so that two clusters are never mistaken for one. */
export function compareMemberLists(views: readonly MemberListView[]): Agreement {
  const [first, ...others] = views;
  if (first === undefined) return { kind: 'disagreed', because: 'no member list could be read' };
  for (const other of others) {
    if (other.clusterId !== first.clusterId)
      return {
        kind: 'disagreed',
        because: `${first.from} belongs to cluster ${first.clusterId} and ${other.from} to cluster ${other.clusterId}: there are two clusters`,
      };
    if (membershipKey(other) !== membershipKey(first))
      return {
        kind: 'disagreed',
        because: `${first.from} lists ${describeMembers(first)}, and ${other.from} lists ${describeMembers(other)}`,
      };
  }
  return { kind: 'agreed' };
}

/** Returns a string for comparing member lists. It omits names, which change without a membership change, e.g. when a learner starts. */
function membershipKey({ members }: MemberListView): string {
  const lines = members.map(({ id, peerUrls, role }) => `${id} ${role} ${[...peerUrls].toSorted().join(',')}`);
  return lines.toSorted().join('\n');
}

function describeMembers({ members }: MemberListView): string {
  return members.map(({ id, name, role }) => `${name || id} (${role})`).join(', ');
}
