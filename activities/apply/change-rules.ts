import { lostMachinesProblems, controlPlaneRemovalProblems } from '../../cluster/apply/change-rules.ts';
import { changesFrozenFields, frozenFieldProblems } from '../../cluster/apply/frozen-kubelet.ts';
import {
  isMinorUpgrade,
  judgeObservedUpgrade,
  allowSkipIfAlreadyUpgraded,
  allowSafeEtcdDowngrade,
  allowRevertOfUnusedVersion,
} from '../../cluster/apply/upgrade-rules.ts';
import { downgradeCode, validateChange, minorSkippedCode } from '../../cluster/declaration/rules/changes.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { validateEnrolment, type OtherCluster } from '../../cluster/declaration/rules/enrolment.ts';
import { controlPlanes, controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import { parseAcceptedDeclaration } from '../../cluster/declaration/parse/parse.ts';
import type { Problem } from '../../cluster/declaration/problems/problem.ts';
import type { ClusterView } from '../../cluster/view.ts';
import type { StoredDeclaration } from '../store/declarations.ts';
import type { Store } from '../store/store.ts';

export interface DeclarationChange {
  /** The current declaration; undefined if the cluster has none yet. */
  accepted: Declaration | undefined;
  /** The proposed declaration. */
  proposed: Declaration;
  /** Names of the control planes whose machines are permanently lost. Their loss has cost etcd its quorum. */
  lost?: readonly string[] | undefined;
}

/** The data sources of the change rules. `view` and `operation` are called only when a rule needs them. */
export interface ChangeDeps {
  store: Pick<Store, 'declarations' | 'records'>;
  view(): Promise<ClusterView>;
  /** Whether an operation is changing the cluster. */
  operation(): Promise<'running' | 'none'>;
}

/**
 * Returns the reasons to refuse a change, or an empty list if the change may be accepted. The rules check the old and the new declaration,
 * the other clusters, and the running cluster.
 */
export async function findChangeProblems(
  deps: ChangeDeps,
  { accepted, proposed, lost }: DeclarationChange,
): Promise<Problem[]> {
  const clusterConflicts = validateEnrolment(proposed, await otherClusters(deps.store, proposed.name));
  if (accepted === undefined) return clusterConflicts;
  const staticProblems = [
    ...validateChange(accepted, lost ? withRollingReplace(proposed) : proposed),
    ...clusterConflicts,
  ];
  const remaining = await allowSafeVersionChanges(deps, staticProblems, { accepted, proposed });
  return [...remaining, ...(await observedProblems(deps, { accepted, proposed, lost }))];
}

/** Returns the new control planes that have no declared SSH host key. This is a pure function. */
export function newControlPlanesWithoutHostKey({
  accepted,
  proposed,
}: Pick<DeclarationChange, 'accepted' | 'proposed'>): NodeDeclaration[] {
  const existingAddresses = new Set(accepted && controlPlanes(accepted).map(({ address }) => address));
  return controlPlanes(proposed).filter(
    ({ ssh, address }) => ssh.host_key === undefined && !existingAddresses.has(address),
  );
}

/**
 * Sets `rolling_replace`, which disables the rule that a majority of the control planes must stay. Used when machines are lost, because
 * `lostMachinesProblems` checks the change in that case.
 */
function withRollingReplace(proposed: Declaration): Declaration {
  return { ...proposed, update_strategy: { ...proposed.update_strategy, rolling_replace: true } };
}

/**
 * Removes the problems about a downgrade or a skipped minor version, if the versions that are actually running make the change safe.
 * A downgrade stays refused while an operation is running, because the operation may start the newer version.
 */
async function allowSafeVersionChanges(
  deps: ChangeDeps,
  staticProblems: Problem[],
  { accepted, proposed }: { accepted: Declaration; proposed: Declaration },
): Promise<Problem[]> {
  if (!staticProblems.some(({ code }) => code === downgradeCode || code === minorSkippedCode)) return staticProblems;
  const [operation, view] = await Promise.all([deps.operation(), deps.view()]);
  const problems = allowSkipIfAlreadyUpgraded(staticProblems, { proposed, view });
  const remaining = allowSafeEtcdDowngrade(allowRevertOfUnusedVersion(problems, { proposed, view }), {
    accepted,
    proposed,
    view,
  });
  if (operation === 'none') return remaining;
  return problems.map((problem) => (remaining.includes(problem) ? problem : { ...problem, hint: pauseFirstHint }));
}

const pauseFirstHint =
  'a downgrade is still possible, but a running operation may start the newer version: ' +
  'run cke-client pause --reason "…", apply again, then run cke-client resume';

/**
 * Returns the problems that can only be found by observing the running cluster. They concern removed control planes, minor upgrades, and
 * fields that a running kubelet can't change.
 */
async function observedProblems(
  deps: ChangeDeps,
  { accepted, proposed, lost }: DeclarationChange & { accepted: Declaration },
): Promise<Problem[]> {
  const proposedControlPlanes = new Set(controlPlaneNames(proposed));
  const removesControlPlane = controlPlanes(accepted).some(({ name }) => !proposedControlPlanes.has(name));
  if (!removesControlPlane && !isMinorUpgrade(accepted, proposed) && !changesFrozenFields({ accepted, proposed }))
    return [];
  const view = await deps.view();
  return [
    ...(lost
      ? lostMachinesProblems({ accepted, proposed, view, lost })
      : controlPlaneRemovalProblems({ accepted, proposed, etcd: view.etcd })),
    ...judgeObservedUpgrade({ accepted, proposed, view }),
    ...frozenFieldProblems({ accepted, proposed, view }),
  ];
}

/** Returns the machines of all other clusters. This includes machines that are no longer declared but have not been cleaned up yet. */
async function otherClusters(
  { declarations, records }: Pick<Store, 'declarations' | 'records'>,
  name: string,
): Promise<OtherCluster[]> {
  const others = (await declarations.clusters()).filter((cluster) => cluster !== name);
  return Promise.all(
    others.map(async (cluster) => {
      const [latest, { nodes = {} }] = await Promise.all([declarations.get(cluster, 'latest'), records.all(cluster)]);
      const enrolled = Object.entries(nodes).map(([node, { address }]) => ({ name: node, address }));
      return { cluster, nodes: [...declaredNodes(latest), ...enrolled] };
    }),
  );
}

function declaredNodes(latest: StoredDeclaration | undefined): OtherCluster['nodes'] {
  const parsed = parseAcceptedDeclaration(latest ?? { text: '' });
  return parsed.outcome === 'opened' ? parsed.declaration.nodes : [];
}
