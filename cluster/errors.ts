/** All error codes. Temporal failures carry the code as their type, and docs/reference/errors.md explains each code and its fix. */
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

/** `retry` means that trying again may help. `never` means that a person has to act, or the declaration has to change. */
export type Remedy = 'retry' | 'never';

/** The details of an error, as plain data. */
export interface Complaint {
  code: ErrorCode;
  /** One line that names the affected node or component and the failure, e.g. `cp-2 (10.0.0.12): Docker refused the connection`. */
  message: string;
  /** Name of the affected node. */
  node?: string;
  /** The value or state that was found. It never contains a secret. */
  got?: string;
  /** The value or state that was expected. */
  want?: string;
  /** The command or action that fixes the error. */
  fix?: string;
  /** Set if a node is up but too slow: what timed out, and after how many seconds. */
  slow?: { in: 'SSH handshake' | 'SSH request' | 'Docker call'; seconds: number };
  remedy: Remedy;
}

/**
 * The project's only error class. An error states what failed, where, why, and how to fix it. It never contains a secret. `message` holds
 * only the summary; the details are in `complaint`.
 */
export class CkeError extends Error {
  readonly complaint: Complaint;

  constructor(complaint: Complaint) {
    super(complaint.message);
    this.name = complaint.code;
    this.complaint = complaint;
  }
}

/** Formats an error for a terminal: the message with its code (see docs/reference/errors.md), followed by the lines `got`, `want` and `fix`. */
export function describeComplaint({ code, message, got, want, fix }: Complaint): string {
  const [title = '', ...rest] = message.split('\n');
  const lines = [`${title} (${code})`, ...rest];
  if (got !== undefined) lines.push(`  got    ${got}`);
  if (want !== undefined) lines.push(`  want   ${want}`);
  if (fix !== undefined) lines.push(`  fix    ${fix}`);
  return lines.join('\n');
}

/** Formats an error like `describeComplaint`, but on one line, for use inside a sentence. */
export function describeOnOneLine(complaint: Complaint): string {
  return describeComplaint(complaint).replaceAll(/\s+/g, ' ');
}
