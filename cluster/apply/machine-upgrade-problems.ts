import { shortList } from '../components/drift-text.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { kubernetesMinorFacts } from '../declaration/versions/minors.ts';
import { nodeNamed } from '../declaration/nodes.ts';
import { problemAt, type Problem } from '../declaration/problems/problem.ts';
import { minorOf, parseVersion } from '../declaration/versions/versions.ts';
import { requirementsOf } from '../nodes/needs/requirements.ts';
import { requiredRuntimesText, oldRuntimes, oldRuntimeTexts } from '../nodes/needs/old-runtimes.ts';
import type { ClusterView, NodeView } from '../view.ts';

interface Upgrade {
  /** The current declaration. */
  accepted: Declaration;
  /** The new declaration, which is being validated. */
  proposed: Declaration;
  view: Pick<ClusterView, 'nodes'>;
}

/**
 * Refuses an upgrade that the nodes' container runtime or cgroup version does not support. The check has to run before the upgrade begins:
 * kubelets are upgraded last, and by then the API servers can't be downgraded any more.
 */
export function machineUpgradeProblems(upgrade: Upgrade): Problem[] {
  return [...runtimeProblems(upgrade), ...cgroupProblems(upgrade)];
}

/** Refuses the upgrade if a node's container runtime is too old for the new kubelet. The kubelet would start no pods there. */
function runtimeProblems({ accepted, proposed, view }: Upgrade): Problem[] {
  const refusesOldRuntimes = ({ kubernetes_version: version }: Declaration) =>
    kubernetesMinorFacts(version).oldRuntimeSupport === 'refused';
  if (refusesOldRuntimes(accepted) || !refusesOldRuntimes(proposed)) return [];
  const staying = view.nodes.filter(({ name }) => nodeNamed(proposed, name) !== undefined);
  const withUnknownRuntime = staying.filter(
    ({ runtime, components }) => runtime === undefined && hasKubelet(components),
  );
  const reasons = [
    ...oldRuntimeTexts(oldRuntimes(staying)),
    ...(withUnknownRuntime.length > 0
      ? [
          `${shortList(withUnknownRuntime.map(({ name }) => name))}: Kubernetes does not report which container runtime runs there`,
        ]
      : []),
  ];
  if (reasons.length === 0) return [];
  const finding = { code: 'old-runtime', want: `${requiredRuntimesText} on every node`, hint: reasons.join('\n') };
  return [problemAt(['kubernetes_version'], proposed.kubernetes_version, finding)];
}

function hasKubelet(components: NodeView['components']): boolean {
  return components.some(
    ({ component, state }) => component === 'kubelet' && state !== 'absent' && state !== 'unknown',
  );
}

/**
 * Refuses the upgrade if a node has cgroup version 1 and its new kubelet needs version 2. This check finds nothing if the
 * running Kubernetes release already refuses cgroup version 1 by default, because `cgroupVersion` is then no longer observed.
 */
function cgroupProblems({ proposed, view }: Upgrade): Problem[] {
  const refused = view.nodes.filter(({ name, cgroupVersion }) => {
    const node = cgroupVersion === '1' ? nodeNamed(proposed, name) : undefined;
    return node !== undefined && requirementsOf(proposed, node).cgroup === 'only version 2';
  });
  const version = parseVersion(proposed.kubernetes_version);
  if (refused.length === 0 || version === undefined) return [];
  const names = shortList(refused.map(({ name }) => name));
  const finding = {
    code: 'cgroup-version',
    want: 'cgroup version 2 on every node, or failCgroupV1: false in the configuration of kubelet',
    hint:
      `cgroup version 1 on ${names}: kubelet ${minorOf(version)} does not start there unless failCgroupV1 is false. ` +
      'Run cke-client nodes prepare with this file to get the command that boots these nodes with cgroup version 2',
  };
  return [problemAt(['kubernetes_version'], proposed.kubernetes_version, finding)];
}
