import type { Mount, ServiceParams } from '../declaration/service-options.ts';
import type { BindMount, ContainerSpec } from './spec.ts';

/** The container settings that a component defines. `containerOf` combines them with the user's settings. */
export interface ContainerParts {
  /** Name of the binary, which is looked up on the image's PATH. */
  binary: string;
  args: string[];
  /** Set if the component turns the user's `extra_args` into its configuration file. By default they are appended to the command line. */
  extraArgs?: 'into its configuration';
  /** Our environment variables; a user's variable with the same name replaces ours. */
  env?: Record<string, string>;
  mounts: BindMount[];
  tmpfs?: string[];
  root_filesystem?: ContainerSpec['root_filesystem'];
  privilege?: ContainerSpec['privilege'];
  pid?: ContainerSpec['pid'];
  mount_namespace?: ContainerSpec['mount_namespace'];
  restart?: ContainerSpec['restart'];
  stop_seconds?: number;
}

/** Builds a container from our parts and the user's settings. A user's bind mount replaces ours if both have the same destination. */
export function containerOf(
  { binary, args, extraArgs, mounts, ...rest }: ContainerParts,
  { image, params }: { image: string; params: ServiceParams },
): ContainerSpec {
  const builtInMounts = mounts.filter(
    ({ destination }) => !params.extra_binds.some((one) => one.destination === destination),
  );
  return {
    image,
    command: [binary, ...args, ...(extraArgs === undefined ? params.extra_args : [])],
    env: { ...rest.env, ...params.extra_env },
    mounts: [...builtInMounts, ...params.extra_binds.map(bindOf)],
    tmpfs: rest.tmpfs ?? [],
    ...(rest.root_filesystem && { root_filesystem: rest.root_filesystem }),
    privilege: rest.privilege ?? 'none',
    pid: rest.pid ?? 'container',
    ...(rest.mount_namespace && { mount_namespace: rest.mount_namespace }),
    restart: rest.restart ?? 'always',
    stop_seconds: rest.stop_seconds ?? 10,
  };
}

function bindOf({ source, destination, read_only, propagation, selinux_label }: Mount): BindMount {
  return {
    source,
    destination,
    access: read_only ? 'ro' : 'rw',
    ...(propagation && { propagation }),
    ...(selinux_label && { selinux_label }),
    source_kind: 'created',
  };
}

/** A bind mount of a host path at the same path in the container. */
export function bind(
  path: string,
  options: Pick<BindMount, 'access' | 'source_kind'> & Partial<Pick<BindMount, 'propagation'>>,
): BindMount {
  return { source: path, destination: path, ...options };
}

/** A read-only mount of the directory that holds a component's files. The container does not start if the directory is missing. */
export function fileRootMount(root: '/etc/kubernetes' | '/etc/etcd' | '/etc/rivers'): BindMount {
  return bind(root, { access: 'ro', source_kind: 'required' });
}
