import { canonicalJson } from '../canonical.ts';
import type { ApprovalReason, ApprovalPolicy } from '../declaration/maintenance.ts';
import type { Step } from '../reconcile/step.ts';

/**
 * What an approval covers: one change of one target under one revision of the declaration (D-17).
 * The fields are hashed, so their values are identifiers: if one is spelled differently, the approval has to be given again.
 */
export interface ApprovalSubject {
  /** Kind of the step. */
  kind: string;
  /** The name of a node. For a version change that affects all nodes, this is `kubernetes`, `etcd` or `rivers` instead. */
  target: string;
  from: string;
  to: string;
  /** Revision of the declaration that caused the step. */
  revision: number;
}

/** The input of a fingerprint. */
export interface HashedSubject extends ApprovalSubject {
  /** If `to` is a sentence for people: the data that is hashed in its place. */
  change?: string;
}

/** A step that waits for approval. The other steps run in the meantime. */
export interface PendingApproval extends ApprovalSubject {
  /** Hash of the `HashedSubject` fields, including `revision`, and of nothing else. */
  fingerprint: string;
  risk: ApprovalReason;
  because: string;
  /** The nodes that the step will act on once it is approved. */
  nodes: string[];
  /** The user who requested the step with a command such as `cke-client reboot`. Absent if a change of the declaration caused the step. */
  askedBy?: string;
  /** The user who started the operation (the reconcile run) that needs the approval. Set when the approval request is recorded. */
  requestedBy?: string;
  /** When the approval request expires (RFC 3339). Set when the approval request is recorded. */
  expiresAt?: string;
}

/** The state of an approval request. A request is `open` until it is answered, and becomes `open` again when the answer expires. */
export type ApprovalState =
  { state: 'open' } | { state: 'approved' } | { state: 'rejected'; by: string; reason?: string };

/** What decide() knows about approvals. */
export interface ApprovalFacts {
  revision: number;
  /** The approval policy in force, if it requires a second person's approval; absent otherwise. */
  policy?: ApprovalPolicy;
  /**
   * Unanswered approval requests of campaigns (long-running procedures such as a CA rotation). A campaign requests approval before it
   * begins.
   */
  ofCampaigns?: PendingApproval[];
  fingerprintOf: (subject: HashedSubject) => string;
  stateOf: (fingerprint: string) => ApprovalState;
}

/**
 * Approval facts for planning when no answers are recorded. Every step that needs approval waits. Here the subject's text serves as the
 * fingerprint, without hashing.
 */
export const noApprovalAnswers: ApprovalFacts = {
  revision: 0,
  fingerprintOf: subjectText,
  stateOf: () => ({ state: 'open' }),
};

/** The `kind` of the approval request for a CA rotation. */
export const rotationKind = 'rotate-ca';

/** The `kind` of the approval request to change the Secrets encryption key without waiting for a control plane that can't be observed. */
export const keyChangeWithoutNodeKind = 'change-encryption-key-without';

/** The text that is hashed to get a fingerprint. */
export function subjectText({ kind, target, from, to, change, revision }: HashedSubject): string {
  return canonicalJson({ kind, target, from, to: change ?? to, revision });
}

/** Describes the subject in one line, such as `upgrade: etcd, v3.6.15 → v3.6.16`. */
export function describeSubject({ kind, target, from, to }: Omit<ApprovalSubject, 'revision'>): string {
  return `${kind.replaceAll('-', ' ')}: ${target}, ${from} → ${to}`;
}

/**
 * Returns the approvals that `steps` have consumed. `failedKinds` lists the kinds of steps that failed on some nodes. The approvals of
 * those kinds stay valid.
 */
export function approvalsConsumedBy(steps: Step[], failedKinds: ReadonlySet<Step['kind']>): string[] {
  return steps
    .filter((step) => consumesApproval(step) && !failedKinds.has(step.kind))
    .flatMap(({ approvals = [] }) => approvals);
}

/** Whether running the step consumes its approval. If not, the approval lasts until it expires or the cluster converges. */
export function consumesApproval({ kind, risk }: Step): boolean {
  return kind === 'remove-node' || kind === 'delete-node-object' || kind === 'delete-resources' || risk === 'outage';
}
