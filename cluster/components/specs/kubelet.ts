import { certificateRequest } from '../../certificates/catalogue.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { defaultsOf } from '../../declaration/defaults.ts';
import { flagValue } from '../../declaration/extra-args.ts';
import { bind, fileRootMount } from '../container.ts';
import { reachabilityOf, type ComponentDefinition } from '../definition.ts';
import { ports } from '../endpoint.ts';
import { authorityFile, certificatePair, kubeconfigFile, textFile } from '../files.ts';
import { kubeletConfigText, kubeletPaths as paths } from './kubelet-config.ts';
import { optionsOf } from '../../declaration/pools.ts';
import type { PrivateRegistry } from '../../declaration/private-registries.ts';
import type { BindMount, FileSpec } from '../spec.ts';

/**
 * The kubelet of a node. It runs in a container; `kubeletSeesHost` says whose files it sees. This program sets the node's
 * labels and taints (cluster/nodes/attribute-changes.ts), because a kubelet can add them only when it registers the node.
 */
export const kubelet: ComponentDefinition = {
  runs: 'always',
  healthPort({ declaration, node }) {
    const { extra_args, config } = optionsOf(declaration, node).kubelet;
    const address = flagValue(extra_args, 'healthz-bind-address') ?? config?.['healthzBindAddress'];
    return { scheme: 'http', port: ports.kubeletHealth, path: '/healthz', from: reachabilityOf(address) };
  },
  parts({ declaration, node }) {
    const { private_registries: registries } = declaration;
    const options = optionsOf(declaration, node).kubelet;
    const certificate = certificateRequest({ kind: 'kubelet', declaration, node });
    return {
      container: {
        binary: 'kubelet',
        args: [
          `--config=${paths.configuration}`,
          `--hostname-override=${node.name}`,
          `--kubeconfig=${paths.kubeconfig}`,
          // Without this flag the kubelet picks an address by DNS or the default route, which is wrong on some nodes with two networks.
          `--node-ip=${node.address}`,
        ],
        ...(registries.length > 0 && { env: { HOME: paths.home } }),
        ...(kubeletSeesHost(declaration, node)
          ? { mount_namespace: 'host' as const, mounts: [] }
          : { mounts: [...hostMounts, ...runtimeMounts(options.cri_endpoint)], tmpfs: ['/tmp'] }),
        privilege: 'privileged',
        pid: 'host',
        // After a reboot, this program first puts the boot taints back on the Node object and then starts the kubelet. Docker's
        // restart policy would start the kubelet without waiting for the taints.
        ...(options.boot_taints.length > 0 && { restart: 'no' as const }),
      },
      root: '/etc/kubernetes',
      files: [
        authorityFile(paths.authority, 'kubernetes', declaration),
        ...certificatePair(paths.pair, certificate),
        kubeconfigFile(paths.kubeconfig, declaration, certificate),
        textFile(paths.configuration, kubeletConfigText(options, node)),
        ...registryLoginFiles(registries),
      ],
    };
  },
};

/**
 * Whether a node's kubelet runs in the host's mount namespace, as under kubeadm. Otherwise it sees only its image and `hostMounts`, and
 * looks for the paths of hostPath volumes there. The host's namespace can't show a path under another name, so a kubelet whose
 * `extra_binds` do that stays in its container.
 */
export function kubeletSeesHost(declaration: Declaration, node: NodeDeclaration): boolean {
  const { extra_binds } = optionsOf(declaration, node).kubelet;
  return (
    defaultsOf(declaration.defaults).kubeletSees === 'its host' &&
    extra_binds.every(({ source, destination }) => source === destination)
  );
}

/**
 * Gives the kubelet the credentials of the private registries. Pods, including the cluster DNS pods, then need no image pull secret.
 */
function registryLoginFiles(registries: PrivateRegistry[]): FileSpec[] {
  if (registries.length === 0) return [];
  return [{ path: `${paths.home}/.docker/config.json`, mode: '0600', content: 'registry-logins', registries }];
}

const readOnly = (path: string, source_kind: BindMount['source_kind']) => bind(path, { access: 'ro', source_kind });
const writable = (path: string, source_kind: BindMount['source_kind']) => bind(path, { access: 'rw', source_kind });
const shared = (path: string, propagation: 'shared' | 'rshared'): BindMount => ({
  ...writable(path, 'created'),
  propagation,
});

const hostMounts: BindMount[] = [
  fileRootMount('/etc/kubernetes'),
  readOnly('/etc/machine-id', 'required'),
  readOnly('/etc/os-release', 'required'),
  readOnly('/opt/cni/bin', 'created'),
  readOnly('/etc/cni/net.d', 'created'),
  shared('/var/lib/kubelet', 'rshared'),
  shared('/opt/volume/bin', 'shared'),
  writable('/var/log/pods', 'created'),
  writable('/var/log/containers', 'created'),
  writable('/var/lib/cni', 'created'),
  { ...writable('/run', 'required'), propagation: 'rshared' },
  writable('/sys', 'required'),
  writable('/dev', 'required'),
];

/**
 * Data directories of known container runtimes. They are mounted because the kubelet monitors their disk usage. For any other runtime, the
 * user must declare the mount.
 */
const runtimeDataDirectories: Readonly<Record<string, string>> = {
  containerd: '/var/lib/containerd',
  crio: '/var/lib/containers',
};

function runtimeMounts(criEndpoint: string): BindMount[] {
  return Object.entries(runtimeDataDirectories).flatMap(([name, path]) =>
    criEndpoint.includes(name) ? [shared(path, 'rshared')] : [],
  );
}
