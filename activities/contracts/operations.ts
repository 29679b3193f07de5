import type { PlannedChange, PlanPreview } from '../../cluster/apply/saved-plan.ts';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import type { Backup, Drill } from '../../cluster/backups/backup.ts';
import type { Survivor } from '../../cluster/backups/recovery.ts';
import type { Authority } from '../../cluster/certificates/certificate.ts';
import type { Rotatable } from '../../cluster/certificates/trust.ts';
import type { CertificatesView, CertificateScope } from '../../cluster/certificates/view.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Notification, Subscription } from '../../cluster/notifications/notification.ts';
import type { OperationReport, Plan } from '../../cluster/plan.ts';
import type { SetAside } from '../../cluster/reconcile/step.ts';
import type { ClusterView } from '../../cluster/view.ts';
import type { AnswerInput } from '../approvals/approval-store.ts';

/** The events for which the watch has woken the cluster's workflow. */
export interface WatchEvents {
  /** At most three. `kind` marks a new revision of the declaration. */
  first: { kind?: 'declaration'; because: string }[];
  /** The number of further events. */
  more: number;
}

/** The input of one round of an operation. */
export interface Round {
  cluster: string;
  /**
   * The fencing epoch. Absent in an operation's first round. That round acquires the next epoch, which locks out earlier operations
   * (rule E-03 in docs/reference/rules.md).
   */
  epoch?: number;
  /** Steps that have failed in this operation. The rest of the operation skips them. */
  setAside: SetAside[];
  /** A saved plan, passed only in the first round. The plan's declaration is accepted only if this round plans the same steps. */
  planned?: PlannedChange;
  /** Who requested the operation. The name is shown to people who are asked for an approval. */
  requestedBy?: string;
  /** Why the operation was started. Absent if an older release scheduled the round. */
  because?: string;
  /** What `because` describes, if the watch has started the operation. Absent in the payloads of releases up to 0.2.0. */
  events?: WatchEvents;
  /** Fingerprints of the approvals that were used up: their steps have run since the last round. */
  spent?: string[];
  /**
   * Digests of the node observations that `lookAtShare` has just made; passed only in the first round. If a node's cached observation has
   * one of these digests, the node is not queried again.
   */
  nodeDigests?: string[];
}

/** Result of a round. Small enough for a Temporal payload even with 1,000 nodes. */
export interface Decision {
  plan: Plan;
  /** Fencing epoch that all later activities of the operation carry. */
  epoch: number;
  revision: number;
  /** Seconds until the next periodic reconcile. */
  intervalSeconds: number;
  /** Maximum number of nodes that one batch workflow changes at the same time. */
  lanes: number;
  /** The nodes of a large cluster are observed in groups, called shares. This is the number of shares; absent for a small cluster. */
  shares?: number;
  /** Time of the observation, in RFC 3339 format. The decision takes into account everything that happened before this time. */
  observedAt: string;
  /** The webhooks and the events that each subscribes to. Absent if no webhook is declared. */
  webhooks?: Subscription[];
  paused?: { by: string; because: string };
}

/** Activities that plan a round and record the end of an operation. They change nothing on nodes. */
export interface OperationActivities {
  /** @throws CkeError StalePlan when a saved plan differs from what would be done now */
  observeAndDecide(input: Round): Promise<Decision>;
  /**
   * Observes one group of a large cluster's worker nodes. `share` is the group's index, from 0 to `shares - 1`. Returns a short digest of
   * each node's observation.
   */
  lookAtShare(input: Pick<Round, 'cluster' | 'requestedBy'> & { share: number; shares: number }): Promise<string[]>;
  finishOperation(input: {
    cluster: string;
    requestedBy: string;
    because: string;
    events?: WatchEvents;
    report: OperationReport;
  }): Promise<void>;
}

/** Activities that request approvals and record people's answers. */
export interface ApprovalActivities {
  /** @throws CkeError ApprovalRefused with the reason */
  answerApproval(input: { cluster: string } & AnswerInput): Promise<PendingApproval>;
  /**
   * Requests another person's approval before a CA is rotated, if the current policy requires it. `to` is the name of the new CA. Returns
   * a phrase that describes the missing approval, or undefined if the rotation may begin.
   * @throws CkeError RotationRefused if somebody has rejected the rotation
   */
  missingForRotation(input: { cluster: string; of: Rotatable; to: string; by: string }): Promise<string | undefined>;
}

export interface WebhookNotification {
  cluster: string;
  /** Name of the webhook in the declaration. */
  webhook: string;
  /** The notification to post. */
  story: Notification;
  /** When the event happened, in RFC 3339 format. */
  at: string;
}

export interface NotifyActivities {
  /**
   * Posts one notification (`story`) to one webhook; does nothing when the webhook is not declared any more. Throws NotificationFailed.
   */
  tellWebhook(input: WebhookNotification): Promise<void>;
}

/** The result of checking one node's files. `damage` has one sentence for each component with damaged files. */
export type FileCheck =
  { node: string; state: 'checked'; damage: string[] } | { node: string; state: 'unknown'; because: string };

/** Read-only activities for `plan`, `status` and `why`. */
export interface ViewActivities {
  view(input: { cluster: string }): Promise<ClusterView>;
  /** Lists the certificates that are installed on the nodes. */
  certificates(input: { cluster: string } & CertificateScope): Promise<CertificatesView>;
  /** Compares the files on one node, or on all nodes, with the files that were installed. The next operation repairs damaged files. */
  checkFiles(input: { cluster: string; node?: string }): Promise<FileCheck[]>;
  /** Plans for the declaration `text`, or for the accepted one when `text` is absent. */
  preview(input: { cluster: string; text?: string }): Promise<PlanPreview>;
}

/** Daily maintenance of Vault. */
export interface VaultUpkeepActivities {
  /** Deletes one CA's expired certificates from Vault. The vault-kms CA is optional, and is skipped if it is absent. */
  tidyAuthority(input: { cluster: string; authority: Authority }): Promise<void>;
  /** Replaces this machine's Vault AppRole secret-id if less than a third of its lifetime is left. */
  renewSecretId(input: { cluster: string }): Promise<{ secretId: 'kept' | 'renewed' }>;
}

/** `kept`: a snapshot was taken and stored. `copy` is set while the snapshot still has to be copied to the declared bucket. */
export type BackupOutcome = { outcome: 'kept'; backup: Backup; copy?: 'to come' } | { outcome: 'no etcd yet' };

/** Backups of a cluster's etcd. Nothing in the cluster is changed. */
export interface BackupActivities {
  /** Takes a snapshot, verifies it and stores it on the Temporal worker's machine. */
  backUpEtcd(input: { cluster: string }): Promise<BackupOutcome>;
  /** Copies a snapshot from the Temporal worker's machine to the declared bucket. Returns the copy's record. Throws BackupFailed. */
  copyBackup(input: { cluster: string; backup: Backup }): Promise<Backup>;
  /** Records a failed backup; returns the webhooks to notify. */
  recordFailedBackup(input: { cluster: string; because: string }): Promise<Subscription[]>;
}

/** Restore drills: snapshots are restored on the Temporal worker's machine, as a test. */
export interface DrillActivities {
  /** Restores the newest snapshot and records the result. If the activity throws, nothing is recorded. @throws CkeError BackupFailed */
  restoreForTest(input: { cluster: string }): Promise<Drill>;
  /** Records a failed drill; returns the webhooks to notify. */
  recordFailedDrill(input: { cluster: string; because: string }): Promise<Subscription[]>;
}

export interface RestoreOrder {
  cluster: string;
  /** The snapshot's location: `machine:/path` on the Temporal worker's machine, or `s3://bucket/key` in the declared bucket. */
  place: string;
  /** Whether a person has accepted that writes after the snapshot are lost. */
  loss: 'accepted' | 'not accepted';
  /** Former control planes that a person reports as permanently lost. The etcd member of such a node counts as lost unless it answers. */
  lost?: string[];
  by: string;
}

export interface RestoreActivities {
  /**
   * Requests a restore of etcd from a snapshot, and locks out any running operation.
   * @throws CkeError BackupFailed, NodeUnreachable, or QuorumAtRisk if the quorum is not lost or the loss of writes was not accepted
   */
  beginRestore(input: RestoreOrder): Promise<void>;
}

/**
 * The input of `lookAtSurvivors`. For a restore from a snapshot, `place` is the snapshot's location. For a recovery from a surviving
 * member, `from` is that member's node.
 */
export interface SurvivorsQuery extends Pick<RestoreOrder, 'cluster' | 'lost' | 'by'> {
  from?: string;
  place?: string;
}

export interface RecoveryOrder extends Omit<SurvivorsQuery, 'place'> {
  from: string;
}

/** Activities that recover an etcd that has lost its quorum, but still has a member with intact data. */
export interface RecoveryActivities {
  /**
   * Reports which data each etcd member still has.
   * @throws CkeError NodeUnreachable
   * @throws CkeError QuorumAtRisk if the quorum is not lost, or if recovering from the member on the node `from` is not allowed
   * @throws CkeError BackupFailed if there is no snapshot at `place`
   */
  lookAtSurvivors(input: SurvivorsQuery): Promise<Survivor[]>;
  /**
   * Copies etcd's data from the node `from` to the Temporal worker's machine, and requests a restore from that copy.
   * @throws the errors of `lookAtSurvivors` and `beginRestore`
   */
  beginRecovery(input: RecoveryOrder): Promise<void>;
}

export interface ImageActivities {
  /**
   * Pulls each of the `images` that the node needs and does not have yet. The activity stops no container, and needs no fencing epoch.
   * Throws ImageMissing.
   */
  bringImages(input: {
    cluster: string;
    revision: number;
    node: string;
    images: Declaration['images'];
  }): Promise<{ pulled: number }>;
}

export type WatchStartKind = 'at first' | 'again';

export interface WatchActivities {
  /**
   * Watches the management etcd and the nodes' Docker events, and wakes the cluster's workflow on a change. Runs until the activity is
   * cancelled or its Temporal worker stops. `begun: 'again'` means that an earlier watch was interrupted. In that case events may have
   * been missed, so the workflow is woken at once.
   */
  watchCluster(input: { cluster: string; begun: WatchStartKind }): Promise<void>;
}
