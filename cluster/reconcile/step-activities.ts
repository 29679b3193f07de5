import type { Component } from '../components/component.ts';
import type { DrainPurpose } from '../observation.ts';
import type { Endpoints } from '../resources/endpoint-slice.ts';
import type { ResourceKey } from '../resources/user/resource-key.ts';
import type { Mandate, NodeMandate, ComponentMandate } from './mandates.ts';

/** The kinds of removal; each has its own safety rules (I-08, I-09, I-13). A member that lost its data rejoins as a new member (W-05). */
export type RemovalManner = 'healthy-voter' | 'failed-voter' | 'lost-data' | 'learner';

/**
 * Activities on one node. Each performs one action: it reads the state, checks it, acts, and verifies the result. A retry reuses the
 * work of an earlier attempt.
 */
export interface NodeActivities {
  /** Checks the node's requirements. Throws PreflightFailed, which lists every unmet requirement. */
  checkNode(input: NodeMandate): Promise<void>;
  pullImages(input: NodeMandate): Promise<void>;
  createFileContainer(input: NodeMandate): Promise<void>;
  /** Issues the component's certificates, and installs a new version ("generation") of the component's files on the node. */
  installFiles(input: ComponentMandate): Promise<void>;
  /** Pulls the image, removes the container `containerId` if it still exists, and starts a new container with the desired spec. */
  replaceContainer(input: ComponentMandate & { containerId?: string }): Promise<void>;
  startContainer(input: ComponentMandate & { containerId: string }): Promise<void>;
  stopContainer(input: ComponentMandate & { containerId: string }): Promise<void>;
  /** Records how to connect to the node. Runs before anything is installed there. */
  enrolNode(input: NodeMandate): Promise<void>;
  /**
   * Waits up to 45 s for the component to become healthy. A component that is still starting after 45 s is not an error. Throws CrashLoop
   * with the container's last log lines, or NotHealthy if the container is not running.
   */
  awaitHealthy(input: ComponentMandate): Promise<void>;
  /** Waits until the component serves the newly installed certificates, then records them as loaded. Throws NotHealthy. */
  awaitCertificates(input: ComponentMandate & { containerId: string }): Promise<void>;
  installCniConfiguration(input: NodeMandate & { podCidr?: string }): Promise<void>;
}

export interface EtcdActivities {
  /** Records a new etcd's cluster token and initial memberships. If an interrupted bootstrap has recorded them already, keeps them. */
  recordBootstrap(input: Mandate): Promise<void>;
  createDataDirectory(input: NodeMandate): Promise<void>;
  /** Stops and removes the node's API server and old etcd member, to prepare for a restore. */
  stopForRestore(input: NodeMandate): Promise<void>;
  /** Copies the snapshot to the node and restores the new member's data directory from it, unless that directory exists (W-09). */
  restoreDirectory(input: NodeMandate): Promise<void>;
  /** Waits until every member is in sync, and records the end of the bootstrap. */
  concludeBootstrap(input: Mandate): Promise<void>;
  /** Transfers etcd's leadership from the node's member to another member. */
  moveLeaderAway(input: NodeMandate): Promise<void>;
  /** Restarts a voter. Pulls the image, checks again that the quorum survives the restart, then replaces or starts the container. */
  restartMember(input: NodeMandate & { containerId?: string }): Promise<void>;
  /** Starts a voter's stopped container unchanged, if its data directory is intact. Also works on a node that is leaving the cluster. */
  startMember(input: NodeMandate & { containerId: string }): Promise<void>;
  awaitMemberSynced(input: NodeMandate): Promise<void>;
  enableEtcdAuthentication(input: Mandate): Promise<void>;
  /** Streams a snapshot to the Temporal worker's machine and verifies it (W-10). Runs before every membership change. */
  takeEtcdSnapshot(input: Mandate): Promise<void>;
  /** Records a new etcd membership for the node, with a new data directory. Reuses the membership of an interrupted attempt. */
  recordMembership(input: NodeMandate): Promise<void>;
  /** Adds the node's member as a learner and records its id, or adopts the learner that an earlier attempt added. */
  addLearner(input: NodeMandate): Promise<void>;
  /** Starts a learner for the first time, on its empty directory (W-04). */
  startLearner(input: NodeMandate): Promise<void>;
  /**
   * Records that the learner has data. Every later start of this member uses the `settled` container spec, which makes etcd exit if the
   * data directory is empty.
   */
  recordSettled(input: NodeMandate): Promise<void>;
  promoteLearner(input: NodeMandate & { memberId: string }): Promise<void>;
  /** Takes a member out of the member list, by its id. */
  removeMember(input: NodeMandate & { memberId: string; manner: RemovalManner }): Promise<void>;
  /** Records that a node's member was removed, once the member no longer appears in any member list. */
  recordRemoval(input: NodeMandate): Promise<void>;
  /** Stops and removes the container of a member that was removed (W-08). */
  stopRemovedMember(input: NodeMandate): Promise<void>;
  /** Moves the data directory of a removed member into the node's trash directory (W-01, W-02). */
  trashDirectory(input: NodeMandate): Promise<void>;
  /** Deletes the node's membership record. The member's data stay in the trash directory. */
  dropMembership(input: NodeMandate): Promise<void>;
}

/** Activities on nodes that were removed from the declaration. All except `evictPods` refuse to act on a node that is still declared. */
export interface DepartureActivities {
  /**
   * Cordons the node and tries once to evict each of its pods through the Eviction API. Refused evictions are recorded with their reasons.
   * A declared node is drained only for an upgrade, a reboot or a repair. A node that is no longer declared is drained only for its
   * removal.
   */
  evictPods(input: NodeMandate & { before: DrainPurpose }): Promise<void>;
  /** Stops and removes the container of a component. Not for etcd. */
  removeContainer(input: NodeMandate & { component: Exclude<Component, 'etcd'> }): Promise<void>;
  deleteNodeObject(input: NodeMandate): Promise<void>;
  /** Removes the files that this program installed on the node. */
  removeFiles(input: NodeMandate): Promise<void>;
  removeFileContainer(input: NodeMandate): Promise<void>;
  /** Drops the records of the node. */
  forgetNode(input: NodeMandate): Promise<void>;
}

export interface BootActivities {
  /** Reapplies `boot_taints` to a node whose machine has rebooted since its kubelet last reported the node's status. */
  taintBootedNode(input: NodeMandate): Promise<void>;
}

/** Activities for a requested reboot; each does nothing if the reboot has been cancelled. */
export interface RebootActivities {
  /** Records the machine's boot id, then reboots the machine. On failure, postpones the reboot and throws NotHealthy or DockerFailed. */
  rebootMachine(input: NodeMandate): Promise<void>;
  /** Marks the reboot as finished if the machine has booted since the reboot command ran. */
  checkBoot(input: NodeMandate): Promise<void>;
  /** Records that the drain was abandoned, and when it may be tried again. The delay grows with each attempt. */
  postponeReboot(input: NodeMandate & { because: string }): Promise<void>;
}

/**
 * Activities for a requested repair. If the machine is not a node of the cluster, `node` is the machine's address. The activities do
 * nothing once the repair has ended.
 */
export interface RepairActivities {
  /**
   * Runs the health check. If the machine is healthy, runs `success_command` and ends the repair. Otherwise the repair keeps waiting for
   * the machine, moves on to its next step, or fails.
   */
  checkRepair(input: NodeMandate): Promise<void>;
  /** Records the start of the next repair command, then runs it. If the command fails, marks the repair as failed and throws NotHealthy. */
  repairMachine(input: NodeMandate): Promise<void>;
  /** Records that the drain was abandoned, and when it may be tried again. The delay grows with each attempt. */
  postponeRepair(input: NodeMandate & { because: string }): Promise<void>;
}

export interface KubernetesActivities {
  /** Ends a drain. Deletes the drain's record, and uncordons the node unless it was already cordoned before the drain. */
  uncordonNode(input: NodeMandate): Promise<void>;
  /** Applies the built-in objects with these keys. User-defined objects are applied by `applyResources`. */
  applyObjects(input: Mandate & { keys: string[] }): Promise<void>;
  updateApiEndpoints(input: Mandate & Endpoints): Promise<void>;
  updateEtcdEndpoints(input: Mandate & Endpoints): Promise<void>;
  updateNodeAttributes(input: NodeMandate): Promise<void>;
  restartFlannel(input: NodeMandate): Promise<void>;
}

/**
 * Activities on user-defined Kubernetes objects. Only the objects' keys are passed. The definitions are read from the management etcd, and
 * the data of Secrets are read from Vault.
 */
export interface ResourceActivities {
  /** Applies the objects, ordered by kind (see `rankOf`). If the API server refuses an object, the refusal is recorded. */
  applyResources(input: Mandate & { keys: ResourceKey[] }): Promise<void>;
  /** Deletes objects that are no longer defined. If an object is marked to stay in the cluster, only our record of it is deleted. */
  deleteResources(input: Mandate & { keys: ResourceKey[] }): Promise<void>;
}

export interface SigningActivities {
  /** Signs approved CertificateSigningRequests. A request that breaks its signer's rules gets the condition Failed instead. */
  signRequests(input: Mandate & { names: string[] }): Promise<void>;
}

export type StepActivities = NodeActivities &
  EtcdActivities &
  DepartureActivities &
  BootActivities &
  RebootActivities &
  RepairActivities &
  KubernetesActivities &
  ResourceActivities &
  SigningActivities;
