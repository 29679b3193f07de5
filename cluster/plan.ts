import type { PendingApproval } from './approvals/approval.ts';
import type { Component } from './components/component.ts';
import type { ErrorCode } from './errors.ts';
import type { Phase } from './reconcile/step-base.ts';
import type { Step } from './reconcile/step.ts';

/** Why a needed change is not being made. A plan with blockers is never `converged`. */
export interface Blocker {
  /** Stable name of the rule or condition, e.g. `node-unreachable`, `crash-loop`, or an id from docs/reference/rules.md such as `I-01`. */
  gate: string;
  code: ErrorCode;
  node?: string;
  /**
   * The nodes that the blocker is about: `node`, the nodes that cause it, and the first few of `others`. Absent in the reports of
   * releases up to 0.2.0.
   */
  nodes?: string[];
  component?: Component;
  /** The sentence an operator reads, with the relevant numbers. */
  because: string;
  /** How to fix it, as a literal command if there is one. */
  fix?: string;
  /** Number of further nodes with the same blocker; absent when the blocker is about a single node. */
  others?: number;
}

/** A condition that is expected to clear without a step. The cluster is observed again soon. */
export interface Wait {
  /** What is being waited for. */
  on: string;
  because: string;
  /**
   * What ends the wait.
   * - `approval`: a person approves another step. That may take long, so the next observation is not scheduled early.
   * - `started`: a component finishes starting. That takes minutes on a busy machine, and the operation waits for it.
   */
  until?: 'approval' | 'started';
}

export interface Plan {
  /** The first unfinished phase. It shows operators what the round is working on. */
  phase: Phase;
  steps: Step[];
  blockers: Blocker[];
  waits: Wait[];
  /** Messages for operators that block nothing, such as that a removed node could not be cleaned up. */
  notes?: string[];
  /** Steps that wait for approval; they are not among `steps`. */
  pending?: PendingApproval[];
  /** Certificates that should have been renewed by now; absent when there are none. */
  expiring?: ExpiringCertificate[];
}

/** A component whose certificate was not renewed in time. A plan lists at most 20. */
export interface ExpiringCertificate {
  node: string;
  component: Component;
  because: string;
}

/** A step that failed, with the error's code and message. */
export interface FailedStep {
  /** The step's title. */
  step: string;
  code: string;
  message: string;
  /** `kind`, `component` and `nodes` are absent if the operation itself failed, and in the reports of releases up to 0.2.0. */
  kind?: Step['kind'];
  component?: Component;
  /** The nodes that the step was to change, and the node that the error is about. */
  nodes?: string[];
}

/** The report of an operation that has ended. The report is stored in the cluster's history. */
export interface OperationReport {
  outcome: 'converged' | 'waiting' | 'blocked' | 'failed' | 'paused' | 'cancelled' | 'destroyed';
  rounds: number;
  /** Descriptions of the steps that were done, at most 100. */
  done: string[];
  failed: FailedStep[];
  blockers: Blocker[];
  waits: Wait[];
  notes?: string[];
  /** Steps that wait for approval; absent when there are none. */
  pending?: PendingApproval[];
  /** Certificates that should have been renewed by now. */
  expiring?: ExpiringCertificate[];
  /** What a paused operation would have done next. */
  nextStep?: string;
  revision: number;
  epoch: number;
}
