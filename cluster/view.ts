import { componentsOf } from './components/component-spec.ts';
import { components, type Component } from './components/component.ts';
import { imageFromSpecLabel } from './components/image-from-label.ts';
import type { Declaration, NodeDeclaration } from './declaration/declaration.ts';
import { parseImageReference } from './declaration/image-reference.ts';
import type { EncryptionRecord } from './encryption/key-change.ts';
import type { Complaint } from './errors.ts';
import { memoByIdentity } from './memo.ts';
import { whyNotObserved } from './observation.ts';
import type {
  ClusterRecords,
  ContainerObservation,
  KubernetesNode,
  Observation,
  UnreachableNode,
} from './observation.ts';
import { viewReboots, type RebootView } from './maintenance/reboot.ts';
import { isOpenOrFailed, viewRepairs, type RepairView } from './maintenance/repair.ts';
import { deprecatedRuntimes, type OldRuntime } from './nodes/needs/old-runtimes.ts';
import type { DnsHealth, NetworkHealth } from './resources/built-in/pod-health.ts';
import { driftOnNode } from './components/rollout/node-drift.ts';
import { wantedSpec } from './components/rollout/wanted-spec.ts';

/** Summary of an observation, small enough for a Temporal payload. The commands `status`, `nodes` and `why` print it. */
export interface ClusterView {
  at: string;
  cluster: string;
  revision: number;
  nodes: NodeView[];
  /** Nodes that are not declared any more, and are not cleaned up yet; absent when there are none. */
  leaving?: NodeView[];
  etcd: EtcdView;
  kubernetes: 'observed' | { because: string };
  /** How many DNS pods are ready; absent when Kubernetes could not be observed. */
  dns?: DnsHealth;
  /** How many pods of the declared pod network are ready; absent with `network: none`, and when Kubernetes could not be observed. */
  network?: NetworkHealth;
  /** How Secrets are encrypted; absent when that is not recorded. */
  encryption?: EncryptionRecord;
  /** Container runtimes that lose support under the declared version of Kubernetes; absent when there are none. */
  oldRuntimes?: OldRuntime[];
  /** Nodes that are to be rebooted, and machines that are to be repaired or whose repair failed; absent when there are none. */
  reboots?: RebootView[];
  repairs?: RepairView[];
  /** Set while a person has paused reboots or repairs. */
  rebootPause?: NonNullable<ClusterRecords['rebootPause']>;
  repairPause?: NonNullable<ClusterRecords['repairPause']>;
}

export interface NodeView {
  name: string;
  address: string;
  role: 'control-plane' | 'worker';
  /**
   * For an unreachable node, `because` is the error message together with the fix. `error` holds the same message and fix as separate
   * fields; it is absent if the node was not queried.
   */
  reachable: 'yes' | { because: string; error?: Pick<Complaint, 'code' | 'message' | 'fix'> };
  ready: 'true' | 'false' | 'unknown';
  kubeletVersion?: string;
  /** Container runtime for pods, such as `containerd://1.7.24`. */
  runtime?: string;
  /** Name of the operating system, such as `Debian GNU/Linux 13 (trixie)`. */
  system?: string;
  /** Cgroup version, `1` or `2`. Present only if a Kubernetes upgrade may depend on the cgroup version. */
  cgroupVersion?: string;
  components: ComponentView[];
}

export interface ComponentView {
  component: Component;
  state: ContainerObservation['state'] | 'absent' | 'unknown';
  upSeconds: number;
  /** `healthy`, `absent`, `unknown`, or the health state followed by its reason. */
  health: string;
  /** Tag of the image that the container was created from. */
  version?: string;
  /** How the container differs from the declaration; absent when it matches. */
  drift?: string;
  restarts?: number;
  lastLog?: string[];
}

export type EtcdView = { state: 'unobservable'; because: string } | { state: 'observed'; members: EtcdMemberView[] };

interface EtcdMemberView {
  node: string;
  id: string;
  role: string;
  /** `synced`, `unsynced` or `unknown`. */
  sync: string;
  /** `leader`, `follower` or `unknown`. */
  leader: string;
  /** The oldest version of etcd that can read the member's data; absent when the member did not report it. */
  dataVersion?: string;
}

/** Summarises an observation. Pure. */
export function viewCluster(input: {
  declaration: Declaration;
  revision: number;
  observation: Observation;
}): ClusterView {
  const { declaration, revision, observation } = input;
  const { kubernetes, departing = {} } = observation;
  const { rebootPause, repairPause } = observation.records;
  const oldRuntimes = deprecatedRuntimes({ declaration, observation });
  const reboots = viewReboots({ declaration, observation });
  const repairs = viewRepairs({ declaration, observation }).filter(isOpenOrFailed);
  const leaving = Object.values(departing).map(({ node, seen }) => viewDepartingNode({ node, seen, observation }));
  return {
    at: observation.at,
    cluster: declaration.name,
    revision,
    nodes: declaration.nodes.map((node) => viewNode({ declaration, node, observation })),
    ...(leaving.length > 0 && { leaving }),
    etcd: viewEtcd(observation),
    kubernetes: kubernetes.state === 'observed' ? 'observed' : { because: kubernetes.because },
    ...(kubernetes.state === 'observed' && kubernetes.dns && { dns: kubernetes.dns }),
    ...(kubernetes.state === 'observed' && kubernetes.network && { network: kubernetes.network }),
    ...(observation.records.encryption && { encryption: observation.records.encryption }),
    ...(oldRuntimes.length > 0 && { oldRuntimes }),
    ...(reboots.length > 0 && { reboots }),
    ...(repairs.length > 0 && { repairs }),
    ...(rebootPause && { rebootPause }),
    ...(repairPause && { repairPause }),
  };
}

interface NodeInput {
  declaration: Declaration;
  node: NodeDeclaration;
  observation: Observation;
}

function viewNode({ declaration, node, observation }: NodeInput): NodeView {
  const seen = observation.nodes[node.name];
  const declared = componentsOf(declaration, node);
  return {
    ...viewMachine({ node, seen, observation }),
    components: [...declared, ...leftoverComponents(seen, declared)].map((component) => {
      if (seen?.state !== 'observed') return { component, state: 'unknown', upSeconds: 0, health: 'unknown' };
      const container = seen.containers[component];
      if (container === undefined) return { component, state: 'absent', upSeconds: 0, health: 'absent' };
      const wanted = declared.includes(component)
        ? wantedSpec({ declaration, observation, node }, component)
        : undefined;
      const drift = wanted && driftOnNode(wanted, container.spec);
      return viewContainer(component, container, drift);
    }),
  };
}

function whyNotReachable(seen: UnreachableNode | undefined): Exclude<NodeView['reachable'], 'yes'> {
  const because = whyNotObserved(seen);
  if (seen === undefined) return { because };
  const { code, because: message, fix } = seen;
  return { because, error: { code, message, ...(fix !== undefined && { fix }) } };
}

/** Returns the components that still have a container on the node but no longer belong to its role. They are shown until removed. */
function leftoverComponents(seen: Observation['nodes'][string] | undefined, declared: Component[]): Component[] {
  if (seen?.state !== 'observed') return [];
  return components.filter((one) => !declared.includes(one) && seen.containers[one]?.spec !== undefined);
}

interface ObservedNodeInput {
  node: NodeDeclaration;
  seen: Observation['nodes'][string] | undefined;
  observation: Observation;
}

/** Summarises a node that is no longer declared and awaits cleanup. Its components have no wanted spec, so no drift is shown. */
function viewDepartingNode({ node, seen, observation }: ObservedNodeInput): NodeView {
  const containers = seen?.state === 'observed' ? components.map((one) => [one, seen.containers[one]] as const) : [];
  return {
    ...viewMachine({ node, seen, observation }),
    components: containers.flatMap(([component, container]) =>
      container === undefined ? [] : [viewContainer(component, container, undefined)],
    ),
  };
}

function viewMachine({ node, seen, observation }: ObservedNodeInput): Omit<NodeView, 'components'> {
  const nodeObject = kubernetesNode(observation, node.name);
  return {
    name: node.name,
    address: node.address,
    role: node.control_plane ? 'control-plane' : 'worker',
    reachable: seen?.state === 'observed' ? 'yes' : whyNotReachable(seen),
    ready: nodeObject?.ready ?? 'unknown',
    ...(nodeObject && { kubeletVersion: nodeObject.kubeletVersion }),
    ...(nodeObject?.runtime !== undefined && { runtime: nodeObject.runtime }),
    ...(nodeObject?.system !== undefined && { system: nodeObject.system }),
    ...(seen?.state === 'observed' && seen.cgroupVersion !== undefined && { cgroupVersion: seen.cgroupVersion }),
  };
}

function viewContainer(
  component: Component,
  container: ContainerObservation,
  drift: string | undefined,
): ComponentView {
  const tag = parseImageReference(imageFromSpecLabel(container.spec) ?? '')?.tag;
  return {
    component,
    state: container.state,
    upSeconds: container.upSeconds,
    health: container.health.state === 'healthy' ? 'healthy' : `${container.health.state}: ${container.health.because}`,
    ...(tag !== undefined && { version: tag }),
    ...(drift !== undefined && { drift }),
    ...(container.restarts !== undefined && { restarts: container.restarts }),
    ...(container.lastLog && { lastLog: container.lastLog }),
  };
}

function viewEtcd({ etcd }: Observation): EtcdView {
  if (etcd.state === 'unobservable') return etcd;
  return {
    state: 'observed',
    members: etcd.members.map(({ id, node, name, role, sync, leader, dataVersion }) => ({
      node: node ?? (name || 'not started'),
      id,
      role,
      sync,
      leader,
      ...(dataVersion !== undefined && { dataVersion }),
    })),
  };
}

const nodesByName = memoByIdentity((nodes: KubernetesNode[]) => new Map(nodes.map((node) => [node.name, node])));

/** The Node object of a declared node, when Kubernetes could be observed. */
export function kubernetesNode({ kubernetes }: Observation, name: string): KubernetesNode | undefined {
  return kubernetes.state === 'observed' ? nodesByName(kubernetes.nodes).get(name) : undefined;
}
