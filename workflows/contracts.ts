import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import { defineSearchAttributeKey } from '@temporalio/common';
import type { RotationWish } from '../activities/contracts/campaigns.ts';
import type { Scope } from '../cluster/certificates/view.ts';
import type { PendingApproval } from '../cluster/approval.ts';
import type { Rotatable, RotationStage } from '../cluster/certificates/trust.ts';
import type { DataFate, LeftNode } from '../cluster/destruction.ts';
import type { Images } from '../cluster/declaration/images.ts';
import type { KeyChangeStage } from '../cluster/encryption/key-change.ts';
import type { Blocker, OperationReport, Phase, Wait } from '../cluster/plan.ts';
import type { RebootStage } from '../cluster/reboot.ts';
import type { RepairStage } from '../cluster/repair.ts';
import type { ResourceKey } from '../cluster/resources/user/resource-key.ts';
import type { PlannedChange } from '../cluster/saved-plan.ts';

/** Names that are part of histories, and that people type: they must not change. */
export const taskQueue = 'cke';

/** Task queue of the one worker that runs the watch of a large cluster. */
export const watchQueue = (cluster: string): string => `cke/watch/${cluster}`;

export const clusterWorkflowId = (cluster: string): string => `cluster/${cluster}`;
export const operationWorkflowId = (cluster: string): string => `cluster/${cluster}/operation`;
export const replaceWorkflowId = (cluster: string, node: string): string => `cluster/${cluster}/replace/${node}`;
export const rebootWorkflowId = (cluster: string, node: string): string => `cluster/${cluster}/reboot/${node}`;
/** `machine` is the name of a node, or the address of a machine outside of the cluster. */
export const repairWorkflowId = (cluster: string, machine: string): string => `cluster/${cluster}/repair/${machine}`;
export const vaultWorkflowId = (cluster: string): string => `cluster/${cluster}/vault`;
export const backupWorkflowId = (cluster: string): string => `cluster/${cluster}/backup`;
export const drillWorkflowId = (cluster: string): string => `cluster/${cluster}/restore-drill`;
/** `place` is the snapshot's location, so a restore from a different snapshot is a different request. */
export const restoreWorkflowId = (cluster: string, place: string): string => `cluster/${cluster}/restore/${place}`;
export const recoverWorkflowId = (cluster: string): string => `cluster/${cluster}/recover`;
export const inventoryWorkflowId = (cluster: string): string => `cluster/${cluster}/inventory`;
export const rotationWorkflowId = (cluster: string, of: string): string => `cluster/${cluster}/rotate/${of}`;
export const destroyWorkflowId = (cluster: string): string => `cluster/${cluster}/destroy`;
/** Only one rotation with the same kind and node can run at a time. */
export const rotateWorkflowId = (cluster: string, { kind, node }: Scope): string =>
  `cluster/${cluster}/certificates/${kind ?? 'all'}${node === undefined ? '' : `@${node}`}`;
export const imagesWorkflowId = (cluster: string, digest: string): string => `cluster/${cluster}/images/${digest}`;
export const watchWorkflowId = (cluster: string): string => `cluster/${cluster}/watch`;

export const keyChangeWorkflowId = (cluster: string): string => `cluster/${cluster}/secrets-key`;

export const notifyWorkflowId = (cluster: string, id: string): string => `cluster/${cluster}/notify/${id}`;

export const batchWorkflowId = (part: {
  cluster: string;
  epoch: number;
  round: number;
  step: number;
  number: number;
}): string =>
  `cluster/${part.cluster}/operation/${part.epoch}/round-${part.round}/step-${part.step}/batch-${part.number}`;

/** Registered by `cke-client init`. Their values are never secret, because the server stores them unencrypted. */
export const searchAttributes = {
  cluster: defineSearchAttributeKey('Cluster', 'KEYWORD'),
  phase: defineSearchAttributeKey('Phase', 'KEYWORD'),
  outcome: defineSearchAttributeKey('Outcome', 'KEYWORD'),
};

export interface ReconcileRequest {
  /** Who asked, e.g. `alice@bastion`. */
  requestedBy: string;
  because: string;
  /** A saved plan, which the next operation compares with its own, and then accepts or refuses. */
  planned?: PlannedChange;
}

/** Sequence number of a request. The request is done when `ClusterStatus.completedTicket` has reached this number. */
export interface Ticket {
  ticket: number;
}

/** A person's request to reconcile now. Refused if it brings a saved plan while another saved plan is waiting. */
export const requestReconcile = defineUpdate<Ticket, [ReconcileRequest]>('requestReconcile');

/** A person's answer to a question that `status` lists. */
export interface Judgement {
  fingerprint: string;
  /** Who answers, e.g. `alice@bastion`. */
  by: string;
  reason?: string;
}

/** Approves a step. Refused when the last report does not ask for this approval, or when the question has expired. */
export const approve = defineUpdate<PendingApproval, [Judgement]>('approve');

/** Rejects a step: it is not done under this revision of the declaration. */
export const reject = defineUpdate<PendingApproval, [Judgement]>('reject');

/** An event that makes an observation worthwhile: a container ended, or a record changed. */
export const wake = defineSignal<[{ because: string }]>('wake');

export const status = defineQuery<ClusterStatus>('status');

/** Answered by the operation while it runs. */
export const progress = defineQuery<OperationProgress>('progress');

export interface ClusterStatus {
  cluster: string;
  state: 'reconciling' | 'idle';
  requestedTicket: number;
  completedTicket: number;
  /** Why the running operation, or the next one, was requested. */
  because: string;
  /** Start of the running operation, RFC 3339. */
  runningSince?: string;
  lastReport?: OperationReport;
  /** Start and end of the last operation, RFC 3339. */
  lastStartedAt?: string;
  lastFinishedAt?: string;
  /** The last operation that did anything. A quick operation after it may replace `lastReport` before a client has read that. */
  lastWork?: { finishedAt: string; done: string[] };
  intervalSeconds: number;
}

export interface OperationProgress {
  round: number;
  phase: Phase;
  /** The running steps, each with the number of finished nodes. */
  running: { step: string; done: number; of: number }[];
  /** Titles of the last 1,000 finished units. */
  done: string[];
  /** Number of all finished units; absent for older workers, which list them all. */
  doneCount?: number;
  blockers: Blocker[];
  waits: Wait[];
  /** Steps that wait for approval. */
  pending?: PendingApproval[];
}

/** A write that the worker makes in the management etcd on behalf of a logged-in person, since approvals depend on the writer's name. */
export type PersonalWrite = { cluster: string; by: string } & (
  | { write: 'declaration'; text: string; baseRevision: number }
  | { write: 'inventory template'; text: string; replaces: number }
  | { write: 'deletion of resources'; keys: ResourceKey[] }
  | { write: 'end of a reboot'; node: string }
  | { write: 'end of a repair'; machine: string }
  | { write: 'deletion of a repair'; address: string }
);

/** Replacement of a node by another machine: the changed declaration, and the revision that it was made from. */
export interface ReplaceNode {
  cluster: string;
  old: string;
  replacement: string;
  text: string;
  baseRevision: number;
  by: string;
}

export interface ReplacementProgress {
  stage: 'checking' | 'reconciling' | 'done';
  because: string;
  /** Revision of the declaration, once it is accepted. */
  revision?: number;
}

/** A request to reboot a node. */
export interface RebootOrder {
  cluster: string;
  node: string;
  by: string;
}

export interface RebootProgress {
  stage: 'asking' | RebootStage | 'done';
  because: string;
}

/** Answered by the campaign of a reboot. */
export const rebootProgress = defineQuery<RebootProgress>('rebootProgress');

export interface RepairProgress {
  stage: 'asking' | RepairStage | 'deleted';
  because: string;
}

/** Answered by the campaign of a repair. */
export const repairProgress = defineQuery<RepairProgress>('repairProgress');

export interface RotateCertificates extends Scope {
  cluster: string;
  by: string;
}

export interface RenewalProgress {
  stage: 'asking' | 'reconciling' | 'done';
  because: string;
  /** Generation of the new certificates, once the order is recorded. */
  generation?: number;
}

/** Answered by the campaign of a rotation of leaf certificates. */
export const renewalProgress = defineQuery<RenewalProgress>('renewalProgress');

/** Answered by the campaign of a replacement. */
export const replacementProgress = defineQuery<ReplacementProgress>('replacementProgress');

/** A person's order to rotate a CA, or instructions for a running rotation. */
export interface RotateAuthority {
  cluster: string;
  of: Rotatable;
  wish: RotationWish;
}

export interface RotationProgress {
  stage: RotationStage | 'beginning' | 'done';
  /** What the rotation waits for, as sentences. */
  missing: string[];
  more: number;
  from?: string;
  to?: string;
  direction?: 'forward' | 'back';
}

/** Answered by the campaign of a rotation. */
export const rotationProgress = defineQuery<RotationProgress>('rotationProgress');

/** Instructions for a running rotation: nodes to exclude, what to do with pods, or a rollback. */
export const directRotation = defineUpdate<RotationProgress, [RotationWish]>('directRotation');
/** A person's order to destroy a whole cluster. */
export interface DestroyCluster {
  cluster: string;
  by: string;
  data: DataFate;
}

export interface DestructionProgress {
  stage: 'beginning' | 'workers' | 'control planes' | 'done';
  data: DataFate;
  /** Nodes that still have to be cleaned. */
  waiting: string[];
  cleaned: string[];
  left: LeftNode[];
}

/** Answered by the workflow that destroys a cluster. */
export const destructionProgress = defineQuery<DestructionProgress>('destructionProgress');
/** Images to pull before an upgrade needs them. */
export interface PullImages {
  cluster: string;
  /** Revision of the accepted declaration, which specifies how the nodes are reached. */
  revision: number;
  nodes: string[];
  images: Images;
}

export interface ImagesProgress {
  /** Number of nodes. */
  of: number;
  done: number;
  /** Number of images that were pulled, on all nodes together. */
  pulled: number;
  failed: { node: string; because: string }[];
}

/** Answered while images are pulled, and after that. */
export const imagesProgress = defineQuery<ImagesProgress>('imagesProgress');
/** State of a change of the key for Secrets. */
export interface KeyChangeProgress {
  /** `secretbox key-1 → secretbox key-2`; absent until it is recorded. */
  change?: string;
  stage: KeyChangeStage | 'beginning' | 'done';
  /** What the campaign does, or waits for. */
  because: string;
}

/** Answered by the campaign that changes the key of Secrets. */
export const keyChangeProgress = defineQuery<KeyChangeProgress>('keyChangeProgress');
