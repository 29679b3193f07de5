import type { ApprovalReason } from '../declaration/maintenance.ts';

/** How much of the running cluster a step disturbs. */
export type Disruption = 'none' | 'reload' | 'restart' | 'drain' | 'outage';

/** A node that a step changes. `because` gives the reason and names the field that differs, if there is one. */
export interface Target {
  node: string;
  because: string;
}

/** A container that is to be replaced or started. The id prevents a delayed call from touching a newer container. */
export interface ContainerTarget extends Target {
  /** Id of the existing container, if there is one. */
  containerId?: string;
  /** Set when the boot taints (taints for a freshly booted node) must be added to the Node object before the container starts. */
  first?: 'boot taints';
}

export interface StepBase {
  disruption: Disruption;
  /** The kind of risk that this step carries. The approval policy may require an approval for that kind. Set by decide(). */
  risk?: ApprovalReason;
  /** Fingerprints of the approvals that allow the step, if it needed any. */
  approvals?: string[];
}

export type Phase =
  | 'prepare'
  | 'proxies'
  | 'etcd-bootstrap'
  | 'api-servers'
  | 'components'
  | 'certificates'
  | 'etcd-maintenance'
  | 'kubernetes-objects'
  | 'node-attributes'
  | 'departures'
  | 'repairs'
  | 'reboots'
  | 'waiting'
  | 'converged';
