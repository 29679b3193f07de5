import type { ApprovalReason } from '../declaration/maintenance.ts';

/** How much of the running cluster a step disturbs. */
export type Disruption = 'none' | 'reload' | 'restart' | 'drain' | 'outage';

/** A node that a step touches, and why, down to the field that differs. */
export interface Target {
  node: string;
  because: string;
}

/** A container that is to be replaced or started. The id prevents a delayed call from touching a newer container. */
export interface ContainerTarget extends Target {
  /** Id of the present container; absent when there is none. */
  containerId?: string;
  /** What has to be on the Node object before the container starts. */
  first?: 'boot taints';
}

export interface StepBase {
  disruption: Disruption;
  /** The reason for which the policy may demand an approval; decide() adds it. */
  risk?: ApprovalReason;
  /** Fingerprints of the approvals that allow the step, if it needed any. */
  approvals?: string[];
}
