import type { Scope } from '../../cluster/certificates/view.ts';
import type { PodPolicy, Rotatable, Rotation, RotationStage } from '../../cluster/certificates/trust.ts';
import type { Condemned, DataFate, LeftNode } from '../../cluster/destruction.ts';
import type { RebootStage } from '../../cluster/reboot.ts';
import type { RepairStage } from '../../cluster/repair.ts';
import type { KeyChangeStage } from '../../cluster/encryption/key-change.ts';
import type { Mandate, NodeMandate } from './mandates.ts';
import type { DepartureActivities } from './steps.ts';

/** Destroys a whole cluster. Every activity is refused unless a person's order is on record. */
export interface DestructionActivities {
  /** Records the order with an epoch of its own. An unfinished destruction is continued. */
  beginDestruction(input: {
    cluster: string;
    by: string;
    data: DataFate;
  }): Promise<{ epoch: number; revision: number; data: DataFate } & Condemned>;
  /** Stops and removes the container of the node's etcd member. */
  stopCondemnedMember(input: NodeMandate): Promise<void>;
  /** Moves the node's etcd data into the trash, or deletes data and trash, and drops the membership (W-01, W-02). */
  giveUpData(input: NodeMandate & { data: DataFate }): Promise<void>;
  /** Throws NotHealthy while a container of this program is left on the node. */
  confirmClean(input: NodeMandate): Promise<void>;
  /** Clears the cluster's records, and adds the result to its history. */
  concludeDestruction(input: Mandate & { by: string; done: string[]; left: LeftNode[] }): Promise<void>;
}

/** The activities on each node of a cluster that is being destroyed. */
export type DismantlingActivities = DestructionActivities &
  Pick<DepartureActivities, 'removeContainer' | 'removeFiles' | 'removeFileContainer' | 'forgetNode'>;

/** A campaign changes the cluster's desired state, then watches until reconcile has reached that state. */
export interface CampaignActivities {
  /** Accepts a declaration that was edited from revision `baseRevision`. Idempotent: a text that is accepted already is no conflict. */
  acceptDeclaration(input: {
    cluster: string;
    text: string;
    baseRevision: number;
    by: string;
  }): Promise<{ revision: number }>;
  /** Records that a person wants new certificates. Idempotent by `id`. */
  askForRenewal(input: { cluster: string; by: string; id: string } & Scope): Promise<{ generation: number }>;
  lookAtRenewal(input: { cluster: string; generation: number } & Scope): Promise<CampaignLook>;
  lookAtReplacement(input: { cluster: string; old: string; replacement: string }): Promise<CampaignLook>;
  /** Adds a node to the reboot queue. Throws InvalidRequest for an undeclared node. */
  askForReboot(input: { cluster: string; node: string; by: string }): Promise<void>;
  lookAtReboot(input: { cluster: string; node: string }): Promise<RebootLook>;
  /** Takes a node out of the reboot queue; the node becomes schedulable again. */
  cancelReboot(input: { cluster: string; node: string }): Promise<void>;
  /**
   * Adds a machine to the repair queue. Throws InvalidRequest when the declaration has no such operation for its machine type, or when the
   * machine has another unfinished repair.
   */
  askForRepair(input: RepairOrder): Promise<void>;
  lookAtRepair(input: MachinePlace): Promise<RepairLook>;
  /** Cancels an unfinished repair; the node becomes schedulable again. */
  cancelRepair(input: MachinePlace & { by: string }): Promise<void>;
}

export interface MachinePlace {
  cluster: string;
  /** Name of a node, or address of a machine outside of the cluster. */
  machine: string;
}

/** A request to repair a machine. */
export interface RepairOrder extends MachinePlace {
  operation: string;
  machineType: string;
  by: string;
}

/** State of a requested repair. */
export interface RepairLook {
  stage: RepairStage | 'deleted';
  because: string;
  /** The repair may begin or continue now, but the cluster's workflow has not noticed: it should be woken. */
  isNext: boolean;
}

/** State of a requested reboot. */
export interface RebootLook {
  stage: RebootStage | 'done';
  because: string;
  /** The reboot may begin now, but the cluster's workflow has not noticed: it should be woken. */
  isNext: boolean;
}

export interface CampaignLook {
  state: 'done' | 'going on';
  because: string;
}

export interface RotationPlace {
  cluster: string;
  of: Rotatable;
}

/** A person's instructions for a running rotation. */
export interface RotationWish {
  by: string;
  /** Nodes that the rotation does not wait for. */
  without: string[];
  /** What happens to pods that know only the old CA. If absent, the policy stays unchanged. */
  pods?: PodPolicy;
  /** `back` rolls back: the old issuer signs again, and the new one is dropped. */
  turn?: 'back';
}

export interface RotationLook {
  /** `over`: no rotation is under way. */
  state: 'complete' | 'going on' | 'over';
  rotation?: Rotation;
  /** The first reasons why the stage is not complete, as sentences; `more` counts the others. */
  missing: string[];
  more: number;
}

/**
 * The campaign changes which CAs are trusted and which one signs. Reconcile installs the CAs; `settleHolders` updates the holders of a CA
 * that reconcile does not manage.
 */
export interface RotationActivities {
  /** Creates the new issuer and begins the rotation; a running rotation is continued. Throws RotationRefused. */
  beginRotation(input: RotationPlace & RotationWish & { to: string }): Promise<Rotation>;
  directRotation(input: RotationPlace & RotationWish): Promise<Rotation>;
  lookAtRotation(input: RotationPlace): Promise<RotationLook>;
  /** Enters the next stage if `stage` is complete, and deletes the old issuer after the last stage. Idempotent. */
  advanceRotation(input: RotationPlace & { stage: RotationStage }): Promise<void>;
  /**
   * Depending on the stage, restarts workloads, removes the old CA from the CAs that API servers publish, or updates the CAs that Vault
   * trusts for the plugins' login.
   */
  settleHolders(input: RotationPlace): Promise<void>;
}

/** State of a change of the key for Secrets. */
export interface KeyChangeLook {
  state: 'moved' | 'waiting' | 'done';
  /** The present stage; absent when no change is under way. */
  stage?: KeyChangeStage;
  /** `complete`: every API server has the keys of this stage, also on nodes that the change does not wait for. */
  servers: 'complete' | 'open';
  because: string;
}

export interface RewriteInput {
  cluster: string;
  /** The last etcd key that was checked; absent at the beginning of a pass. */
  after?: string;
  /** How many Secrets this pass has checked, and how many of them it rewrote. */
  looked: number;
  rewritten: number;
}

/** The campaign that changes the key for Secrets. It only records the stage; reconcile updates the API servers. */
export interface EncryptionActivities {
  /** Creates the new key in Vault, and records the change; a change that is under way is continued. */
  beginKeyChange(input: { cluster: string; by: string }): Promise<{ change: string }>;
  /** Records the next stage if the present one is complete. `clean`: a pass over all Secrets found none with the old key. */
  advanceKeyChange(input: { cluster: string; secrets: 'clean' | 'unknown' }): Promise<KeyChangeLook>;
  /**
   * Rewrites Secrets that the old key encrypts, for some seconds. `after` in the result is the key to continue from; it is absent when the
   * pass is complete.
   */
  rewriteSecrets(input: RewriteInput): Promise<RewriteInput>;
}
