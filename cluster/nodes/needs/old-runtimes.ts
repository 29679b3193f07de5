import { shortList } from '../../components/drift-text.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { minorRefusingOldRuntimes, kubernetesMinorFacts } from '../../declaration/versions/minors.ts';
import type { Observation } from '../../observation.ts';
import { advice, fixLines, type RequirementFix } from './unmet-requirement.ts';
import { systemFromDisplayName, upgradeContainerd } from './packages.ts';

/**
 * A node's container runtime and operating system as its kubelet reports them, e.g. `containerd://1.7.24` and `Debian GNU/Linux 13
 * (trixie)`.
 */
export interface NodeRuntimeInfo {
  name: string;
  runtime?: string;
  system?: string;
}

/** A group of nodes that have the same operating system and old versions of the same container runtime. */
export interface OldRuntime {
  nodes: string[];
  /** Such as `containerd 1.7.24, 1.7.27`. */
  runtime: string;
  /** Such as `Debian GNU/Linux 13 (trixie)`. */
  system: string;
  /** How to upgrade the runtime on one node. */
  cure: RequirementFix;
}

/** Text for messages: the runtime versions that report their cgroup driver to the kubelet. */
export const requiredRuntimesText = 'containerd 2 or CRI-O 1.28, or newer';

/** Whether a container runtime, such as `containerd://1.7.24`, is too old to report its cgroup driver to the kubelet. */
export function isOldRuntime(runtime: string): boolean {
  const [, name, major = '', minor = ''] = /^(containerd|cri-o):\/\/v?(\d+)\.(\d+)/.exec(runtime) ?? [];
  if (name === undefined) return false;
  return name === 'containerd' ? Number(major) < 2 : Number(major) === 1 && Number(minor) < 28;
}

/** Old runtimes, grouped by runtime and system. */
export function oldRuntimes(nodes: readonly NodeRuntimeInfo[]): OldRuntime[] {
  const old = nodes.flatMap(({ name: node, runtime = '', system = 'an unknown system' }) => {
    const [name = '', version = ''] = runtime.split(/:\/\/v?/);
    return isOldRuntime(runtime) ? [{ node, name, version, system }] : [];
  });
  const groups = Map.groupBy(old, ({ name, system }) => `${name} on ${system}`);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { name, system } = first;
    const versions = [...new Set(group.map(({ version }) => version))];
    const cure = name === 'containerd' ? upgradeContainerd(systemFromDisplayName(system)) : upgradeCriO;
    return [{ nodes: group.map(({ node }) => node), runtime: `${name} ${shortList(versions)}`, system, cure }];
  });
}

const upgradeCriO = advice('install the CRI-O release that matches the node’s Kubernetes minor version');

/** The old runtimes on the declared nodes. Empty if the declared version of Kubernetes still fully supports old runtimes. */
export function deprecatedRuntimes({ declaration, observation }: ObservedCluster): OldRuntime[] {
  const { kubernetes } = observation;
  if (
    kubernetes.state !== 'observed' ||
    kubernetesMinorFacts(declaration.kubernetes_version).oldRuntimeSupport === 'works'
  )
    return [];
  const declared = new Set(declaration.nodes.map(({ name }) => name));
  return oldRuntimes(kubernetes.nodes.filter(({ name }) => declared.has(name)));
}

interface ObservedCluster {
  declaration: Declaration;
  observation: Pick<Observation, 'kubernetes'>;
}

/** Heading of the warning about old runtimes that still work, but that a later Kubernetes version refuses. */
export const deprecatedRuntimesTitle = `Container runtimes that Kubernetes ${minorRefusingOldRuntimes} refuses`;

/** The command that upgrades all old runtimes. It drains one node at a time and runs the upgrade commands on that node. */
export const upgradeCommand = 'cke-client nodes prepare cluster.yaml --upgrade-runtime';

/**
 * Describes each group of nodes with its upgrade commands. If any group can be upgraded automatically, `upgradeCommand` is listed last.
 */
export function oldRuntimeTexts(old: readonly OldRuntime[]): string[] {
  const canAutoUpgrade = old.some(({ cure }) => cure.by !== 'person');
  return [
    ...old.map(oldRuntimeText),
    ...(canAutoUpgrade ? [`to drain and upgrade the nodes one at a time: ${upgradeCommand}`] : []),
  ];
}

function oldRuntimeText({ nodes, runtime, system, cure }: OldRuntime): string {
  const subject = nodes.length === 1 ? `${shortList(nodes)} has` : `${nodes.length} nodes have`;
  const names = nodes.length === 1 ? '' : `: ${shortList(nodes)}`;
  return [`${subject} ${runtime} on ${system}${names}`, ...fixLines(cure).map((line) => `    ${line}`)].join('\n');
}
