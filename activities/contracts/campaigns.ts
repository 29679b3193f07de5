import type { CertificateScope } from '../../cluster/certificates/view.ts';
import type { PodPolicy, Rotatable, Rotation, RotationStage } from '../../cluster/certificates/trust.ts';
import type { NodesToClean, EtcdDataPolicy, UncleanedNode } from '../../cluster/nodes/destruction.ts';
import type { RebootStage } from '../../cluster/maintenance/reboot.ts';
import type { RepairStage } from '../../cluster/maintenance/repair.ts';
import type { KeyChangeStage } from '../../cluster/encryption/key-change.ts';
import type { Mandate, NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { DepartureActivities } from '../../cluster/reconcile/step-activities.ts';

/** Activities that destroy a whole cluster. Each of them fails unless the store records that a person requested the destruction. */
export interface DestructionActivities {
  /** Records the request to destroy the cluster, and acquires a new fencing epoch. Resumes an unfinished destruction. */
  beginDestruction(input: {
    cluster: string;
    by: string;
    data: EtcdDataPolicy;
  }): Promise<{ epoch: number; revision: number; data: EtcdDataPolicy } & NodesToClean>;
  /** Stops and removes the node's etcd container, because the cluster is being destroyed. */
  stopCondemnedMember(input: NodeMandate): Promise<void>;
  /**
   * Moves the node's etcd data into the trash directory. If `data` is `purge`, deletes both the data and the trash instead. Then deletes
   * the node's membership record (W-01, W-02).
   */
  giveUpData(input: NodeMandate & { data: EtcdDataPolicy }): Promise<void>;
  /** Throws NotHealthy if any container that this program created is still on the node. */
  confirmClean(input: NodeMandate): Promise<void>;
  /** Clears the cluster's records, and adds the result to its history. `done` lists the finished steps, `left` the uncleaned nodes. */
  concludeDestruction(input: Mandate & { by: string; done: string[]; left: UncleanedNode[] }): Promise<void>;
}

/** The activities that run for each node of a cluster that is being destroyed. */
export type DismantlingActivities = DestructionActivities &
  Pick<DepartureActivities, 'removeContainer' | 'removeFiles' | 'removeFileContainer' | 'forgetNode'>;

/** A campaign is a long-running workflow. It changes the cluster's desired state, then waits until reconciliation reaches that state. */
export interface CampaignActivities {
  /**
   * Accepts a declaration that is an edit of revision `baseRevision`. Idempotent: if the latest revision has this text already, the call
   * returns that revision instead of reporting a conflict.
   */
  acceptDeclaration(input: {
    cluster: string;
    text: string;
    baseRevision: number;
    by: string;
  }): Promise<{ revision: number }>;
  /** Records that a person wants new certificates, and returns their generation number. Idempotent by `id`. */
  askForRenewal(input: { cluster: string; by: string; id: string } & CertificateScope): Promise<{ generation: number }>;
  /** Reports the progress of renewing the certificates to `generation`. */
  lookAtRenewal(input: { cluster: string; generation: number } & CertificateScope): Promise<CampaignCheckResult>;
  /** Reports the progress of replacing the node `old` with the node `replacement`. */
  lookAtReplacement(input: { cluster: string; old: string; replacement: string }): Promise<CampaignCheckResult>;
  /** Adds a node to the reboot queue. Throws InvalidRequest for an undeclared node. */
  askForReboot(input: { cluster: string; node: string; by: string }): Promise<void>;
  /** Reports the progress of a node's reboot. */
  lookAtReboot(input: { cluster: string; node: string }): Promise<RebootCheckResult>;
  /** Takes a node out of the reboot queue; the node becomes schedulable again. */
  cancelReboot(input: { cluster: string; node: string }): Promise<void>;
  /**
   * Adds a machine to the repair queue. Throws InvalidRequest if the declaration does not define this repair operation for the machine
   * type, or if the machine has another unfinished repair.
   */
  askForRepair(input: RepairOrder): Promise<void>;
  /** Reports the progress of a machine's repair. */
  lookAtRepair(input: MachineRef): Promise<RepairCheckResult>;
  /** Cancels an unfinished repair; the node becomes schedulable again. */
  cancelRepair(input: MachineRef & { by: string }): Promise<void>;
}

export interface MachineRef {
  cluster: string;
  /** Name of a node, or address of a machine outside of the cluster. */
  machine: string;
}

/** A request to repair a machine. */
export interface RepairOrder extends MachineRef {
  /** Name of a repair operation in the declaration, such as `reset`. Here, "operation" does not mean a reconcile run. */
  operation: string;
  machineType: string;
  by: string;
}

/** State of a requested repair. */
export interface RepairCheckResult {
  stage: RepairStage | 'deleted';
  because: string;
  /** True if the repair may begin or continue, but the cluster's workflow has not noticed yet. The caller should wake that workflow. */
  isNext: boolean;
}

/** State of a requested reboot. */
export interface RebootCheckResult {
  stage: RebootStage | 'done';
  because: string;
  /** True if the reboot may begin, but the cluster's workflow has not noticed yet. The caller should wake that workflow. */
  isNext: boolean;
}

export interface CampaignCheckResult {
  state: 'done' | 'going on';
  because: string;
}

export interface RotationRef {
  cluster: string;
  /** The CA or signing key that is rotated. */
  of: Rotatable;
}

/** A person's instructions for a running CA rotation. */
export interface RotationInstructions {
  by: string;
  /** Nodes that the rotation does not wait for. */
  without: string[];
  /** How to handle pods that trust only the old CA. If absent, the current policy is kept. */
  pods?: PodPolicy;
  /** Set to `back` to roll the rotation back: the old issuer signs again, and the new issuer is dropped. */
  turn?: 'back';
}

export interface RotationCheckResult {
  /** `complete` and `going on` describe the current stage. `over` means that no rotation is in progress. */
  state: 'complete' | 'going on' | 'over';
  rotation?: Rotation;
  /** The first few reasons why the stage is not complete, as sentences. `more` is the number of omitted reasons. */
  missing: string[];
  more: number;
}

/**
 * Activities of a CA rotation. The rotation changes which CAs are trusted and which CA signs. Reconciliation installs the CAs.
 * `settleHolders` updates the copies of a CA that reconciliation does not manage.
 */
export interface RotationActivities {
  /** Creates the new issuer, named `to`, and begins the rotation, or resumes a running rotation. Throws RotationRefused. */
  beginRotation(input: RotationRef & RotationInstructions & { to: string }): Promise<Rotation>;
  /** Applies a person's new instructions to a running rotation. */
  directRotation(input: RotationRef & RotationInstructions): Promise<Rotation>;
  /** Reports whether the rotation's current stage is complete. */
  lookAtRotation(input: RotationRef): Promise<RotationCheckResult>;
  /** Enters the next stage if `stage` is complete, and deletes the old issuer after the last stage. Idempotent. */
  advanceRotation(input: RotationRef & { stage: RotationStage }): Promise<void>;
  /**
   * Updates the copies of the CA that reconciliation does not manage. Depending on the CA and the stage, it restarts pods, removes the old
   * CA from the bundle that the API servers publish, or updates the CAs that Vault trusts when the KMS plugins log in.
   */
  settleHolders(input: RotationRef): Promise<void>;
}

/** Progress of a rotation of the key that encrypts Secrets. */
export interface KeyChangeCheckResult {
  /** `moved` means that the key change has just entered its next stage. */
  state: 'moved' | 'waiting' | 'done';
  /** The current stage. Absent if no key change is in progress. */
  stage?: KeyChangeStage;
  /** `complete` if every API server has the keys of this stage and no node is excluded from the key change; otherwise `open`. */
  servers: 'complete' | 'open';
  because: string;
}

export interface RewriteInput {
  cluster: string;
  /** The last etcd key that was checked; absent at the beginning of a pass over all Secrets. */
  after?: string;
  /** How many Secrets this pass has checked, and how many of them it rewrote. */
  looked: number;
  rewritten: number;
}

/** Activities that rotate the key that encrypts Secrets. They only record the stage; reconciliation updates the API servers. */
export interface EncryptionActivities {
  /** Creates the new key in Vault and records the key change, or resumes a key change that is in progress. */
  beginKeyChange(input: { cluster: string; by: string }): Promise<{ change: string }>;
  /**
   * Records the next stage if the current stage is complete. Pass `secrets: 'clean'` if a pass over all Secrets found none that is
   * encrypted with the old key.
   */
  advanceKeyChange(input: { cluster: string; secrets: 'clean' | 'unknown' }): Promise<KeyChangeCheckResult>;
  /**
   * Rewrites Secrets that are still encrypted with the old key, and returns after some seconds. In the result, `after` is the etcd key to
   * continue from. `after` is absent when the pass is complete.
   */
  rewriteSecrets(input: RewriteInput): Promise<RewriteInput>;
}
