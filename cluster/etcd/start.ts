import {
  conditionOf,
  hasWantedSpec,
  isCrashingOrStuck,
  isRunning,
  mayRecover,
  targetForRunStep,
  targetForStartStep,
} from '../components/rollout/placement.ts';
import type { NodeContainer, Placement } from '../components/rollout/placement.ts';
import { crashLoopBlocker, whyUnproven } from '../components/rollout/rollout.ts';
import { etcdDataRoot, isSettledSpec } from '../components/specs/etcd.ts';
import { workerNodesOf } from '../declaration/nodes.ts';
import type { Blocker } from '../plan.ts';
import { nothing, usableNode, type Contribution, type Facts } from '../reconcile/facts.ts';
import type { Step } from '../reconcile/step.ts';
import { mayStartVoter } from './directory.ts';
import type { RestartEtcdMember } from './etcd-steps.ts';
import { quorum } from './quorum.ts';

/**
 * Starts stopped members, but only if their data directory is intact (W-05, W-06). They are started with the settled spec, which requires
 * existing data and cannot bootstrap a cluster. A member that has lost its directory counts as failed: starting it would lose writes or
 * bootstrap a second cluster. This rule needs no quorum, since starting members can restore the quorum.
 */
export function startStoppedMembers(facts: Facts, members: Placement[]): Contribution {
  const down = members.filter((one) => !isRunning(one.condition) && hasMembership(facts, one));
  const directoryBlockers = down.flatMap((one) => dataDirectoryBlocker(facts, one, members) ?? []);
  const intact = down.filter((one) => dataDirectoryBlocker(facts, one, members) === undefined);
  const unproven = whyUnproven(members);
  // While the wanted spec is failing on another node, let Docker restart the member with its old spec.
  const isLeftToDocker = (one: Placement) => unproven !== undefined && mayRecover(one);
  const toStart = intact.filter(
    (one) => mayStartWithWantedSpec(one) && one.failedStep === undefined && !isLeftToDocker(one),
  );
  return {
    ...nothing,
    steps: toStart.map((one) =>
      unproven !== undefined && mayStartUnchanged(one) ? startUnchanged(one) : startWithWantedSpec(one),
    ),
    blockers: [
      ...directoryBlockers,
      ...intact.filter((one) => !mayStartWithWantedSpec(one) && isCrashingOrStuck(one)).map(crashLoopBlocker),
    ],
  };
}

/**
 * Whether a stopped member's container may be started without being recreated. A container that was created for the member's first start
 * must be recreated: if its data directory has been emptied, it would bootstrap a new cluster (W-06).
 */
export const mayStartUnchanged = (one: NodeContainer): boolean =>
  conditionOf(one.container) === 'stopped' && isSettledSpec(one.container?.spec ?? '');

/** Starts a stopped member with its old spec, while the new one is failing elsewhere or awaits approval. */
export const startUnchanged = (one: NodeContainer): RestartEtcdMember => start(one, 'start');

function start(one: NodeContainer, manner: 'start' | 'settle'): RestartEtcdMember {
  return { kind: 'restart-etcd-member', manner, target: targetForStartStep(one), disruption: 'none' };
}

function hasMembership({ observation }: Facts, { node }: Placement): boolean {
  const { etcd } = observation.records;
  return etcd.state !== 'never' && etcd.memberships[node.name] !== undefined;
}

/**
 * A member that keeps crashing with the wanted spec is left alone, since the same spec would crash again. A crashing member with a
 * different spec is recreated.
 */
function mayStartWithWantedSpec(one: Placement): boolean {
  if (one.condition === 'restarting') return !hasWantedSpec(one);
  return ['absent', 'stopped', 'dead'].includes(one.condition);
}

/**
 * Returns the step that starts a member with the wanted spec. A container that already has this spec and is not dead is only started, so
 * the step names no container id to replace. The activity checks the data directory again.
 */
function startWithWantedSpec(one: Placement): Step {
  const target = targetForRunStep(one);
  const { because } = targetForStartStep(one);
  const keepsContainer = hasWantedSpec(one) && one.condition !== 'dead';
  return {
    kind: 'restart-etcd-member',
    target: keepsContainer ? { node: target.node, because } : target,
    disruption: 'none',
  };
}

function dataDirectoryBlocker(facts: Facts, { node }: Placement, members: Placement[]): Blocker | undefined {
  const seen = usableNode(facts, node.name);
  if (seen === undefined) return undefined;
  const verdict = mayStartVoter({ directory: seen.etcdDirectory, spec: 'settled' });
  if (verdict.kind === 'allowed') return undefined;
  const { etcd } = facts.observation.records;
  const directory = etcd.state === 'never' ? undefined : etcd.memberships[node.name]?.directory;
  const path = `${etcdDataRoot(facts.declaration)}/${directory}`;
  const state = seen.etcdDirectory === 'unknown' ? 'could not be inspected' : `is ${seen.etcdDirectory}`;
  return {
    gate: verdict.rule,
    code: 'QuorumAtRisk',
    node: node.name,
    component: 'etcd',
    because: `the data directory ${path} of the etcd member on ${node.name} ${state}: the member is not started, since an empty voter could lose acknowledged writes`,
    fix: `put the directory back, or ${recoveryAdvice(facts, node.name, members)}`,
  };
}

/**
 * Returns advice for a member that has lost its data. The member can be replaced if the other members form a quorum. Otherwise etcd has to
 * be recovered from a surviving member, or restored from a snapshot.
 */
function recoveryAdvice(facts: Facts, failed: string, members: Placement[]): string {
  const withData = members.filter((one) => {
    const directory = usableNode(facts, one.node.name)?.etcdDirectory;
    return isRunning(one.condition) || (directory !== 'absent' && directory !== 'empty');
  });
  if (withData.length >= quorum(members.length))
    return `replace the machine: cke-client replace ${failed} --with ADDRESS`;
  const survivor = withData.find((one) => usableNode(facts, one.node.name) !== undefined);
  if (survivor)
    return `recover from the data of ${survivor.node.name}: cke-client etcd recover --from ${survivor.node.name}`;
  return 'restore a snapshot: cke-client etcd backups lists the snapshots';
}

/**
 * Starts stopped members that are no longer declared. They count as voters until they are removed, so the quorum may need them. A
 * container that was created for the member's first start is recreated with the settled spec (W-06).
 */
export function startUndeclaredMembers({ declaration, observation, setAside }: Facts): RestartEtcdMember[] {
  const { departing = {}, nodes, records } = observation;
  if (records.etcd.state !== 'done') return [];
  const { memberships } = records.etcd;
  const candidates = [
    ...Object.entries(departing).map(([name, one]) => ({ node: one.node, name, seen: one.seen })),
    ...workerNodesOf(declaration).map((node) => ({ node, name: node.name, seen: nodes[node.name] })),
  ];
  return candidates.flatMap(({ node, name, seen }) => {
    if (seen?.state !== 'observed' || memberships[name]?.state !== 'settled') return [];
    if (mayStartVoter({ directory: seen.etcdDirectory, spec: 'settled' }).kind !== 'allowed') return [];
    if (setAside.some((entry) => entry.node === name && entry.component === 'etcd')) return [];
    const member = { node, container: seen.containers.etcd };
    if (!['absent', 'stopped'].includes(conditionOf(member.container))) return [];
    return [start(member, mayStartUnchanged(member) ? 'start' : 'settle')];
  });
}
