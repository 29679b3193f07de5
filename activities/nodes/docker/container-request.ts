import { dirname } from 'node:path/posix';
import type Docker from 'dockerode';
import type { BindMount, ContainerSpec } from '../../../cluster/components/spec.ts';
import { kmsSocketDirectory } from '../../../cluster/components/specs/vault-kms.ts';
import { flagValue } from '../../../cluster/declaration/extra-args.ts';

/** The body of Docker's create call for a component. Options that all components share are added here. */
export function containerRequest(spec: ContainerSpec, labels: Record<string, string>): Docker.ContainerCreateOptions {
  const [program = '', ...args] = spec.command;
  return {
    Image: spec.image,
    Entrypoint: spec.mount_namespace === 'host' ? ['/bin/sh', '-c', runInHostNamespace, program] : [program],
    Cmd: args,
    // Runs as root, since only root can read the keys, and some images default to another user.
    User: '0:0',
    Env: Object.entries(spec.env).map(([name, value]) => `${name}=${value}`),
    Labels: labels,
    StopTimeout: spec.stop_seconds,
    HostConfig: {
      NetworkMode: 'host',
      UTSMode: 'host',
      ReadonlyRootfs: spec.root_filesystem !== 'writable',
      LogConfig: rotatedLog,
      RestartPolicy: { Name: spec.restart },
      Privileged: spec.privilege === 'privileged',
      ...(spec.capabilities && {
        CapDrop: ['ALL'],
        CapAdd: spec.capabilities,
        SecurityOpt: ['no-new-privileges'],
      }),
      // With cgroup v2, Docker gives each container its own cgroup namespace by default. In such a namespace the kubelet can't find its
      // own cgroup, and then it does not limit the swap of pods.
      ...(spec.pid === 'host' ? { PidMode: 'host', CgroupnsMode: 'host' } : {}),
      Binds: spec.mounts
        .filter((mount) => mount.source_kind === 'created')
        .map((mount) => shortFormMount(withSelinuxLabel(mount, spec))),
      Mounts: spec.mounts.filter((mount) => mount.source_kind === 'required').map(longFormMount),
      Tmpfs: Object.fromEntries(spec.tmpfs.map((path) => [path, ''])),
    },
  };
}

/**
 * Runs the image's program `$0` in the host's mount namespace. The image is not visible there, so the program is reached through an open
 * directory; nothing is copied to the host. Tools such as dmsetup wait for udev on a semaphore, so the IPC namespace is the host's too.
 */
const runInHostNamespace =
  'program=$(command -v "$0") && exec nsenter --target 1 --mount --ipc -- "/proc/self/fd/3/$0" "$@" 3<"${program%/*}"';

/** At most 30 MB of log per container. */
export const rotatedLog = { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '3' } };

/** A mount in the short form (`-v`). Docker creates its source if that is missing. */
function shortFormMount({ source, destination, access, propagation, selinux_label }: BindMount): string {
  const flags = [access, propagation, selinux_label].filter((flag) => flag !== undefined);
  return `${source}:${destination}:${flags.join(',')}`;
}

/** A mount in the long form (`--mount`). Docker refuses a missing source, at creation and at every start (rule W-06). */
function longFormMount({ source, destination, access, propagation }: BindMount): Docker.MountConfig[number] {
  return {
    Type: 'bind',
    Source: source,
    Target: destination,
    ReadOnly: access === 'ro',
    ...(propagation === undefined ? {} : { BindOptions: { Propagation: propagation } }),
  };
}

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
function withSelinuxLabel(mount: BindMount, { command, privilege }: ContainerSpec): BindMount {
  const { source, selinux_label } = mount;
  if (privilege === 'privileged' || selinux_label !== undefined) return mount;
  const auditLog = flagValue(command, 'audit-log-path');
  const isAuditLog = auditLog !== undefined && source === dirname(auditLog) && !systemDirectories.has(source);
  return source === kmsSocketDirectory || isAuditLog ? { ...mount, selinux_label: 'z' } : mount;
}
