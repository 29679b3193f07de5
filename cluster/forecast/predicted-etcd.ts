import { peerUrl } from '../components/specs/etcd.ts';
import { controlPlanes, nodeNamed } from '../declaration/nodes.ts';
import type { EtcdMember, EtcdRecord, Membership } from '../observation.ts';
import { predictContainerRunning, predictContainerRemoved } from './predicted-nodes.ts';
import type { Draft } from './predicted-nodes.ts';

/** Seconds for which a predicted member is assumed to have been stable: more than any rule requires. */
const stableSeconds = 3_600;

const predictedMember = (node: string, address: string, role: EtcdMember['role']): EtcdMember => ({
  id: `predicted-${node}`,
  name: address,
  peerUrls: [peerUrl(address)],
  role,
  node,
  sync: 'synced',
  leader: 'follower',
  sinceSeconds: stableSeconds,
  alarms: [],
});

/** Predicts a newly bootstrapped etcd: every control plane has a voter, whose container still has the spec of its first start. */
export function predictEtcdBootstrap(draft: Draft): void {
  const { declaration, observation } = draft;
  const controlPlaneNodes = controlPlanes(declaration);
  const etcdRecord = (state: Membership['state']): Extract<EtcdRecord, { state: 'done' | 'started' }> => ({
    state: 'done',
    token: 'predicted',
    memberships: Object.fromEntries(
      controlPlaneNodes.map(({ name }) => [name, { directory: 'predicted', memberId: `predicted-${name}`, state }]),
    ),
  });
  observation.records.etcd = etcdRecord('first-start');
  for (const { name } of controlPlaneNodes) predictContainerRunning(draft, name, 'etcd');
  observation.records.etcd = etcdRecord('settled');
  const members = controlPlaneNodes.map(({ name, address }) => predictedMember(name, address, 'voter'));
  observation.etcd = { state: 'observed', clusterId: 'predicted', members, authentication: 'disabled' };
}

export function predictMemberAdded(draft: Draft, name: string): void {
  const node = nodeNamed(draft.declaration, name);
  if (node === undefined) return;
  setMembership(draft, name, { directory: 'predicted', memberId: `predicted-${name}`, state: 'first-start' });
  changeMembers(draft, (members) => [
    ...members.filter((one) => one.node !== name),
    predictedMember(name, node.address, 'learner'),
  ]);
  predictContainerRunning(draft, name, 'etcd');
}

export function predictMemberSettled(draft: Draft, name: string): void {
  const membership = predictedMembership(draft, name);
  if (membership === undefined) return;
  setMembership(draft, name, { ...membership, state: 'settled' });
  predictContainerRunning(draft, name, 'etcd');
}

export function predictEtcdAuthEnabled({ observation }: Draft): void {
  const { etcd } = observation;
  if (etcd.state === 'observed') observation.etcd = { ...etcd, authentication: 'enabled' };
}

export function predictMemberPromoted(draft: Draft, id: string): void {
  changeMembers(draft, (members) => members.map((one) => (one.id === id ? { ...one, role: 'voter' as const } : one)));
}

export function predictMemberRemoved(draft: Draft, id: string, name: string): void {
  const membership = predictedMembership(draft, name);
  changeMembers(draft, (members) => members.filter((one) => one.id !== id));
  if (membership !== undefined) setMembership(draft, name, { ...membership, state: 'removed' });
}

export function predictMemberRetired(draft: Draft, name: string): void {
  const { records } = draft.observation;
  if (records.etcd.state === 'never') return;
  const { [name]: _gone, ...memberships } = records.etcd.memberships;
  records.etcd = { ...records.etcd, memberships };
  predictContainerRemoved(draft, name, 'etcd');
}

function changeMembers({ observation }: Draft, change: (members: EtcdMember[]) => EtcdMember[]): void {
  const { etcd } = observation;
  if (etcd.state !== 'observed') return;
  const members = change(etcd.members).map((one) => ({ ...one, sinceSeconds: stableSeconds }));
  observation.etcd = { ...etcd, members };
}

function predictedMembership({ observation }: Draft, name: string): Membership | undefined {
  const { etcd } = observation.records;
  return etcd.state === 'never' ? undefined : etcd.memberships[name];
}

function setMembership({ observation: { records } }: Draft, name: string, membership: Membership): void {
  if (records.etcd.state === 'never') return;
  records.etcd = { ...records.etcd, memberships: { ...records.etcd.memberships, [name]: membership } };
}
