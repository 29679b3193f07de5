import { defineSearchAttributeKey } from '@temporalio/common';
import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import type { RotationInstructions } from '../activities/contracts/campaigns.ts';
import type { WatchEvents } from '../activities/contracts/operations.ts';
import type { PlannedChange } from '../cluster/apply/saved-plan.ts';
import type { PendingApproval } from '../cluster/approvals/approval.ts';
import type { Rotatable, RotationStage } from '../cluster/certificates/trust.ts';
import type { CertificateScope } from '../cluster/certificates/view.ts';
import type { Images } from '../cluster/declaration/images.ts';
import type { KeyChangeStage } from '../cluster/encryption/key-change.ts';
import type { RebootStage } from '../cluster/maintenance/reboot.ts';
import type { RepairStage } from '../cluster/maintenance/repair.ts';
import type { EtcdDataPolicy, UncleanedNode } from '../cluster/nodes/destruction.ts';
import type { Blocker, OperationReport, Wait } from '../cluster/plan.ts';
import type { Phase } from '../cluster/reconcile/step-base.ts';
import type { ResourceKey } from '../cluster/resources/user/resource-key.ts';

/** The queue names, ids and message names in this file must not change: workflow histories record them, and people type them. */
export const taskQueue = 'cke';

/** The task queue of the one Temporal worker that is watching a large cluster (see watch.workflow.ts). */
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
/** The snapshot's location is part of the id, so that a restore from a different snapshot counts as a different request. */
export const restoreWorkflowId = (cluster: string, location: string): string =>
  `cluster/${cluster}/restore/${location}`;
export const recoverWorkflowId = (cluster: string): string => `cluster/${cluster}/recover`;
export const inventoryWorkflowId = (cluster: string): string => `cluster/${cluster}/inventory`;
export const rotationWorkflowId = (cluster: string, authority: string): string =>
  `cluster/${cluster}/rotate/${authority}`;
export const destroyWorkflowId = (cluster: string): string => `cluster/${cluster}/destroy`;
/** The workflow id of a leaf certificate renewal. Only one renewal can run at a time for the same certificate kind and node. */
export const renewalWorkflowId = (cluster: string, { kind, node }: CertificateScope): string =>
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

/** `cke-client init` registers these search attributes. Their values must never be secret, because Temporal stores them unencrypted. */
export const searchAttributes = {
  cluster: defineSearchAttributeKey('Cluster', 'KEYWORD'),
  phase: defineSearchAttributeKey('Phase', 'KEYWORD'),
  outcome: defineSearchAttributeKey('Outcome', 'KEYWORD'),
};

export interface ReconcileRequest {
  /** Who asked, e.g. `alice@bastion`. */
  requestedBy: string;
  because: string;
  /** A saved plan. The next operation computes a fresh plan, and refuses the saved plan if the two differ. */
  planned?: PlannedChange;
}

/** Sequence number of a request. The request is done when `ClusterStatus.completedTicket` has reached this number. */
export interface Ticket {
  ticket: number;
}

/** A person's request to reconcile now. Refused if it includes a saved plan while another saved plan is waiting. */
export const requestReconcile = defineUpdate<Ticket, [ReconcileRequest]>('requestReconcile');

/** A person's answer to a pending approval request, which `status` lists. */
export interface ApprovalAnswerInput {
  fingerprint: string;
  /** Who answers, e.g. `alice@bastion`. */
  by: string;
  reason?: string;
}

/** Approves a step. The update is refused if the last operation's report does not request this approval, or if the request has expired. */
export const approve = defineUpdate<PendingApproval, [ApprovalAnswerInput]>('approve');

/** Rejects a step. The step then does not run under this revision of the declaration. */
export const reject = defineUpdate<PendingApproval, [ApprovalAnswerInput]>('reject');

/** Signals that the cluster should be observed again, because a container exited or a record in the management etcd changed. */
export const wake = defineSignal<[{ because: string; events?: WatchEvents }]>('wake');

export const status = defineQuery<ClusterStatus>('status');

/** Queries the progress of a running operation. */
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
  /**
   * The last operation that ran any steps. It is kept apart from `lastReport`, which a later operation may overwrite before a client
   * has read it.
   */
  lastWork?: { finishedAt: string; done: string[] };
  intervalSeconds: number;
}

export interface OperationProgress {
  round: number;
  phase: Phase;
  /** The running steps, each with its number of finished nodes (`done`) and of all nodes (`of`). */
  running: { step: string; done: number; of: number }[];
  /** Titles of the last 1,000 finished units. A unit is a step's work on one node, or a whole step. */
  done: string[];
  /** Total number of finished units. Temporal workers of older releases omit this field, and list all finished units in `done`. */
  doneCount?: number;
  blockers: Blocker[];
  waits: Wait[];
  /** Steps that wait for approval. */
  pending?: PendingApproval[];
}

/**
 * A write that the Temporal worker makes in the management etcd on behalf of a logged-in person. An approval policy may forbid people to
 * approve their own changes, so the client must not choose the writer's name. The name is taken from the person's certificate.
 */
export type WriteForPersonInput = { cluster: string; by: string } & (
  | { write: 'declaration'; text: string; baseRevision: number }
  | { write: 'inventory template'; text: string; replaces: number }
  | { write: 'deletion of resources'; keys: ResourceKey[] }
  | { write: 'end of a reboot'; node: string }
  | { write: 'end of a repair'; machine: string }
  | { write: 'deletion of a repair'; address: string }
);

/** A request to replace a node with another machine. `text` is the changed declaration, which is based on revision `baseRevision`. */
export interface ReplaceNode {
  cluster: string;
  /** Name of the node that is replaced. */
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
export interface RebootNodeRequest {
  cluster: string;
  node: string;
  by: string;
}

export interface RebootProgress {
  stage: 'asking' | RebootStage | 'done';
  because: string;
}

/** Queries the progress of the workflow that reboots a node. */
export const rebootProgress = defineQuery<RebootProgress>('rebootProgress');

export interface RepairProgress {
  stage: 'asking' | RepairStage | 'deleted';
  because: string;
}

/** Queries the progress of the workflow that repairs a machine. */
export const repairProgress = defineQuery<RepairProgress>('repairProgress');

export interface RotateCertificates extends CertificateScope {
  cluster: string;
  by: string;
}

export interface RenewalProgress {
  stage: 'asking' | 'reconciling' | 'done';
  because: string;
  /** Generation of the new certificates, once the request is recorded. */
  generation?: number;
}

/** Queries the progress of the workflow that rotates leaf certificates. */
export const renewalProgress = defineQuery<RenewalProgress>('renewalProgress');

/** Queries the progress of the workflow that replaces a node. */
export const replacementProgress = defineQuery<ReplacementProgress>('replacementProgress');

/** A person's request to rotate a CA, or instructions for a running rotation. */
export interface RotateAuthority {
  cluster: string;
  /** The CA or signing key to rotate. */
  of: Rotatable;
  /** Who asks, and their instructions, such as nodes to exclude. */
  wish: RotationInstructions;
}

export interface RotationProgress {
  stage: RotationStage | 'beginning' | 'done';
  /** The first few reasons why the rotation is waiting, as sentences. */
  missing: string[];
  /** Number of reasons that `missing` omits. */
  more: number;
  from?: string;
  to?: string;
  direction?: 'forward' | 'back';
}

/** Queries the progress of the workflow that rotates a CA. */
export const rotationProgress = defineQuery<RotationProgress>('rotationProgress');

/** Sends instructions to a running CA rotation: which nodes to exclude, how to treat pods, or whether to roll back. */
export const directRotation = defineUpdate<RotationProgress, [RotationInstructions]>('directRotation');

/** A person's request to destroy a whole cluster. */
export interface DestroyCluster {
  cluster: string;
  by: string;
  data: EtcdDataPolicy;
}

export interface DestructionProgress {
  stage: 'beginning' | 'workers' | 'control planes' | 'done';
  data: EtcdDataPolicy;
  /** Nodes that still have to be cleaned. */
  waiting: string[];
  cleaned: string[];
  /** Nodes that could not be cleaned. */
  left: UncleanedNode[];
}

/** Queries the progress of the workflow that destroys a cluster. */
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
  /** Total number of nodes. */
  of: number;
  done: number;
  /** Number of images that were pulled, on all nodes together. */
  pulled: number;
  failed: { node: string; because: string }[];
}

/** Queries the progress of the workflow that pulls images. */
export const imagesProgress = defineQuery<ImagesProgress>('imagesProgress');

/** Progress of a change of the encryption key for Secrets. */
export interface KeyChangeProgress {
  /** The old key and the new key, e.g. `secretbox key-1 → secretbox key-2`. Absent until the change is recorded. */
  change?: string;
  stage: KeyChangeStage | 'beginning' | 'done';
  /** What the workflow is doing or waiting for. */
  because: string;
}

/** Queries the progress of the workflow that changes the encryption key for Secrets. */
export const keyChangeProgress = defineQuery<KeyChangeProgress>('keyChangeProgress');
