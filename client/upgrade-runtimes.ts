import type { RequirementFix } from '../cluster/node-needs/unmet-requirement.ts';
import { CkeError, describeComplaint } from '../cluster/errors.ts';
import { type DrainDeps, drainAndUpgrade } from './drained-node.ts';
import { complaintOf } from './failure.ts';
import { needsDrain, type PreparedNode, type PrepareDeps, prepareNodes } from './prepare-nodes.ts';

const fixKindsOnDrainedNode: RequirementFix['by'][] = ['commands', 'commands on a drained node'];

/**
 * Applies fixes that need a drained node, one node at a time. Stops at the first failure, so that the same problem cannot break a
 * second node.
 */
export async function upgradeRuntimes(
  prepared: PreparedNode[],
  deps: PrepareDeps & DrainDeps,
): Promise<PreparedNode[]> {
  const names = prepared.filter(needsDrain).map(({ node }) => node);
  const question = `Upgrade the container runtime of ${names.join(', ')}? The nodes are drained and upgraded one at a time.`;
  if (names.length === 0 || !(await deps.confirm(question))) return prepared;
  const results = new Map(prepared.map((one) => [one.node, one]));
  const alreadyConfirmed = () => Promise.resolve(true);
  for (const name of names) {
    const upgrade = async () => {
      const [result] = await prepareNodes([name], { ...deps, confirm: alreadyConfirmed }, fixKindsOnDrainedNode);
      if (result === undefined) return;
      results.set(name, result);
      if (result.state === 'unknown' || needsDrain(result)) throw notUpgraded(name);
      // If `boot_taints` are declared, the kubelet has no restart policy, so it stays down when the upgrade restarts Docker. The manager
      // does not start the kubelet either, because the node is paused.
      await deps.run(name, 'docker start kubelet');
    };
    try {
      await drainAndUpgrade(name, upgrade, deps);
    } catch (error) {
      const complaint = complaintOf(error);
      deps.print(describeComplaint(complaint));
      results.set(name, { node: name, ran: results.get(name)?.ran ?? [], state: 'unknown', error: complaint });
      break;
    }
  }
  return [...results.values()];
}

function notUpgraded(node: string): CkeError {
  return new CkeError({
    code: 'NotHealthy',
    message: `${node}: its container runtime could not be upgraded`,
    node,
    fix: `${node} stays drained. Run the upgrade commands on the node, or keep the old runtime; then: cke-client resume --node ${node}`,
    remedy: 'never',
  });
}
