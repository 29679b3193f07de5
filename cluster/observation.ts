import type { IssuedCertificate } from './certificates/certificate.ts';
import type { ReissueOrder } from './certificates/expiry.ts';
import type { ApprovedRequest } from './certificates/signing-request.ts';
import type { Component } from './components/component.ts';
import type { EncryptionRecord } from './encryption/key-change.ts';
import type { ErrorCode } from './errors.ts';
import type { Endpoints } from './resources/endpoint-slice.ts';
import type { ResourceFindings } from './resources/user/findings.ts';
import type { NodeDeclaration } from './declaration/declaration.ts';
import type { Taint } from './declaration/service-options.ts';
import type { DnsHealth, NetworkHealth } from './resources/built-in/pod-health.ts';

/** Result of one observation of a cluster. Whatever could not be observed is marked as unknown, never left out. */
export interface Observation {
  /** When the observation began, RFC 3339. */
  at: string;
  /** By node name; every declared node has an entry. */
  nodes: Record<string, NodeObservation>;
  etcd: EtcdObservation;
  kubernetes: KubernetesObservation;
  /** Records from the management etcd, in which this program stores its own state. */
  records: ClusterRecords;
  /** Nodes that are still in `records.nodes` but are not declared any more, by name; absent when there are none. */
  departing?: Record<string, DepartingNode>;
}

/**
 * A node that was removed from the declaration. `node` is its declaration at the time it was last prepared. `seen` is its current state.
 */
export interface DepartingNode {
  node: NodeDeclaration;
  seen: NodeObservation;
}

export type NodeObservation = UnreachableNode | ObservedNode;

export interface UnreachableNode {
  state: 'unreachable';
  code: ErrorCode;
  /** Set if the node is not known to be down: it answers too slowly, or the bastion in front of it fails. */
  kind?: 'slow' | 'bastion';
  /** Why the node is unreachable, as a sentence for the operator. */
  because: string;
  /** The fix that the error suggests. */
  fix?: string;
}

/** Why a node could not be observed, with the fix, as one sentence. */
export function whyNotObserved(node: UnreachableNode | undefined): string {
  if (node === undefined) return 'it was not part of the observation';
  return node.fix === undefined ? node.because : `${node.because} (${node.fix})`;
}

export interface ObservedNode {
  state: 'observed';
  /** Our containers, by component. A missing key means that the component has no container. */
  containers: Partial<Record<Component, ContainerObservation>>;
  /**
   * Result of the preflight check: `passed`, a list of unmet requirements, or `unknown`. An observation does not run the check. It
   * reports `passed` if the node has this cluster's file container (the helper container that reads and writes the node's files),
   * because that container is created only after the check has passed.
   */
  preflight: 'unknown' | 'passed' | string[];
  /** State of the node's etcd data directory. Only read if etcd is not running on the node, or if no bootstrap is recorded. */
  etcdDirectory: 'unknown' | 'absent' | 'empty' | 'intact';
  /** For each component with damaged files at the last check, a sentence that describes the damage; absent when no files are damaged. */
  damage?: Partial<Record<Component, string>>;
  /** Set while the node lacks the CNI programs that could not be installed before its kubelet started. */
  cniPrograms?: 'missing';
  /** Cgroup version, `1` or `2`; only read if an upgrade may depend on it. */
  cgroupVersion?: string;
}

export interface ContainerObservation {
  id: string;
  state: 'created' | 'running' | 'restarting' | 'exited' | 'paused' | 'dead' | 'removing';
  /** Seconds since the container was started, if it is running. */
  upSeconds: number;
  /** The container's ComponentSpec as canonical JSON, read from a label; undefined when the container is not ours. */
  spec?: string;
  /** Fencing epoch of the operation that created the container, read from a label. */
  epoch: number;
  certificates: IssuedCertificate[];
  health: Health;
  /** How often Docker has restarted the container; only read while the container is not running steadily. */
  restarts?: number;
  exitCode?: number;
  /** Last log lines; only read while the container is not running steadily. */
  lastLog?: string[];
}

export type Health =
  { state: 'healthy' } | { state: 'unhealthy'; because: string } | { state: 'unknown'; because: string };

export type EtcdObservation =
  | { state: 'unobservable'; because: string }
  | {
      state: 'observed';
      clusterId: string;
      members: EtcdMember[];
      authentication: 'enabled' | 'disabled' | 'unknown';
    };

/**
 * An etcd member, as described by the member list and by the member's own responses. Ids are decimal strings, because they exceed 2^53.
 */
export interface EtcdMember {
  id: string;
  /** Empty for a member that was added but never started. */
  name: string;
  peerUrls: string[];
  role: 'voter' | 'learner';
  /** The node whose address is in the member's peer URL. */
  node?: string;
  sync: 'synced' | 'unsynced' | 'unknown';
  /** Why `sync` is not `synced`. */
  because?: string;
  leader: 'leader' | 'follower' | 'unknown';
  version?: string;
  /** The oldest version of etcd that can read the member's data; only read to check an upgrade or downgrade. */
  dataVersion?: string;
  /** Applied raft index of the member. */
  appliedIndex?: string;
  /**
   * Seconds for which the member has been continuously in sync, or continuously out of sync. For a member in sync, the count also
   * restarts when the member list changes, or after a long gap between two observations.
   */
  sinceSeconds?: number;
  alarms: string[];
}

export type KubernetesObservation =
  | { state: 'unobservable'; because: string }
  | {
      state: 'observed';
      nodes: KubernetesNode[];
      /** Addresses behind the Service default/kubernetes. */
      apiEndpoints: Endpoints;
      /** Addresses behind the Service kube-system/cke-etcd; absent if they were not observed. */
      etcdEndpoints?: Endpoints;
      /** Built-in objects that are missing or differ, by `kind/namespace/name`, with the reason. */
      outdatedObjects: { key: string; because: string }[];
      /** Findings about the Kubernetes objects that users have declared; absent when there are no such objects. */
      resources?: ResourceFindings;
      /** CertificateSigningRequests that await their certificate; absent when there are none. */
      approvedRequests?: ApprovedRequest[];
      /** How many DNS pods are ready; absent when DNS was not observed. */
      dns?: DnsHealth;
      /** Absent with `network: none`. */
      network?: NetworkHealth;
      /** Pods that have to be evicted, by node name. Covers nodes that are leaving or being drained. */
      podsToEvict?: Record<string, string[]>;
    };

export interface KubernetesNode {
  name: string;
  ready: 'true' | 'false' | 'unknown';
  /** When `ready` last changed, RFC 3339; absent before the kubelet's first report. */
  readySince?: string;
  /** Message of the kubelet's Ready condition. */
  readyMessage: string;
  schedulable: 'yes' | 'no';
  labels: Record<string, string>;
  annotations: Record<string, string>;
  taints: Taint[];
  podCidr?: string;
  /** Number of volumes that are still attached for the node's pods; absent when there are none. */
  volumesInUse?: number;
  kubeletVersion: string;
  /** Container runtime for pods, such as `containerd://1.7.24`; absent before the kubelet's first report. */
  runtime?: string;
  /** Name of the operating system, such as `Debian GNU/Linux 13 (trixie)`. */
  system?: string;
}

/** What the management etcd stores about a cluster, besides its declarations. */
export interface ClusterRecords {
  etcd: EtcdRecord;
  /** Node attributes that we set and therefore may remove, by node name. */
  ownedAttributes: Record<string, OwnedAttributes>;
  /** Text of the CNI configuration that was installed, by node name. */
  cniConfigurations: Record<string, string>;
  /** How to reach each node, including nodes that are no longer declared. Written by the step `prepare-nodes`; absent if not recorded. */
  nodes?: Record<string, EnrolledNode>;
  /** Drains that have begun, by node name. */
  drains?: Record<string, DrainRecord>;
  /** Paused nodes, by name: reconcile changes nothing on them. */
  leases?: Record<string, NodeLease>;
  /** Requested reboots, by node. */
  reboots?: Record<string, RebootRecord>;
  /** Set while a person has paused reboots: no new reboot begins. */
  rebootPause?: { by: string; because: string; at: string };
  /** Repairs by machine address. A finished repair is kept until a person deletes it. */
  repairs?: Record<string, RepairRecord>;
  /** Set while a person has paused repairs: no new repair begins. */
  repairPause?: { by: string; because: string; at: string };
  /** How Secrets are encrypted; absent for a cluster that was created before this was recorded. */
  encryption?: EncryptionRecord;
  /** People's requests to renew certificates; absent when there are none. */
  rotations?: ReissueOrder[];
  /** Certificates that a running container has reloaded, by component and node. */
  takenUp?: Partial<Record<Component, Record<string, ReloadedCertificates>>>;
}

/** Certificates that a container has reloaded since it started. They are newer than the certificates listed in the container's label. */
export interface ReloadedCertificates {
  containerId: string;
  certificates: IssuedCertificate[];
}

/** What is needed to reach and clean a node after it has left the declaration. */
export type EnrolledNode = Pick<NodeDeclaration, 'address' | 'user' | 'control_plane' | 'ssh'>;

/** A node that is paused: by a person, or by a command that works on it. */
export interface NodeLease {
  /** Who paused the node. */
  holder: string;
  /** Set if `nodes prepare --drain` has paused the node. */
  kind?: 'runtime-change';
  because: string;
  /** RFC 3339. */
  at: string;
}

/** Why and until when a reboot or repair is postponed, after an attempt was abandoned. */
export interface Postponement {
  /** Number of abandoned attempts. */
  times: number;
  /** Why the last attempt was abandoned. */
  because: string;
  /** Earliest time for the next attempt, RFC 3339. */
  until: string;
  /** Set when the next attempt is unlikely to succeed unless a person acts. */
  needs?: 'person';
}

export interface RebootRecord {
  /** Who requested the reboot, e.g. `alice@bastion`, and when (RFC 3339). The oldest request is handled first. */
  by: string;
  at: string;
  /**
   * Set once the reboot command was sent. `at` is the time of the command, and `bootId` is the boot id before the command. `askedAt` is
   * the time when we last checked whether the machine has rebooted.
   */
  begun?: { at: string; bootId: string; askedAt?: string };
  /**
   * Set when the reboot was postponed. `told` is set if the machine received the reboot command but did not seem to reboot; it holds the
   * command's time and the boot id before it. If the boot id changes later, the machine did reboot and is not rebooted again.
   */
  postponed?: Postponement & { told?: { at: string; bootId: string } };
}

/** A request to repair a machine. */
export interface RepairRequest {
  /** Address of the machine, whether it is a node of the cluster or not. */
  address: string;
  /** `machineType` and `operation` select the steps in `repair.repair_procedures`. */
  machineType: string;
  operation: string;
  /** Serial number of the machine; only for display. */
  serial?: string;
  /** Who requested the repair: a person such as `alice@bastion`, or the name of an inventory. */
  by: string;
  source: 'person' | 'inventory';
}

export interface RepairRecord extends RepairRequest {
  /** When the repair was requested, RFC 3339. The oldest request is handled first. */
  at: string;
  /** Index of the current repair step: the step whose command has begun, or else the next step to run. */
  step: number;
  /**
   * Start and end time of the current step's command. `endedAt` is absent while the command runs, and stays absent if the Temporal worker
   * crashed during the command.
   */
  command?: { at: string; endedAt?: string };
  /**
   * Set when the current step is run a second time. This happens if the Temporal worker crashed during the step's command, and the machine
   * was still unhealthy afterwards.
   */
  repeated?: 'step';
  /** When the health check last reported that the machine is not healthy. */
  unhealthyAt?: string;
  postponed?: Postponement;
  /** Set once the repair has ended. */
  over?: { result: 'succeeded' | 'failed' | 'cancelled'; at: string; because: string };
}

/** Why a node is drained: the node leaves the cluster, its kubelet is upgraded, or the node is rebooted or repaired. */
export type DrainPurpose = 'departure' | 'upgrade' | 'reboot' | 'repair';

export interface DrainRecord {
  /** Absent in records written by older releases. */
  purpose?: DrainPurpose;
  /** Whether the node was schedulable before the drain. A node that a person had cordoned stays cordoned after the drain. */
  before?: 'schedulable' | 'cordoned';
  /** When the drain began, RFC 3339. */
  since: string;
  /** When eviction of the pods was last attempted, RFC 3339. */
  at: string;
  /** Pods that could not be evicted in the last attempt, with the API server's reasons. */
  refused: { pod: string; because: string }[];
  /** Number of eviction attempts; absent in records written by older releases. */
  asked?: number;
}

/**
 * Record of the bootstrap of a cluster's etcd. The state becomes `started` when the cluster token is created, and `done` when every member
 * is in sync.
 */
export type EtcdRecord =
  | { state: 'never' }
  | {
      state: 'started' | 'done';
      token: string;
      memberships: Record<string, Membership>;
      /** The latest restore of the cluster, if there was one. */
      restore?: EtcdRestore;
    };

/** A person's order to restore etcd from a snapshot. */
export interface EtcdRestore {
  /** `machine:/path` of the snapshot. The file is on the machine of the Temporal worker. */
  place: string;
  /** SHA-256 of the file, hexadecimal. It ensures that all nodes restore the same data. */
  digest: string;
  by: string;
  /** RFC 3339. */
  at: string;
  /** The old data directory of each node. These directories are kept (W-09). */
  before: Record<string, string>;
}

/**
 * One etcd membership of a node. A node gets a new membership each time it joins etcd. Each membership has its own data directory, named
 * after the membership.
 */
export interface Membership {
  /** Directory below /var/lib/<volume_name>, e.g. `m-3f9c2a`. */
  directory: string;
  memberId?: string;
  /**
   * - `first-start`: the member uses the container spec for its first start, which allows an empty data directory.
   * - `settled`: the member uses the spec for all later starts, which makes etcd exit if the data are missing.
   * - `removed`: the node is not a member any more. The container and the data directory may still be on the node.
   */
  state: 'first-start' | 'settled' | 'removed';
}

/** The attributes that we have set on a Node object: keys of labels and annotations, and `key:effect` of taints. */
export interface OwnedAttributes {
  labels: string[];
  annotations: string[];
  taints: string[];
}
