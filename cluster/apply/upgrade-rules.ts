import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { problemAt, type PathStep, type Problem } from '../declaration/problems/problem.ts';
import { versionOfImage } from '../declaration/image-reference.ts';
import { downgradeCode, minorSkippedCode } from '../declaration/rules/changes.ts';
import { compareVersions, minorOf, parseVersion, type Version } from '../declaration/versions/versions.ts';
import type { ClusterView, NodeView } from '../view.ts';
import { machineUpgradeProblems } from './machine-upgrade-problems.ts';
import { isOlderMinor, whySkewTooLarge, type ComponentVersion } from '../upgrades/version-skew.ts';

interface ObservedUpgrade {
  /** The current declaration. */
  accepted: Declaration;
  /** The new declaration, which is being validated. */
  proposed: Declaration;
  view: Pick<ClusterView, 'nodes' | 'leaving' | 'etcd'>;
}

/** A product that is upgraded one minor at a time. Each upgrade must be complete before the next one begins. */
interface Product {
  /** Path of the product's version in the declaration. */
  versionPath: PathStep[];
  versionIn: (declaration: Declaration) => Version | undefined;
  components: readonly Component[];
}

const products: Product[] = [
  {
    versionPath: ['kubernetes_version'],
    versionIn: ({ kubernetes_version }) => parseVersion(kubernetes_version),
    components: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'],
  },
  { versionPath: ['images', 'etcd'], versionIn: ({ images }) => versionOfImage(images.etcd), components: ['etcd'] },
];

/** Whether a change upgrades Kubernetes or etcd to another minor. Only then does the running cluster have to be observed. */
export function isMinorUpgrade(accepted: Declaration, proposed: Declaration): boolean {
  return minorVersionChanges(accepted, proposed).length > 0;
}

function minorVersionChanges(accepted: Declaration, proposed: Declaration): { versionPath: PathStep[]; to: Version }[] {
  return products.flatMap(({ versionPath, versionIn }) => {
    const [from, to] = [versionIn(accepted), versionIn(proposed)];
    return to === undefined || (from && minorOf(from) === minorOf(to)) ? [] : [{ versionPath, to }];
  });
}

/**
 * Refuses an upgrade to the next minor until the running cluster has completed the previous upgrade (S-01 to S-03, S-05). The check runs
 * before the declaration is accepted, because an upgrade can't be rolled back.
 *
 * Nodes that are leaving the cluster still write to the same etcd, so they are checked too if they can be observed. The upgrade is refused
 * if a leaving control plane is or may be an etcd voter and can't be observed.
 */
export function judgeObservedUpgrade({ accepted, proposed, view }: ObservedUpgrade): Problem[] {
  const { nodes, leaving = [] } = view;
  const declaredAndLeavingVoters = [...nodes, ...leaving.filter((node) => mayVote(node, view))];
  const unobserved = declaredAndLeavingVoters.filter(
    ({ role, reachable }) => role === 'control-plane' && reachable !== 'yes',
  );
  const running = [...nodes, ...leaving].flatMap(componentVersionsOn);
  const skew = minorVersionChanges(accepted, proposed).flatMap(({ versionPath, to }) => {
    const names = unobserved.map(({ name }) => name).join(', ');
    if (unobserved.length > 0)
      return versionSkewProblem(versionPath, to, {
        want: 'every control plane reachable',
        hint:
          `${names} can’t be observed, and may run a version that is too old; ` +
          `for the cause and a fix, run cke-client why ${unobserved[0]?.name}`,
      });
    const because = whySkewTooLarge(to, running)?.because;
    if (because === undefined) return [];
    const want = `every control plane at ${minorOf({ ...to, minor: to.minor - 1 })} or later`;
    return versionSkewProblem(versionPath, to, { want, hint: `${because}; wait until the previous upgrade is done` });
  });
  return [...skew, ...machineUpgradeProblems({ accepted, proposed, view })];
}

function mayVote({ name }: NodeView, { etcd }: Pick<ObservedUpgrade['view'], 'etcd'>): boolean {
  if (etcd.state !== 'observed') return true;
  return etcd.members.some(({ node, role }) => node === name && role === 'voter');
}

/**
 * Allows a return to an older version (removes the downgrade error from `problems`) if no component runs the newer version yet. For
 * example, the newer version may not exist, or the upgrade may never have been approved. Every control plane must be observable, because an
 * upgrade starts with the API servers and etcd: an unreachable control plane may already run the newer version. The error stays if any
 * component is newer than the version in the new declaration.
 */
export function allowRevertOfUnusedVersion(
  problems: Problem[],
  { proposed, view }: Omit<ObservedUpgrade, 'accepted'>,
): Problem[] {
  const allControlPlanesObserved = view.nodes.every(
    ({ role, reachable }) => role !== 'control-plane' || reachable === 'yes',
  );
  const presentOn = ({ components, ...node }: NodeView) =>
    componentVersionsOn({ ...node, components: components.filter(({ state }) => state !== 'absent') });
  const running = [...view.nodes, ...(view.leaving ?? [])].flatMap(presentOn);
  const revertible = products.filter(({ versionIn, components }) => {
    const to = versionIn(proposed);
    const instances = running.filter(({ component }) => components.includes(component));
    return allControlPlanesObserved && to !== undefined && instances.every(({ version }) => isNoNewer(version, to));
  });
  const paths = revertible.map(({ versionPath }) => problemAt(versionPath, '', { code: '', want: '', hint: '' }).path);
  return problems.filter(({ code, path }) => code !== downgradeCode || !paths.includes(path));
}

/**
 * Removes the error about a skipped Kubernetes minor from `problems` if every API server is at most one minor behind the new declaration.
 * In that case the cluster skips nothing: it already runs a newer version than the accepted declaration specifies, and the new declaration
 * catches up (see `api-server-downgrade.ts`).
 */
export function allowSkipIfAlreadyUpgraded(
  problems: Problem[],
  { proposed, view }: Omit<ObservedUpgrade, 'accepted'>,
): Problem[] {
  const to = parseVersion(proposed.kubernetes_version);
  const controlPlanes = view.nodes.filter(({ role }) => role === 'control-plane');
  const isWithinOneMinor = (node: NodeView) => {
    const server = node.components.find(({ component }) => component === 'kube-apiserver');
    const current = parseVersion(server?.version ?? '');
    return current !== undefined && to !== undefined && !isOlderMinor(current, { ...to, minor: to.minor - 1 });
  };
  if (!controlPlanes.every(isWithinOneMinor)) return problems;
  return problems.filter(({ code, path }) => code !== minorSkippedCode || path !== '/kubernetes_version');
}

/**
 * Allows an etcd downgrade by one minor (removes its error from `problems`) if the older etcd can read the data of all members (S-04). That
 * is the case if a downgrade was enabled in etcd, or if the upgrade was never completed: etcd converts its data only once all members run
 * the newer minor. A crashing member does not report the version of its data. That member's data counts as unconverted if another member
 * is in sync and still runs the older minor.
 */
export function allowSafeEtcdDowngrade(
  problems: Problem[],
  { accepted, proposed, view: { etcd, nodes } }: ObservedUpgrade,
): Problem[] {
  const [from, to] = [accepted, proposed].map(({ images }) => versionOfImage(images.etcd));
  if (!isOlderMinor(to, from) || etcd.state !== 'observed') return problems;
  const isNoNewerMinor = (version = '') => {
    const parsed = parseVersion(version);
    return to !== undefined && parsed !== undefined && !isOlderMinor(to, parsed);
  };
  const nodesOnOldMinor = nodes
    .flatMap(componentVersionsOn)
    .flatMap(({ node, component, version }) => (component === 'etcd' && isNoNewerMinor(version) ? [node] : []));
  const isUpgradeIncomplete = etcd.members.some(
    ({ node, sync }) => sync === 'synced' && nodesOnOldMinor.includes(node),
  );
  const hasReadableData = ({ dataVersion }: { dataVersion?: string }) =>
    dataVersion === undefined ? isUpgradeIncomplete : isNoNewerMinor(dataVersion);
  if (!etcd.members.every(hasReadableData)) return problems;
  return problems.filter(({ code, path }) => code !== downgradeCode || path !== '/images/etcd');
}

function isNoNewer(version: string | undefined, to: Version): boolean {
  const parsed = parseVersion(version ?? '');
  return parsed !== undefined && compareVersions(parsed, to) <= 0;
}

function componentVersionsOn({ name, components }: ClusterView['nodes'][number]): ComponentVersion[] {
  return components.map(({ component, version }) => ({ node: name, component, version }));
}

function versionSkewProblem(versionPath: PathStep[], to: Version, finding: { want: string; hint: string }): Problem[] {
  return [problemAt(versionPath, `${to.major}.${to.minor}.${to.patch}`, { code: 'version-skew', ...finding })];
}
