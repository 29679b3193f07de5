import type { PendingApproval } from '../../cluster/approval.ts';
import type { Authority } from '../../cluster/certificates/certificate.ts';
import type { Rotatable } from '../../cluster/certificates/trust.ts';
import type { CertificatesView, Scope } from '../../cluster/certificates/view.ts';
import type { ClusterView } from '../../cluster/view.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { SetAside } from '../../cluster/decide/facts.ts';
import type { Backup, Drill } from '../../cluster/etcd/backup.ts';
import type { Survivor } from '../../cluster/etcd/recovery.ts';
import type { Story, Subscription } from '../../cluster/notification.ts';
import type { OperationReport, Plan } from '../../cluster/plan.ts';
import type { PlannedChange, PlanPreview } from '../../cluster/saved-plan.ts';
import type { AnswerInput } from '../store/approvals.ts';

export interface Round {
  cluster: string;
  /** Fencing epoch. Absent in an operation's first round, which takes the next epoch and so locks out earlier operations (E-03). */
  epoch?: number;
  setAside: SetAside[];
  /** Only in the first round: a saved plan. Its declaration is accepted if this round would plan the same steps. */
  planned?: PlannedChange;
  /** Shown to people who are asked for an approval. */
  requestedBy?: string;
  /** Fingerprints of approvals whose steps were done since the last round. */
  spent?: string[];
  /** Only in the first round: results of `lookAtShare`, which has just looked at these nodes. */
  nodeDigests?: string[];
}

/** Result of a round. Small enough for a Temporal payload even with 1,000 nodes. */
export interface Decision {
  plan: Plan;
  /** Fencing epoch that all later activities of the operation carry. */
  epoch: number;
  revision: number;
  intervalSeconds: number;
  /** How many nodes a batch may change at the same time. */
  lanes: number;
  /** Number of shares that a look at all nodes is split into; absent for a small cluster. */
  shares?: number;
  /** RFC 3339. The decision covers everything that happened before this time. */
  observedAt: string;
  /** Webhooks with the events they want; absent when none is declared. */
  webhooks?: Subscription[];
  paused?: { by: string; because: string };
}

/** Plans a round, and records the end of an operation. Changes nothing on nodes. */
export interface OperationActivities {
  /** @throws CkeError StalePlan when a saved plan differs from what would be done now */
  observeAndDecide(input: Round): Promise<Decision>;
  /** Looks at the worker nodes of one share (counted from 0) of a large cluster. Returns a short digest of each node's observation. */
  lookAtShare(input: Pick<Round, 'cluster' | 'requestedBy'> & { share: number; shares: number }): Promise<string[]>;
  finishOperation(input: {
    cluster: string;
    requestedBy: string;
    because: string;
    report: OperationReport;
  }): Promise<void>;
}

/** Activities that request approvals and record people's answers. */
export interface ApprovalActivities {
  /** @throws CkeError ApprovalRefused with the reason */
  answerApproval(input: { cluster: string } & AnswerInput): Promise<PendingApproval>;
  /**
   * Asks for the approval of another person before a CA is rotated, if the policy in force demands it. Returns what is missing, as part of
   * a sentence, or undefined when the rotation may begin. `to` is the name of the new CA.
   * @throws CkeError RotationRefused when somebody has rejected the rotation
   */
  missingForRotation(input: { cluster: string; of: Rotatable; to: string; by: string }): Promise<string | undefined>;
}

export interface TellWebhook {
  cluster: string;
  /** Name of the webhook in the declaration. */
  webhook: string;
  story: Story;
  /** When it happened, RFC 3339. */
  at: string;
}

export interface NotifyActivities {
  /**
   * Posts one notification (`story`) to one webhook; does nothing when the webhook is not declared any more. Throws NotificationFailed.
   */
  tellWebhook(input: TellWebhook): Promise<void>;
}

/** Result of a check of one node's files; `damage` has a sentence for each component. */
export type FileCheck =
  { node: string; state: 'checked'; damage: string[] } | { node: string; state: 'unknown'; because: string };

/** Read-only activities for `plan`, `status` and `why`. */
export interface ViewActivities {
  view(input: { cluster: string }): Promise<ClusterView>;
  /** The certificates that nodes hold. */
  certificates(input: { cluster: string } & Scope): Promise<CertificatesView>;
  /** Compares the files on one node, or on all, with what was installed. The next operation repairs damaged ones. */
  checkFiles(input: { cluster: string; node?: string }): Promise<FileCheck[]>;
  /** Plans for the declaration `text`, or for the accepted one when `text` is absent. */
  preview(input: { cluster: string; text?: string }): Promise<PlanPreview>;
}

/** Daily maintenance of Vault. */
export interface VaultUpkeepActivities {
  /** Deletes expired certificates of one authority from Vault. Does nothing for the CA of vault-kms if the cluster has no such CA. */
  tidyAuthority(input: { cluster: string; authority: Authority }): Promise<void>;
  /** Replaces the secret-id of this machine when less than a third of its lifetime is left. */
  renewSecretId(input: { cluster: string }): Promise<{ secretId: 'kept' | 'renewed' }>;
}

/** `copy` is set while the snapshot still has to be copied to the declared bucket. */
export type BackupOutcome = { outcome: 'kept'; backup: Backup; copy?: 'to come' } | { outcome: 'no etcd yet' };

/** Backups of a cluster's etcd. Nothing in the cluster is changed. */
export interface BackupActivities {
  /** Takes a snapshot, verifies it and keeps it on the worker's machine. */
  backUpEtcd(input: { cluster: string }): Promise<BackupOutcome>;
  /** Copies a snapshot of this worker's machine to the declared bucket; returns the copy. Throws BackupFailed. */
  copyBackup(input: { cluster: string; backup: Backup }): Promise<Backup>;
  /** Records a failed backup; returns the webhooks to notify. */
  recordFailedBackup(input: { cluster: string; because: string }): Promise<Subscription[]>;
}

/** Restore drills: snapshots are restored on the worker's machine, as a test. */
export interface DrillActivities {
  /** Restores the newest snapshot, and records the result unless it throws. @throws CkeError BackupFailed */
  restoreForTest(input: { cluster: string }): Promise<Drill>;
  /** Records a failed drill; returns the webhooks to notify. */
  recordFailedDrill(input: { cluster: string; because: string }): Promise<Subscription[]>;
}

export interface RestoreOrder {
  cluster: string;
  /** `machine:/path` of a snapshot on the worker's machine, or `s3://bucket/key` of one in the declared bucket. */
  place: string;
  /** Whether a person has accepted that writes after the snapshot are lost. */
  loss: 'accepted' | 'not accepted';
  /** Former control planes whose machines are gone for good: their etcd members count as lost if they don't answer. */
  lost?: string[];
  by: string;
}

export interface RestoreActivities {
  /**
   * Orders a restore of etcd from a snapshot. Locks out a running operation.
   * @throws CkeError BackupFailed, NodeUnreachable, QuorumAtRisk when the quorum is not lost or the loss of writes was not accepted
   */
  beginRestore(input: RestoreOrder): Promise<void>;
}

/** Before a restore, `place` names the snapshot; before a recovery, `from` names the node whose data are used. */
export interface SurvivorsOrder extends Pick<RestoreOrder, 'cluster' | 'lost' | 'by'> {
  from?: string;
  place?: string;
}

export interface RecoveryOrder extends Omit<SurvivorsOrder, 'place'> {
  from: string;
}

/** For a cluster that has lost its quorum, but has a member with intact data. */
export interface RecoveryActivities {
  /**
   * Lists the data of each member.
   * @throws CkeError NodeUnreachable, QuorumAtRisk when the quorum is not lost or `from` must not be used, BackupFailed without a snapshot in
   * `place`
   */
  lookAtSurvivors(input: SurvivorsOrder): Promise<Survivor[]>;
  /**
   * Copies the data of member `from` to the worker's machine, and orders a restore from them. @throws the errors of `lookAtSurvivors` and
   * `beginRestore`
   */
  beginRecovery(input: RecoveryOrder): Promise<void>;
}

export interface ImageActivities {
  /** Pulls the `images` that the node runs, or will run, and does not have yet. Stops nothing, and needs no epoch. Throws ImageMissing. */
  bringImages(input: {
    cluster: string;
    revision: number;
    node: string;
    images: Declaration['images'];
  }): Promise<{ pulled: number }>;
}

export type WatchBegun = 'at first' | 'again';

export interface WatchActivities {
  /**
   * Watches the management etcd and the nodes' Docker events, and wakes the cluster's workflow; ends when it is cancelled or its worker
   * stops. `again` means that the watch was interrupted and may have missed events, so the workflow is woken at once.
   */
  watchCluster(input: { cluster: string; begun: WatchBegun }): Promise<void>;
}
