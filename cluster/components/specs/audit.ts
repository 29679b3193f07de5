import type { KubeApiOptions } from '../../declaration/service-options.ts';
import { bind } from '../container.ts';
import { textFile } from '../files.ts';
import type { BindMount, FileSpec } from '../spec.ts';

const policyPath = '/etc/kubernetes/apiserver/audit-policy.yaml';

/** Returns the API server's audit flags. A log file is rotated at 100 MB; at most 10 old files are kept, for at most 30 days. */
export function auditArgs({ audit_log_enabled, audit_log_path }: KubeApiOptions): string[] {
  if (!audit_log_enabled) return [];
  const rotation = ['--audit-log-maxage=30', '--audit-log-maxbackup=10', '--audit-log-maxsize=100'];
  return [
    `--audit-log-path=${audit_log_path}`,
    `--audit-policy-file=${policyPath}`,
    ...(audit_log_path === '-' ? [] : rotation),
  ];
}

/** Returns the audit policy file. Unlike in the original CKE, its name has no digest: changes are detected by comparing the content. */
export function auditFiles({ audit_log_enabled, audit_log_policy }: KubeApiOptions): FileSpec[] {
  return audit_log_enabled ? [textFile(policyPath, audit_log_policy)] : [];
}

/**
 * Mounts the log file's directory, because the container's root filesystem is read-only. The mount is omitted if `extra_binds` already
 * covers the directory.
 */
export function auditMounts({ audit_log_enabled, audit_log_path, extra_binds }: KubeApiOptions): BindMount[] {
  if (!audit_log_enabled || audit_log_path === '-') return [];
  const directory = audit_log_path.slice(0, audit_log_path.lastIndexOf('/'));
  if (directory === '' || extra_binds.some(({ destination }) => `${directory}/`.startsWith(`${destination}/`)))
    return [];
  return [bind(directory, { access: 'rw', source_kind: 'created' })];
}
