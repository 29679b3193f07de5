import { canonicalJson } from './canonical.ts';
import type { ApprovalReason, ApprovalPolicy } from './declaration/maintenance.ts';
import type { Step } from './steps/step.ts';

/** What an approval covers: one change of one target under one revision of the declaration (D-17). */
export interface ApprovalSubject {
  /** Kind of the step. */
  kind: string;
  /** A node's name; or `kubernetes`, `etcd` or `rivers` when that component's version changes on all nodes. */
  target: string;
  from: string;
  to: string;
  /** Revision of the declaration that caused the step. */
  revision: number;
}

/** A step that waits for approval. All other steps go on meanwhile. */
export interface PendingApproval extends ApprovalSubject {
  /** Hash of the subject: unrelated changes of the declaration don't change it. */
  fingerprint: string;
  risk: ApprovalReason;
  because: string;
  /** Nodes on which the step waits. */
  nodes: string[];
  /** Who asked for the step by a command such as `cke-client reboot`; absent when a revision of the declaration caused it. */
  askedBy?: string;
  /** Who started the operation that requests approval, and when the request expires (RFC 3339). Both are set once it is recorded. */
  requestedBy?: string;
  expiresAt?: string;
}

/** The answer to a question: `open` without an answer, and again after the answer has expired. */
export type ApprovalState =
  { state: 'open' } | { state: 'approved' } | { state: 'rejected'; by: string; reason?: string };

/** What decide() knows about approvals. */
export interface ApprovalFacts {
  revision: number;
  /** The approval policy in force, if it requires a second person's approval; absent otherwise. */
  policy?: ApprovalPolicy;
  /** Unanswered approval requests of campaigns. A campaign requests approval before it begins. */
  ofCampaigns?: PendingApproval[];
  fingerprintOf: (subject: ApprovalSubject) => string;
  stateOf: (fingerprint: string) => ApprovalState;
}

/** Approval facts for plans without recorded answers. Every step that needs approval waits, and fingerprints are the unhashed text. */
export const unasked: ApprovalFacts = {
  revision: 0,
  fingerprintOf: subjectText,
  stateOf: () => ({ state: 'open' }),
};

/** Kind of the question that a campaign asks before it rotates a CA. */
export const rotationKind = 'rotate-ca';

/** Kind of the question that asks whether a change of the Secrets encryption key may skip a control plane that can't be observed. */
export const exclusionKind = 'change-encryption-key-without';

/** The text that is hashed to get a fingerprint. */
export function subjectText({ kind, target, from, to, revision }: ApprovalSubject): string {
  return canonicalJson({ kind, target, from, to, revision });
}

/** One line for people: `upgrade etcd: v3.6.15 → v3.6.16`. */
export function describeSubject({ kind, target, from, to }: Omit<ApprovalSubject, 'revision'>): string {
  return `${kind.replaceAll('-', ' ')}: ${target}, ${from} → ${to}`;
}

/** Approvals that these steps have used up. `undone` lists the kinds of steps that failed on some nodes; their approvals stay valid. */
export function servedBy(steps: Step[], undone: ReadonlySet<Step['kind']>): string[] {
  return steps.filter((step) => concludes(step) && !undone.has(step.kind)).flatMap(({ approvals = [] }) => approvals);
}

/** Whether this step uses its approval up. Other approvals stay valid until the cluster has converged, or until they expire. */
export function concludes({ kind, risk }: Step): boolean {
  return kind === 'remove-node' || kind === 'delete-node-object' || kind === 'delete-resources' || risk === 'outage';
}
