import { controlPlaneRemovalProblems } from '../../cluster/apply/change-rules.ts';
import { isMinorUpgrade, judgeObservedUpgrade } from '../../cluster/apply/upgrade-rules.ts';
import { validateChange } from '../../cluster/declaration/rules/changes.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { controlPlanes, controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import { quorum } from '../../cluster/etcd/quorum.ts';
import { viewCluster } from '../../cluster/view.ts';
import { voters } from './model/etcd.ts';
import { observe } from './model/observe.ts';
import { newestDeclaration, type World } from './model/world.ts';

/** Whether a new declaration may replace the currently accepted declaration. */
export type Acceptance = (world: World, after: Declaration) => boolean;

/**
 * Accepts a declaration if it has an odd number of control planes (D-01), and if these include a quorum of etcd's current voters
 * (D-04, D-08). This is stricter than `apply` while members are being replaced.
 */
export const keepsVoterQuorum: Acceptance = (world, after) => {
  const newControlPlanes = controlPlaneNames(after);
  const voterNodes = voters(world).map(({ node }) => node);
  if (world.records.etcd.state !== 'done') return keepsControlPlanesDuringBootstrap(world, after);
  const staying = voterNodes.filter((name) => newControlPlanes.includes(name)).length;
  return newControlPlanes.length % 2 === 1 && staying >= quorum(voterNodes.length);
};

/**
 * Runs the checks of `apply` (client/apply/change-rules.ts). Compares the new declaration with the accepted one. If the change removes a control
 * plane or upgrades to another minor version, also checks a fresh observation.
 */
export const passesApplyChecks: Acceptance = (world, proposed) => {
  const accepted = newestDeclaration(world);
  if (controlPlanes(proposed).length % 2 === 0 || !keepsControlPlanesDuringBootstrap(world, proposed)) return false;
  if (validateChange(accepted, proposed).length > 0) return false;
  const newControlPlanes = controlPlaneNames(proposed);
  const removesControlPlane = controlPlaneNames(accepted).some((name) => !newControlPlanes.includes(name));
  if (!removesControlPlane && !isMinorUpgrade(accepted, proposed)) return true;
  const view = viewCluster({ declaration: accepted, revision: world.declarations.length, observation: observe(world) });
  const problems = [
    ...controlPlaneRemovalProblems({ accepted, proposed, etcd: view.etcd }),
    ...judgeObservedUpgrade({ accepted, proposed, view }),
  ];
  return problems.length === 0;
};

/** The set of control planes can't change during etcd's bootstrap. The program reports such a change, and a person has to revert it. */
function keepsControlPlanesDuringBootstrap(world: World, after: Declaration): boolean {
  return (
    world.records.etcd.state === 'done' ||
    controlPlaneNames(after).join() === controlPlaneNames(newestDeclaration(world)).join()
  );
}
