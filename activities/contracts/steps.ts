import type { Component } from '../../cluster/components/component.ts';
import type { DrainNode } from '../../cluster/steps/node-steps.ts';
import type { RemovalManner } from '../../cluster/steps/membership-steps.ts';
import type { Endpoints } from '../../cluster/resources/endpoint-slice.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { Mandate, NodeMandate, ComponentMandate } from './mandates.ts';

/**
 * Activities on one node, each with one outside call. Each reads, checks, acts and verifies; a retry adopts the work of an earlier
 * attempt.
 */
export interface NodeActivities {
  /** Lists all unmet requirements of the node. Throws PreflightFailed. */
  checkNode(input: NodeMandate): Promise<void>;
  pullImages(input: NodeMandate): Promise<void>;
  createFileContainer(input: NodeMandate): Promise<void>;
  /** Issues the certificates of the file set, and publishes its new generation. */
  installFiles(input: ComponentMandate): Promise<void>;
  /** Pulls the image, removes the container `containerId` if it still exists, and starts one with the wanted spec. */
  replaceContainer(input: ComponentMandate & { containerId?: string }): Promise<void>;
  startContainer(input: ComponentMandate & { containerId: string }): Promise<void>;
  stopContainer(input: ComponentMandate & { containerId: string }): Promise<void>;
  /** Records how the node is reached, before anything is installed there. */
  enrolNode(input: NodeMandate): Promise<void>;
  /** Waits some seconds until the component is healthy. Throws CrashLoop with its last log lines, or NotHealthy when it does not run. */
  awaitHealthy(input: ComponentMandate): Promise<void>;
  /** Waits until the container presents the installed certificates, and records that it does. Throws NotHealthy. */
  awaitCertificates(input: ComponentMandate & { containerId: string }): Promise<void>;
  installCniConfiguration(input: NodeMandate & { podCidr?: string }): Promise<void>;
}

export interface EtcdActivities {
  /** Records the token and the memberships of a new cluster, or adopts those of an interrupted bootstrap. */
  recordBootstrap(input: Mandate): Promise<void>;
  createDataDirectory(input: NodeMandate): Promise<void>;
  /** Before a restore: stops and removes the API server and etcd's old member. */
  stopForRestore(input: NodeMandate): Promise<void>;
  /** Copies the snapshot to the node, and creates the new member's data directory from it, unless it exists (W-09). */
  restoreDirectory(input: NodeMandate): Promise<void>;
  /** Waits until every member is in sync, and records the end of the bootstrap. */
  concludeBootstrap(input: Mandate): Promise<void>;
  moveLeaderAway(input: NodeMandate): Promise<void>;
  /**
   * Pulls the image, checks against the current state that the quorum survives a restart, and replaces or starts the voter's container.
   */
  restartMember(input: NodeMandate & { containerId?: string }): Promise<void>;
  /** Starts the stopped container of a voter unchanged, if its data directory is intact; also on a node that is leaving. */
  startMember(input: NodeMandate & { containerId: string }): Promise<void>;
  awaitMemberSynced(input: NodeMandate): Promise<void>;
  enableEtcdAuthentication(input: Mandate): Promise<void>;
  /** Streams a snapshot to the worker's machine and verifies it (W-10). Runs before every membership change. */
  takeEtcdSnapshot(input: Mandate): Promise<void>;
  /** Records a new membership of the node with a new data directory, or adopts an interrupted attempt's membership. */
  recordMembership(input: NodeMandate): Promise<void>;
  /** Adds the node's member as a learner and records its id, or adopts the learner that an earlier attempt added. */
  addLearner(input: NodeMandate): Promise<void>;
  /** Starts a learner for the first time, on its empty directory (W-04). */
  startLearner(input: NodeMandate): Promise<void>;
  /** Records that the learner has data: from now on it is started from its settled spec. */
  recordSettled(input: NodeMandate): Promise<void>;
  promoteLearner(input: NodeMandate & { memberId: string }): Promise<void>;
  /** Takes a member out of the member list, by its id. */
  removeMember(input: NodeMandate & { memberId: string; manner: RemovalManner }): Promise<void>;
  /** Records that a node's member was removed, once no member list has it. */
  recordRemoval(input: NodeMandate): Promise<void>;
  /** Stops and removes the container of a member that was removed (W-08). */
  stopRemovedMember(input: NodeMandate): Promise<void>;
  /** Renames the directory of a removed member into the trash (W-01, W-02). */
  trashDirectory(input: NodeMandate): Promise<void>;
  /** Deletes the membership from the records; only the data in the trash are left. */
  dropMembership(input: NodeMandate): Promise<void>;
}

/** Activities on nodes that have left the declaration. All except `evictPods` refuse a declared node. */
export interface DepartureActivities {
  /**
   * Cordons the node and tries once to evict each of its pods (Eviction API). Refusals are recorded with their reasons. A declared node is
   * drained only for an upgrade, a reboot or a repair, and a former node only for its removal.
   */
  evictPods(input: NodeMandate & { before: DrainNode['before'] }): Promise<void>;
  /** Stops and removes the container of a component. Not for etcd. */
  removeContainer(input: NodeMandate & { component: Exclude<Component, 'etcd'> }): Promise<void>;
  deleteNodeObject(input: NodeMandate): Promise<void>;
  /** Removes the files that we published on the node. */
  removeFiles(input: NodeMandate): Promise<void>;
  removeFileContainer(input: NodeMandate): Promise<void>;
  /** Drops the records of the node. */
  forgetNode(input: NodeMandate): Promise<void>;
}

export interface BootActivities {
  /** Puts `boot_taints` back on a node whose machine has booted since its kubelet last reported. */
  taintBootedNode(input: NodeMandate): Promise<void>;
}

/** Activities for a requested reboot; each does nothing when the reboot was cancelled. */
export interface RebootActivities {
  /**
   * Records the machine's boot id, then reboots the machine. When that fails, postpones the reboot and throws NotHealthy or DockerFailed.
   */
  rebootMachine(input: NodeMandate): Promise<void>;
  /** Ends the reboot when the machine has booted since the reboot command. */
  checkBoot(input: NodeMandate): Promise<void>;
  /** Records that a drain was given up, and when the next drain may begin. The delay grows each time. */
  postponeReboot(input: NodeMandate & { because: string }): Promise<void>;
}

/**
 * Activities for a requested repair. `node` is the machine's address when it is not a node of the cluster. Each does nothing when the
 * repair is over.
 */
export interface RepairActivities {
  /** Runs the health check. Ends the repair of a healthy machine with `success_command`, or else records the next step. */
  checkRepair(input: NodeMandate): Promise<void>;
  /** Records that the next command begins, then runs it. A failed command throws NotHealthy, and the repair has failed. */
  repairMachine(input: NodeMandate): Promise<void>;
  /** Records that a drain was given up, and when the next drain may begin. The delay grows each time. */
  postponeRepair(input: NodeMandate & { because: string }): Promise<void>;
}

export interface KubernetesActivities {
  /** Ends a drain: deletes its record, and uncordons the node unless it was cordoned before. */
  uncordonNode(input: NodeMandate): Promise<void>;
  applyObjects(input: Mandate & { keys: string[] }): Promise<void>;
  updateApiEndpoints(input: Mandate & Endpoints): Promise<void>;
  updateEtcdEndpoints(input: Mandate & Endpoints): Promise<void>;
  updateNodeAttributes(input: NodeMandate): Promise<void>;
}

/**
 * Activities on user-defined objects. Only the objects' keys are passed: definitions are in the management etcd, and data of Secrets in
 * Vault.
 */
export interface ResourceActivities {
  /** Applies the objects by rank. Refusals of API servers are recorded. */
  applyResources(input: Mandate & { keys: ResourceKey[] }): Promise<void>;
  /** Deletes objects that are not defined any more, or forgets those that should stay. */
  deleteResources(input: Mandate & { keys: ResourceKey[] }): Promise<void>;
}

export interface SigningActivities {
  /** Gives approved CertificateSigningRequests a certificate, or the condition Failed if a request breaks its signer's rules. */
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
