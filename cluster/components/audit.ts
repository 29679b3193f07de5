import type { KubeApiOptions } from '../declaration/service-options.ts';
import { bind } from './container.ts';
import { textFile } from './files.ts';
import type { BindMount, FileSpec } from './spec.ts';

const policy = '/etc/kubernetes/apiserver/audit-policy.yaml';

/** Flags of auditing. A log file is rotated: 10 files of 100 MB, 30 days at most. */
export function auditArgs({ audit_log_enabled, audit_log_path }: KubeApiOptions): string[] {
  if (!audit_log_enabled) return [];
  const rotation = ['--audit-log-maxage=30', '--audit-log-maxbackup=10', '--audit-log-maxsize=100'];
  return [
    `--audit-log-path=${audit_log_path}`,
    `--audit-policy-file=${policy}`,
    ...(audit_log_path === '-' ? [] : rotation),
  ];
}

/** The audit policy. (CKE put a digest into the file's name; here the changed file itself counts as drift.) */
export function auditFiles({ audit_log_enabled, audit_log_policy }: KubeApiOptions): FileSpec[] {
  return audit_log_enabled ? [textFile(policy, audit_log_policy)] : [];
}

/** Mounts the log file's directory, because the container's root is read-only. Skipped if `extra_binds` already covers the directory. */
export function auditMounts({ audit_log_enabled, audit_log_path, extra_binds }: KubeApiOptions): BindMount[] {
  if (!audit_log_enabled || audit_log_path === '-') return [];
  const directory = audit_log_path.slice(0, audit_log_path.lastIndexOf('/'));
  if (directory === '' || extra_binds.some(({ destination }) => `${directory}/`.startsWith(`${destination}/`)))
    return [];
  return [bind(directory, { access: 'rw', source_kind: 'created' })];
}
