import type { EtcdMembershipSpec } from '../../components/definition.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import type { ClusterRecords, EtcdRecord } from '../../observation.ts';
import { addressOf } from '../etcd-nodes.ts';

interface MembershipInput {
  declaration: Declaration;
  observation: { records: ClusterRecords };
  node: NodeDeclaration;
}

type StartedEtcdRecord = Exclude<EtcdRecord, { state: 'never' }>;

/**
 * Returns how a node's etcd member has to be started, or undefined if the node has no member. `start` is `first` during the cluster's
 * bootstrap, or while the member is a learner without data. Afterwards `start` is `settled`: the member must use its existing data, and
 * can't start if its directory was emptied (rule W-06 in docs/reference/rules.md).
 */
export function etcdMembershipOf({ declaration, observation, node }: MembershipInput): EtcdMembershipSpec | undefined {
  const { etcd } = observation.records;
  if (etcd.state === 'never') return undefined;
  const membership = etcd.memberships[node.name];
  if (membership === undefined || membership.state === 'removed') return undefined;
  const { directory } = membership;
  if (membership.state === 'settled') return { start: 'settled', directory };
  const isBootstrap = etcd.state === 'started';
  return {
    start: 'first',
    directory,
    token: etcd.token,
    cluster: isBootstrap ? 'new' : 'existing',
    members: isBootstrap
      ? initialMembers(declaration, etcd)
      : initialClusterOfLearner(declaration, observation.records, etcd, node),
  };
}

function initialMembers(declaration: Declaration, { memberships }: StartedEtcdRecord) {
  return controlPlanes(declaration)
    .filter(({ name }) => memberships[name] !== undefined)
    .map(({ address }) => ({ name: address, address }));
}

/** The `--initial-cluster` of a learner. etcd compares this list with its member list, which includes the learner. */
function initialClusterOfLearner(
  declaration: Declaration,
  records: ClusterRecords,
  { memberships }: StartedEtcdRecord,
  node: NodeDeclaration,
) {
  return Object.entries(memberships)
    .filter(([name, { state, memberId }]) => name === node.name || (state !== 'removed' && memberId !== undefined))
    .flatMap(([name]) => addressOf(declaration, records, name) ?? [])
    .map((address) => ({ name: address, address }));
}
