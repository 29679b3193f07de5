import { controlPlanes } from '../../../cluster/declaration/nodes.ts';
import { quorum } from '../../../cluster/etcd/quorum.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { crashContainer } from './engine.ts';
import { hasQuorum, isSynced, memberDisk, replicateToMajority, voters } from './etcd.ts';
import { newMember } from './etcd-process.ts';
import {
  hostOf,
  isReachable,
  newestDeclaration,
  logTrace,
  recordViolation,
  type ModelMember,
  type World,
} from './world.ts';

/** Before a membership change, the model's etcd checks only for a quorum and a leader, as if strict-reconfig-check were off. */
function throwUnlessQuorum(world: World): void {
  if (hasQuorum(world) && world.etcd.leader !== undefined) return;
  throw new CkeError({ code: 'EtcdUnavailable', message: 'etcd does not answer', remedy: 'retry' });
}

export function addLearner(world: World, node: string): ModelMember {
  throwUnlessQuorum(world);
  if (world.etcd.members.some((member) => member.role === 'learner'))
    recordViolation(world, 'I-04', `a second learner was added, on ${node}`);
  const unsynced = voters(world).filter((voter) => !isSynced(world, voter.node));
  if (unsynced.length > 0)
    recordViolation(
      world,
      'I-06',
      `a learner was added while ${unsynced.map((one) => one.node).join(', ')} is out of sync`,
    );
  world.nextId += 1;
  const member = newMember({ node, memberId: `member-${world.nextId}`, role: 'learner' });
  world.etcd.members.push(member);
  return member;
}

export function promote(world: World, memberId: string): void {
  throwUnlessQuorum(world);
  const member = world.etcd.members.find((one) => one.memberId === memberId);
  if (member === undefined || member.role === 'voter') return;
  const index = memberDisk(world, member.node)?.index ?? 0;
  if (member.started === 'no' || index < world.etcd.acknowledged - 1000)
    recordViolation(
      world,
      'I-07',
      `the learner on ${member.node} was promoted at index ${index} of ${world.etcd.acknowledged}`,
    );
  const before = voters(world);
  const synced = before.filter((voter) => isSynced(world, voter.node)).length;
  if (before.length > 1 && synced < quorum(before.length + 1))
    recordViolation(world, 'P2', `a learner was promoted with ${synced} of ${before.length} voters in sync`);
  member.role = 'voter';
}

/**
 * Removes a member. For a voter, checks that etcd keeps its quorum (P2) and still tolerates one more failure (P3, I-03). `declaration`
 * is the one that the removal was planned for: a newer one may be accepted while the request is on its way.
 */
export function remove(world: World, memberId: string, declaration = newestDeclaration(world)): void {
  throwUnlessQuorum(world);
  const member = world.etcd.members.find((one) => one.memberId === memberId);
  if (member === undefined) return;
  if (member.role === 'voter') checkVoterRemoval(world, member, controlPlanes(declaration).length);
  replicateToMajority(world);
  world.etcd.members = world.etcd.members.filter((one) => one !== member);
  if (world.etcd.leader === member.node) world.etcd.leader = undefined;
  const host = hostOf(world, member.node);
  const container = host.containers.get('etcd');
  if (container?.state === 'running' && host.power === 'on')
    crashContainer(world, host, container, 'the member has been permanently removed from the cluster');
  logTrace(world, `etcd: ${member.node} is no longer a member`);
}

function checkVoterRemoval(world: World, member: ModelMember, declaredCount: number): void {
  const remaining = voters(world).filter((voter) => voter !== member);
  const synced = remaining.filter((voter) => isSynced(world, voter.node)).length;
  const needed = quorum(remaining.length);
  const message = `the member on ${member.node} was removed with ${synced} of ${remaining.length} others in sync`;
  if (remaining.length === 0 || synced < needed) recordViolation(world, 'P2', message);
  const isShrinkingBelowThree = remaining.length < 3 && declaredCount < 3;
  // An unreachable member counts as failed, because it can't report its own state.
  const healthy = isSynced(world, member.node) && isReachable(hostOf(world, member.node));
  if (healthy && synced - 1 < needed && !isShrinkingBelowThree) recordViolation(world, 'P3', message);
}
