import type Docker from 'dockerode';
import type { BindMount, ContainerSpec } from '../../../cluster/components/spec.ts';
import { withSelinuxLabel } from './selinux.ts';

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
