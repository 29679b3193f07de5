import { nodeAt } from '../../../cluster/declaration/nodes.ts';
import type { ComponentSpec } from '../../../cluster/components/spec.ts';
import { hasQuorum, memberOn } from './etcd.ts';
import { cachedVersionOfImage, minorsAhead } from './versions.ts';
import { newestDeclaration, recordViolation, type EtcdDisk, type Host, type ModelMember, type World } from './world.ts';

/** The result of starting etcd: it is up, it exits with the error message in `message`, or its data directory is missing. */
export type MemberStart = { state: 'up' } | { state: 'ends'; message: string } | { state: 'no directory' };

/** Simulates starting etcd on a data directory: the process either comes up or exits with etcd's error message. */
export function startMember(world: World, host: Host, spec: ComponentSpec): MemberStart {
  const directory = spec.container.mounts
    .find(({ destination }) => destination === '/var/lib/etcd')
    ?.source.split('/')
    .at(-1);
  const disk = directory === undefined ? undefined : host.directories.get(directory);
  if (disk === undefined) return { state: 'no directory' };
  const { clusterVersion } = world.etcd;
  const version = cachedVersionOfImage(spec.container.image);
  if (clusterVersion && version && minorsAhead(clusterVersion, version) > 0)
    return exitsWith('cluster version is newer than the version of this member');
  if (disk.content === 'data') {
    const listed = world.etcd.members.some(({ memberId }) => memberId === disk.memberId);
    return listed ? { state: 'up' } : exitsWith('the member has been permanently removed from the cluster');
  }
  const flag = (name: string) =>
    spec.container.command.find((one) => one.startsWith(`--${name}=`))?.slice(name.length + 3);
  const token = flag('initial-cluster-token');
  if (token === undefined) return exitsWith('couldn’t find local name in the initial cluster configuration');
  if (flag('initial-cluster-state') === 'existing') return join(world, host, disk, token);
  const isMember = world.etcd.token === token && memberOn(world, host.name) !== undefined;
  const hasRunBefore = disk.memberId !== '';
  if (isMember && hasRunBefore && hasQuorum(world)) return exitsWith('member has already been bootstrapped');
  if (hasRunBefore && world.records.etcd.state === 'done')
    recordViolation(world, 'W-05', `the voter on ${host.name} came up on an emptied directory`);
  bootstrapEtcdCluster(world, token, flag('initial-cluster') ?? '');
  Object.assign(disk, { content: 'data', memberId: `${token}/${host.name}`, token, index: 0, emptied: 'no' });
  return { state: 'up' };
}

/**
 * Joins a cluster that already lists the member. With `--initial-cluster-state=existing`, even a voter that has lost its data comes
 * back under its old id (W-06).
 */
function join(world: World, host: Host, disk: EtcdDisk, token: string): MemberStart {
  const member = memberOn(world, host.name);
  if (world.etcd.token !== token || member === undefined)
    return exitsWith('couldn’t find local name in the initial cluster configuration');
  if (!hasQuorum(world)) return exitsWith('could not get cluster response from its members');
  if (member.role === 'voter')
    recordViolation(world, 'W-05', `the voter on ${host.name} came up on an empty directory`);
  Object.assign(member, { started: 'yes' });
  Object.assign(disk, { content: 'data', memberId: member.memberId, token, index: 0, emptied: 'no' });
  return { state: 'up' };
}

const exitsWith = (message: string): MemberStart => ({ state: 'ends', message });

function bootstrapEtcdCluster(world: World, token: string, initialCluster: string): void {
  const { etcd } = world;
  if (etcd.token === token) return;
  if (etcd.token !== undefined)
    recordViolation(world, 'one cluster', 'a second etcd cluster was founded beside the first');
  const declaration = newestDeclaration(world);
  const members = initialCluster.split(',').flatMap((entry) => {
    const node = nodeAt(declaration, entry.split('=')[0] ?? '');
    return node === undefined ? [] : [newMember({ node: node.name, memberId: `${token}/${node.name}`, role: 'voter' })];
  });
  Object.assign(etcd, { token, members, leader: undefined, acknowledged: 0, authentication: 'disabled' });
}

export function newMember({ node, memberId, role }: Pick<ModelMember, 'node' | 'memberId' | 'role'>): ModelMember {
  return { node, memberId, role, started: role === 'voter' ? 'yes' : 'no' };
}
