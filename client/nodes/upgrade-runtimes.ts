import type { RequirementFix } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { CkeError, type Complaint, describeComplaint } from '../../cluster/errors.ts';
import { type DrainDeps, drainAndUpgrade } from './drained-node.ts';
import { complaintOf } from '../cli/failure.ts';
import {
  fixesOf,
  needsDrain,
  type PreparedNode,
  type PrepareDeps,
  prepareNodes,
  runCommands,
} from './prepare-nodes.ts';

const fixKindsOnDrainedNode: RequirementFix['by'][] = ['commands', 'commands on a drained node'];

/**
 * Applies fixes that need a drained node, one node at a time. Stops at the first failure, so that the same problem cannot break a
 * second node.
 */
export async function upgradeRuntimes(
  prepared: PreparedNode[],
  deps: PrepareDeps & DrainDeps,
): Promise<PreparedNode[]> {
  const todo = prepared.filter(needsDrain);
  const names = todo.map(({ node }) => node).join(', ');
  const question = `Change the container runtime of ${names}? The nodes are drained and changed one at a time.`;
  if (todo.length === 0 || prepared.some(({ failed }) => failed) || !(await deps.confirm(question))) return prepared;
  const results = new Map(prepared.map((one) => [one.node, one]));
  for (const one of todo) {
    const result = await upgradeNode(one, deps);
    results.set(one.node, result);
    if (result.state !== 'unknown') continue;
    deps.print(describeComplaint(result.error));
    break;
  }
  return [...results.values()];
}

async function upgradeNode(before: PreparedNode, deps: PrepareDeps & DrainDeps): Promise<PreparedNode> {
  const { node } = before;
  const ran = [...before.ran];
  const dryRun = fixesOf(before, ['commands on a drained node']).flatMap(({ commands, harmless = 0 }) =>
    commands.slice(0, harmless),
  );
  const failure = await runCommands({ name: node, ran }, dryRun, deps);
  if (failure !== undefined) {
    const message = `${node}: the dry run failed, so the node stays in service as it is`;
    return { node, ran, ...failure, error: { ...failure.error, message } };
  }
  let after = before;
  const upgrade = async () => {
    const confirm = () => Promise.resolve(true);
    [after = before] = await prepareNodes([node], { ...deps, confirm }, fixKindsOnDrainedNode);
    ran.push(...after.ran);
    if (after.state === 'unknown' || needsDrain(after)) throw notUpgraded(after);
    // If `boot_taints` are declared, the kubelet has no restart policy, so it stays down when the upgrade restarts Docker. The manager
    // does not start the kubelet either, because the node is paused. A change of the cgroup driver removes the kubelet's container.
    return (await deps.run(node, 'docker start kubelet')) === undefined ? 'kubelet started' : 'no kubelet';
  };
  try {
    await drainAndUpgrade(node, upgrade, deps);
    return { ...after, ran };
  } catch (error) {
    const { failed } = after;
    return { node, ran, ...(failed !== undefined && { failed }), state: 'unknown', error: complaintOf(error) };
  }
}

function notUpgraded(result: PreparedNode): CkeError {
  const { node, failed } = result;
  const cause: Partial<Complaint> = result.state === 'unknown' ? result.error : {};
  const got = cause.got ?? cause.message;
  return new CkeError({
    code: 'NotHealthy',
    message: `${node}: its container runtime could not be changed`,
    node,
    ...(got !== undefined && { got }),
    fix: `${node} stays drained. Run the fix’s commands on the node${failed === undefined ? '' : `, from "${failed}" on`}, or keep the old runtime; then: cke-client resume --node ${node}`,
    remedy: 'never',
  });
}
