import { dirname } from 'node:path/posix';
import type { BindMount, ContainerSpec } from '../../../cluster/components/spec.ts';
import { kmsSocketDirectory } from '../../../cluster/components/specs/vault-kms.ts';
import { flagValue } from '../../../cluster/declaration/extra-args.ts';

/** Directories that must not be relabelled, even if they hold the audit log: the host's own programs would lose access to them. */
const systemDirectories = new Set(
  '/ /boot /dev /etc /home /lib /opt /proc /root /run /srv /sys /tmp /usr /var /var/lib /var/log /var/log/audit /var/run /var/tmp'.split(
    ' ',
  ),
);

/**
 * Adds the default SELinux label to a mount. If Docker runs with `selinux-enabled`, it relabels the mount's source; otherwise it ignores
 * the label. Only the KMS socket and audit log directories get a default label. Privileged containers are unconfined and need none.
 * Default labels are not part of the container spec, so adding one never causes a running container to be recreated.
 *
 * Only short-form mounts (`-v`) can have a label, and Docker creates the source of such a mount if it is missing. Docker must never create
 * etcd's data directory (rule W-06). That directory and the directories of our installed files therefore use the long form (`--mount`),
 * and can't be labelled here. They get their label from the mounts of the container that installs our files (`file-container.ts`).
 */
export function withSelinuxLabel(mount: BindMount, { command, privilege }: ContainerSpec): BindMount {
  const { source, selinux_label } = mount;
  if (privilege === 'privileged' || selinux_label !== undefined) return mount;
  const auditLog = flagValue(command, 'audit-log-path');
  const isAuditLog = auditLog !== undefined && source === dirname(auditLog) && !systemDirectories.has(source);
  return source === kmsSocketDirectory || isAuditLog ? { ...mount, selinux_label: 'z' } : mount;
}
