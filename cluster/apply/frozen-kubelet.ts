import { canonicalJson } from '../canonical.ts';
import { shortList } from '../components/drift-text.ts';
import { criSocketOf } from '../components/specs/kubelet-config.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { flagValue } from '../declaration/extra-args.ts';
import { optionsOf, poolOf } from '../declaration/pools.ts';
import { problemAt, type PathStep, type Problem } from '../declaration/problems/problem.ts';
import type { ConfigDocument } from '../declaration/service-options.ts';
import { runtimeOf } from '../nodes/needs/cgroup-driver.ts';
import type { ClusterView, NodeView } from '../view.ts';
import { crashLoopRestarts } from '../components/rollout/placement.ts';

interface FrozenField {
  field: string;
  /** Command-line flag that sets the same value, and overrides the field. */
  flag: string;
  /** The kubelet's value when neither the field nor the flag is set. */
  kubeletDefault: string;
}

/**
 * Frozen fields: kubelet settings that can't change while the kubelet runs, because its pods were started with the old values. (The
 * original Cybozu CKE keeps the old values of these fields instead of refusing the change.)
 */
const frozenFields: FrozenField[] = [
  { field: 'kubeletCgroups', flag: 'kubelet-cgroups', kubeletDefault: 'nothing' },
  { field: 'systemCgroups', flag: 'system-cgroups', kubeletDefault: 'nothing' },
  { field: 'cgroupRoot', flag: 'cgroup-root', kubeletDefault: 'nothing' },
  { field: 'cgroupsPerQOS', flag: 'cgroups-per-qos', kubeletDefault: 'true' },
  { field: 'cgroupDriver', flag: 'cgroup-driver', kubeletDefault: 'the container runtime’s driver' },
  { field: 'cpuManagerPolicy', flag: 'cpu-manager-policy', kubeletDefault: 'none' },
  { field: 'topologyManagerPolicy', flag: 'topology-manager-policy', kubeletDefault: 'none' },
  { field: 'qosReserved', flag: 'qos-reserved', kubeletDefault: 'nothing' },
  { field: 'systemReservedCgroup', flag: 'system-reserved-cgroup', kubeletDefault: 'nothing' },
  { field: 'kubeReservedCgroup', flag: 'kube-reserved-cgroup', kubeletDefault: 'nothing' },
];

/** A frozen field whose value would change on a node that is in both the old and the new declaration. */
interface FrozenChange {
  node: string;
  field: string;
  /** Path of the changed field in the declaration. */
  steps: PathStep[];
  from: string;
  to: string;
}

interface DeclarationChange {
  /** The current declaration. */
  accepted: Declaration;
  /** The new declaration, which is being validated. */
  proposed: Declaration;
}

/** Whether a change touches a frozen field of any node. Only then do kubelets have to be observed. */
export function changesFrozenFields(change: DeclarationChange): boolean {
  return frozenChanges(change).length > 0;
}

/**
 * Refuses a new value for a frozen field while the kubelet is running or might be running. A kubelet that is not running starts with the
 * new value, as in Cybozu CKE. A kubelet counts as not running if it was never started, is stopped, or is in a crash loop (which the old
 * value may have caused).
 */
export function frozenFieldProblems({
  view,
  ...change
}: DeclarationChange & { view: Pick<ClusterView, 'nodes'> }): Problem[] {
  const stopped = new Set(view.nodes.filter(isKubeletStopped).map(({ name }) => name));
  const refused = frozenChanges(change).filter(({ node }) => !stopped.has(node));
  const groups = Map.groupBy(refused, ({ steps, from, to }) => canonicalJson([steps, from, to]));
  return [...groups.values()].flatMap((changes) => {
    const [first] = changes;
    return first === undefined ? [] : [refusal(first, shortList(changes.map(({ node }) => node)))];
  });
}

function refusal({ steps, field, from, to }: FrozenChange, nodes: string): Problem {
  const hint =
    `${field} cannot change from ${from} to ${to} on the running kubelet of ${nodes}, whose pods were started with the old value: drain the node and ` +
    'stop its kubelet first (cke-client pause --node NAME --reason TEXT), or remove the node and add it again; ' +
    'to change all nodes, move them one by one into a pool that has the new value';
  return problemAt(steps, to, { code: 'frozen-field', want: from, hint });
}

function frozenChanges({ accepted, proposed }: DeclarationChange): FrozenChange[] {
  const before = new Map(accepted.nodes.map((node) => [node.name, node]));
  return proposed.nodes.flatMap((node, index) => {
    const old = before.get(node.name);
    if (old === undefined) return [];
    const [current, wanted] = [optionsOf(accepted, old).kubelet, optionsOf(proposed, node).kubelet];
    // With containerd, the node itself is checked: no kubelet starts with a driver other than that of the pods (`cgroupDriverConflict`).
    const isDriverChecked = [current, wanted].every((kubelet) => runtimeOf(criSocketOf(kubelet)) === 'containerd');
    return frozenFields.flatMap((frozenField) => {
      if (frozenField.field === 'cgroupDriver' && isDriverChecked) return [];
      const from = declaredValue(current, frozenField) ?? frozenField.kubeletDefault;
      const to = declaredValue(wanted, frozenField) ?? frozenField.kubeletDefault;
      if (from === to) return [];
      const steps =
        old.pool === node.pool
          ? declarationPathOf({ accepted, proposed }, node, frozenField)
          : ['nodes', index, 'pool'];
      return [{ node: node.name, field: frozenField.field, steps, from, to }];
    });
  });
}

interface KubeletSettings {
  extra_args: string[];
  config?: ConfigDocument;
}

function declaredValue({ extra_args, config }: KubeletSettings, { field, flag }: FrozenField): string | undefined {
  const value = flagValue(extra_args, flag) ?? config?.[field];
  if (value === undefined || value === '') return undefined;
  return typeof value === 'string' ? value : canonicalJson(value);
}

/** Path of the field in the declaration: in the node's pool, or in the options of all nodes. */
function declarationPathOf(
  { accepted, proposed }: DeclarationChange,
  node: NodeDeclaration,
  frozenField: FrozenField,
): PathStep[] {
  const layers = [accepted, proposed].flatMap((declaration) => poolOf(declaration, node)?.kubelet ?? []);
  const inPool = layers.some((kubelet) => declaredValue(kubelet, frozenField) !== undefined);
  const index = proposed.pools.findIndex(({ name }) => name === node.pool);
  const parentPath: PathStep[] = inPool ? ['pools', index, 'kubelet'] : ['options', 'kubelet'];
  const isFlag = flagValue(optionsOf(proposed, node).kubelet.extra_args, frozenField.flag) !== undefined;
  return isFlag ? [...parentPath, 'extra_args'] : [...parentPath, 'config', frozenField.field];
}

const stoppedStates = ['absent', 'created', 'exited', 'dead', 'restarting'];

function isKubeletStopped({ components }: NodeView): boolean {
  const kubelet = components.find(({ component }) => component === 'kubelet');
  if (kubelet === undefined) return false;
  const isCrashing = (kubelet.restarts ?? 0) >= crashLoopRestarts && kubelet.health !== 'healthy';
  return stoppedStates.includes(kubelet.state) || isCrashing;
}
