import type { EtcdMember } from '../observation.ts';
import { addressOf } from './etcd-nodes.ts';
import { nothing, type Facts, type PlanningRule } from '../reconcile/facts.ts';
import { endpointsChangeText, endpointsIn, sameEndpoints } from '../resources/endpoint-slice.ts';
import { isUndeclaredMember } from './membership/undeclared-member.ts';

/**
 * Points the Service kube-system/cke-etcd at the voters that are in sync. Learners, and members that are out of sync or can't be observed,
 * are listed as not ready. Members that will be removed are listed as terminating. While no member is ready, the endpoints are left
 * unchanged.
 */
export const etcdEndpoints: PlanningRule = (facts) => {
  const { etcd, kubernetes } = facts.observation;
  if (etcd.state !== 'observed' || kubernetes.state !== 'observed' || kubernetes.etcdEndpoints === undefined)
    return nothing;
  const before = kubernetes.etcdEndpoints;
  const members: AddressedMember[] = etcd.members.flatMap((member) => {
    const address = addressOfMember(facts, member);
    return address === undefined ? [] : [{ address, member }];
  });
  const syncedVoters = members.filter(isSyncedVoter);
  const leaving = syncedVoters.filter(({ member }) => isUndeclaredMember(facts, member));
  // If half or more of the synced voters are leaving, the leaving voters stay ready: clients need them until their replacements are ready.
  const draining = leaving.length * 2 < syncedVoters.length ? leaving : [];
  const readyMembers = syncedVoters.filter((one) => !draining.includes(one));
  const ready = addressesOf(readyMembers);
  const notReady = addressesOf(members.filter((one) => !readyMembers.includes(one)));
  const wanted = endpointsIn({ ready, notReady, draining: addressesOf(draining) });
  if (ready.length === 0 || sameEndpoints(before, wanted)) return nothing;
  const because = endpointsChangeText(before, wanted);
  return { ...nothing, steps: [{ kind: 'update-etcd-endpoints', ...wanted, because, disruption: 'none' }] };
};

interface AddressedMember {
  address: string;
  member: EtcdMember;
}

const addressesOf = (members: AddressedMember[]): string[] => members.map(({ address }) => address);

const isSyncedVoter = ({ member: { role, sync } }: AddressedMember): boolean => role === 'voter' && sync === 'synced';

function addressOfMember({ declaration, observation }: Facts, { node }: EtcdMember): string | undefined {
  return node === undefined ? undefined : addressOf(declaration, observation.records, node);
}
