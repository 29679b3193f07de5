import { certificateRequest } from '../certificates/catalogue.ts';
import { flagValue } from '../declaration/extra-args.ts';
import { bind, fileRoot } from './container.ts';
import { reachOf, type ComponentDefinition } from './definition.ts';
import { ports } from './endpoint.ts';
import { authorityFile, certificatePair, kubeconfigFile, textFile } from './files.ts';
import { kubeletConfigText, kubeletPaths as paths } from './kubelet-config.ts';
import { optionsOf } from '../declaration/pools.ts';
import type { PrivateRegistry } from '../declaration/private-registries.ts';
import type { BindMount, FileSpec } from './spec.ts';

/**
 * The kubelet of a node, in a container. The paths that the kubelet manages are shared with the host. The manager sets the node's labels
 * and taints (cluster/node-attributes): a kubelet could only add them when it registers the node.
 */
export const kubelet: ComponentDefinition = {
  runs: 'always',
  healthPort({ declaration, node }) {
    const { extra_args, config } = optionsOf(declaration, node).kubelet;
    const address = flagValue(extra_args, 'healthz-bind-address') ?? config?.['healthzBindAddress'];
    return { scheme: 'http', port: ports.kubeletHealth, path: '/healthz', from: reachOf(address) };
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
        mounts: [...hostMounts, ...runtimeMounts(options.cri_endpoint)],
        tmpfs: ['/tmp'],
        privilege: 'privileged',
        pid: 'host',
        // After a boot the manager starts the kubelet, once the boot taints are back on the Node object. Docker's restart policy would not
        // wait for that.
        ...(options.boot_taints.length > 0 && { restart: 'no' as const }),
      },
      root: '/etc/kubernetes',
      files: [
        authorityFile(paths.authority, 'kubernetes', declaration),
        ...certificatePair(paths.pair, certificate),
        kubeconfigFile(paths.kubeconfig, declaration, certificate),
        textFile(paths.configuration, kubeletConfigText(options, node)),
        ...loginFiles(registries),
      ],
    };
  },
};

/** With these registry logins, pods need no pull secrets for private registries, not even the pods of cluster DNS. */
function loginFiles(registries: PrivateRegistry[]): FileSpec[] {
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
  fileRoot('/etc/kubernetes'),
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

/** Data directories of known container runtimes: the kubelet watches their disk usage. For other runtimes the user declares the mount. */
const runtimeData: Readonly<Record<string, string>> = {
  containerd: '/var/lib/containerd',
  crio: '/var/lib/containers',
};

function runtimeMounts(criEndpoint: string): BindMount[] {
  return Object.entries(runtimeData).flatMap(([name, path]) =>
    criEndpoint.includes(name) ? [shared(path, 'rshared')] : [],
  );
}
