import { dirname } from 'node:path/posix';
import type { BindMount, ContainerSpec } from '../../cluster/components/spec.ts';
import { kmsSocketDirectory } from '../../cluster/components/vault-kms.ts';
import { flagValue } from '../../cluster/declaration/extra-args.ts';

/** Directories that must not be relabelled, even if they hold the audit log: the host's own programs would lose access to them. */
const systemDirectories = new Set(
  '/ /boot /dev /etc /home /lib /opt /proc /root /run /srv /sys /tmp /usr /var /var/lib /var/log /var/log/audit /var/run /var/tmp'.split(
    ' ',
  ),
);

/**
 * Adds the default SELinux label to a mount. With `selinux-enabled`, Docker relabels the mount's source; otherwise Docker ignores
 * the label. Only our own directories get a label by default. Labels are not part of the spec, so that no running container is recreated
 * for them.
 *
 * Only short-form mounts (`-v`) can have a label, and Docker creates their source if it is missing. That must not happen to etcd's data
 * (rule W-06). So the container that installs our files (`file-container.ts`) labels the directories of those files and of etcd, through
 * its own mounts. Privileged containers are not confined.
 */
export function withSelinuxLabel(mount: BindMount, { command, privilege }: ContainerSpec): BindMount {
  const { source, selinux_label } = mount;
  if (privilege === 'privileged' || selinux_label !== undefined) return mount;
  const auditLog = flagValue(command, 'audit-log-path');
  const isAuditLog = auditLog !== undefined && source === dirname(auditLog) && !systemDirectories.has(source);
  return source === kmsSocketDirectory || isAuditLog ? { ...mount, selinux_label: 'z' } : mount;
}
