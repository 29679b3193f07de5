import type { EtcdMembershipSpec } from '../components/etcd.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { ClusterRecords, EtcdRecord } from '../observation.ts';
import { addressOf } from './etcd-nodes.ts';

interface MembershipInput {
  declaration: Declaration;
  observation: { records: ClusterRecords };
  node: NodeDeclaration;
}

type Begun = Exclude<EtcdRecord, { state: 'never' }>;

/**
 * How a node's etcd has to be started. The start is `first` during the cluster's bootstrap, or while the node's learner has no data yet.
 * Every later start is `settled`. A settled member can't start on an emptied directory (W-06). Undefined for a node without a membership.
 */
export function etcdMembershipOf({ declaration, observation, node }: MembershipInput): EtcdMembershipSpec | undefined {
  const { etcd } = observation.records;
  if (etcd.state === 'never') return undefined;
  const membership = etcd.memberships[node.name];
  if (membership === undefined || membership.state === 'removed') return undefined;
  const { directory } = membership;
  if (membership.state === 'settled') return { start: 'settled', directory };
  const born = etcd.state === 'started';
  return {
    start: 'first',
    directory,
    token: etcd.token,
    cluster: born ? 'new' : 'existing',
    members: born ? founders(declaration, etcd) : counted(declaration, observation.records, etcd, node),
  };
}

function founders(declaration: Declaration, { memberships }: Begun) {
  return controlPlanes(declaration)
    .filter(({ name }) => memberships[name] !== undefined)
    .map(({ address }) => ({ name: address, address }));
}

/** The `--initial-cluster` of a learner. etcd compares this list with its member list, which includes the learner. */
function counted(declaration: Declaration, records: ClusterRecords, { memberships }: Begun, node: NodeDeclaration) {
  return Object.entries(memberships)
    .filter(([name, { state, memberId }]) => name === node.name || (state !== 'removed' && memberId !== undefined))
    .flatMap(([name]) => addressOf(declaration, records, name) ?? [])
    .map((address) => ({ name: address, address }));
}
