import { minorsAhead, versionOf } from './versions.ts';
import { logTrace, recordViolation, type EtcdDisk, type Host, type ModelMember, type World } from './world.ts';

export function memberOn(world: World, name: string): ModelMember | undefined {
  return world.etcd.members.find(({ node }) => node === name);
}

export const voters = ({ etcd }: World): ModelMember[] => etcd.members.filter(({ role }) => role === 'voter');

/** The data directory of the host's current etcd member. The directory is found by the member's id in etcd's member list. */
export function memberDisk(world: World, name: string): EtcdDisk | undefined {
  const member = memberOn(world, name);
  if (member === undefined) return undefined;
  for (const disk of world.hosts.get(name)?.directories.values() ?? [])
    if (disk.memberId === member.memberId) return disk;
  return undefined;
}

/** Whether the etcd member on the named host is in the member list, has data, and has been running for at least a second. */
export function isMemberUp(world: World, name: string): boolean {
  const host = world.hosts.get(name);
  const container = host?.containers.get('etcd');
  if (host?.power !== 'on' || container?.state !== 'running' || world.now - container.startedAt < 1) return false;
  return memberDisk(world, name)?.content === 'data';
}

const liveMembers = (world: World): string[] =>
  world.etcd.members.map(({ node }) => node).filter((node) => isMemberUp(world, node));

const liveVoters = (world: World): string[] =>
  voters(world)
    .map(({ node }) => node)
    .filter((node) => isMemberUp(world, node));

/** Whether a majority of the voters is up. Allocates no list, because this is the simulation's most often called function. */
export function hasQuorum(world: World): boolean {
  let [live, all] = [0, 0];
  for (const { role, node } of world.etcd.members) {
    if (role !== 'voter') continue;
    all += 1;
    if (isMemberUp(world, node)) live += 1;
  }
  return live > all / 2;
}

export function isSynced(world: World, name: string): boolean {
  const { leader, acknowledged } = world.etcd;
  const disk = memberDisk(world, name);
  if (disk === undefined || leader === undefined || !isMemberUp(world, name)) return false;
  return hasQuorum(world) && disk.index >= acknowledged - 2;
}

/** The data directory that the etcd record names for this host. */
export function recordedDisk(world: World, host: Host): EtcdDisk | undefined {
  const { etcd } = world.records;
  const directory = etcd.state === 'never' ? undefined : etcd.memberships[host.name]?.directory;
  return directory === undefined ? undefined : host.directories.get(directory);
}

/** Simulates the exit of an etcd process: it loses the leadership, and its data if the directory was emptied while it ran. */
export function handleEtcdExit(world: World, host: Host): void {
  for (const disk of host.directories.values())
    if (disk.emptied === 'while running') Object.assign(disk, { content: 'empty', index: 0, emptied: 'no' });
  if (world.etcd.leader === host.name) world.etcd.leader = undefined;
}

/**
 * Simulates one second of etcd: elects a leader, or lets members catch up and commits a write. A commit by a leader that lacks an
 * acknowledged write counts as data loss.
 */
export function tickEtcd(world: World): void {
  const { etcd } = world;
  if (etcd.token === undefined) return;
  if (etcd.leader !== undefined && !isMemberUp(world, etcd.leader)) etcd.leader = undefined;
  if (!hasQuorum(world)) return;
  agreeOnVersion(world);
  if (etcd.leader === undefined) elect(world);
  else commitWrite(world, etcd.leader);
}

/** Once all members are up, sets the cluster version to the oldest version that any member runs. */
function agreeOnVersion(world: World): void {
  const { etcd } = world;
  for (const { node } of etcd.members) if (!isMemberUp(world, node)) return;
  const versions = etcd.members.flatMap(({ node }) => {
    const container = world.hosts.get(node)?.containers.get('etcd');
    return (container && versionOf(world, container)) ?? [];
  });
  const [first] = versions;
  if (first !== undefined)
    etcd.clusterVersion = versions.reduce((oldest, one) => (minorsAhead(one, oldest) < 0 ? one : oldest));
}

/** The leader brings its successor up to date before handing over the leadership. */
export function transferLeadership(world: World, memberId: string): void {
  const { etcd } = world;
  const successor = etcd.members.find((member) => member.memberId === memberId)?.node;
  if (successor === undefined || etcd.leader === undefined || !isMemberUp(world, successor)) return;
  const [from, to] = [etcd.leader, successor].map((name) => memberDisk(world, name));
  if (from !== undefined && to !== undefined) to.index = from.index;
  etcd.leader = successor;
}

/** Picks live voters at random, starting with `including`, until they form a majority. The other members count as slow. */
function randomLiveMajority(world: World, including: string | undefined): string[] {
  const live = shuffled(world, liveVoters(world)).toSorted((a, b) => Number(b === including) - Number(a === including));
  return live.slice(0, Math.floor(voters(world).length / 2) + 1);
}

function elect(world: World): void {
  const electors = randomLiveMajority(world, undefined);
  const raftIndexOf = (name: string) => memberDisk(world, name)?.index ?? 0;
  const [winner] = electors.toSorted((a, b) => raftIndexOf(b) - raftIndexOf(a));
  world.etcd.leader = winner;
  logTrace(world, `etcd: ${winner} leads`);
}

function commitWrite(world: World, leader: string): void {
  const { etcd } = world;
  const leaderDisk = memberDisk(world, leader);
  if (leaderDisk === undefined) return;
  for (const name of liveMembers(world)) {
    const disk = memberDisk(world, name);
    if (disk !== undefined) disk.index = leaderDisk.index;
  }
  if (leaderDisk.index < etcd.acknowledged)
    recordViolation(
      world,
      'P1',
      `writes are lost: the leader committed index ${leaderDisk.index + 1}, but index ${etcd.acknowledged} was already acknowledged`,
    );
  const index = leaderDisk.index + 1;
  for (const name of randomLiveMajority(world, leader)) {
    const disk = memberDisk(world, name);
    if (disk !== undefined) disk.index = index;
  }
  etcd.acknowledged = Math.max(etcd.acknowledged, index);
}

/**
 * Brings a majority of the voters up to date, as committing a membership change does: the change is an entry in the Raft log, so that
 * majority has all earlier entries. The voters that are furthest behind stay behind.
 */
export function replicateToMajority(world: World): void {
  const disks = liveVoters(world)
    .flatMap((name) => memberDisk(world, name) ?? [])
    .toSorted((a, b) => b.index - a.index);
  const latest = disks[0]?.index ?? 0;
  for (const disk of disks.slice(0, Math.floor(voters(world).length / 2) + 1)) disk.index = latest;
}

function shuffled<T>(world: World, items: T[]): T[] {
  return items
    .map((item) => ({ item, at: world.random() }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ item }) => item);
}
