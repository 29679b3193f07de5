/** All error codes. Temporal failures carry the code as their type, and docs/errors.md explains each with its cure. */
export type ErrorCode =
  | 'NodeUnreachable'
  | 'NodeAuthentication'
  | 'NodeHostKeyChanged'
  | 'DockerMissing'
  | 'DockerDenied'
  | 'DockerForwardingOff'
  | 'DockerFailed'
  | 'ImageMissing'
  | 'RegistryRefused'
  | 'PreflightFailed'
  | 'CrashLoop'
  | 'NotHealthy'
  | 'EtcdUnavailable'
  | 'EtcdRefused'
  | 'QuorumAtRisk'
  | 'VaultSealed'
  | 'VaultUnreachable'
  | 'VaultDenied'
  | 'VaultFailed'
  | 'KubernetesUnavailable'
  | 'KubernetesRefused'
  | 'StoreUnavailable'
  | 'StoreConflict'
  | 'Fenced'
  | 'StalePlan'
  | 'ApprovalRefused'
  | 'RotationRefused'
  | 'NotificationFailed'
  | 'BackupFailed'
  | 'InventoryFailed'
  | 'DeclarationRefused'
  | 'DeclarationMissing'
  | 'ClusterDestroyed'
  | 'NotInitialised'
  | 'TemporalUnavailable'
  | 'ManagerUnreachable'
  | 'SettingsInvalid'
  | 'InvalidRequest';

/** `retry`: trying again may help. `never`: a person has to act, or the declaration has to change. */
export type Remedy = 'retry' | 'never';

export interface Complaint {
  code: ErrorCode;
  /** One line: who and what, e.g. `cp-2 (10.0.0.12): Docker refused the connection`. */
  message: string;
  /** Name of the node it is about. */
  node?: string;
  /** What was found. Never a secret. */
  got?: string;
  want?: string;
  /** The command or action that fixes it. */
  fix?: string;
  remedy: Remedy;
}

/** The one error class of the project: who, what, why, cure, and nothing secret. `message` is the first line. */
export class CkeError extends Error {
  readonly complaint: Complaint;

  constructor(complaint: Complaint) {
    super(complaint.message);
    this.name = complaint.code;
    this.complaint = complaint;
  }
}

/** The error as a terminal shows it: the message with its code (see docs/errors.md), then the got, want and fix lines. */
export function describeComplaint({ code, message, got, want, fix }: Complaint): string {
  const [title = '', ...rest] = message.split('\n');
  const lines = [`${title} (${code})`, ...rest];
  if (got !== undefined) lines.push(`  got    ${got}`);
  if (want !== undefined) lines.push(`  want   ${want}`);
  if (fix !== undefined) lines.push(`  fix    ${fix}`);
  return lines.join('\n');
}

/** `describeComplaint` on one line, for use inside a sentence. */
export function describeOnOneLine(complaint: Complaint): string {
  return describeComplaint(complaint).replaceAll(/\s+/g, ' ');
}
