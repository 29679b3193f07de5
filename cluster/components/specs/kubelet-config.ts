import type { NodeDeclaration } from '../../declaration/declaration.ts';
import type { ConfigDocument, Json, KubeletOptions, Taint } from '../../declaration/service-options.ts';
import { flagValue } from '../../declaration/extra-args.ts';
import type { CgroupDriver } from '../../nodes/needs/facts.ts';
import { configText } from '../component-config.ts';
import type { ComponentSpec, FileSpec } from '../spec.ts';

/**
 * Paths of the kubelet's files. Unlike in the original CKE, the kubelet's CA is not /etc/kubernetes/pki/ca.crt: that file belongs to the
 * API server, and components don't share files.
 */
export const kubeletPaths = {
  configuration: '/etc/kubernetes/kubelet/config.yml',
  kubeconfig: '/etc/kubernetes/kubelet/kubeconfig',
  authority: '/etc/kubernetes/kubelet/ca.crt',
  /** The certificate and its key, without the extensions `.crt` and `.key`. */
  pair: '/etc/kubernetes/pki/kubelet',
  /** The kubelet's home directory. Like Docker, the kubelet looks for registry credentials there. */
  home: '/etc/kubernetes/kubelet/registries',
} as const;

/**
 * Text of the KubeletConfiguration, merged by `configText`. Unless the user declares a cgroup driver, none is set here: see
 * `withCgroupDriver`.
 */
export function kubeletConfigText(options: KubeletOptions, node: NodeDeclaration): string {
  const { config, boot_taints, cri_endpoint } = options;
  const taints = registeredTaints(config, boot_taints);
  return configText({
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    defaults: {
      clusterDomain: 'cluster.local',
      healthzBindAddress: '0.0.0.0',
      readOnlyPort: 0,
      runtimeRequestTimeout: '15m',
      volumePluginDir: '/opt/volume/bin',
    },
    declared: config,
    forced: {
      authentication: {
        anonymous: { enabled: false },
        webhook: { enabled: true },
        x509: { clientCAFile: kubeletPaths.authority },
      },
      authorization: { mode: 'Webhook' },
      // Pods query the DNS cache of their own node.
      clusterDNS: [node.address],
      containerRuntimeEndpoint: runtimeUrl(cri_endpoint),
      ...(taints.length > 0 && { registerWithTaints: taints }),
      tlsCertFile: `${kubeletPaths.pair}.crt`,
      tlsPrivateKeyFile: `${kubeletPaths.pair}.key`,
    },
  });
}

/**
 * A comment that is appended to the `resolvConf` line of a kubelet's configuration if the path was detected on the node rather than
 * declared by the user.
 */
export const detectedResolvConfComment = '# found on the node';

/**
 * Returns the kubelet's files with `resolvConf` added to the configuration. `detectedPath` is the file that lists the node's DNS resolvers.
 *
 * A path that the user declared takes precedence. A path declared as a flag is also written into the configuration file, because
 * `check_resolvers` (publish-script.ts) reads only that file and would otherwise report the path as wrong.
 *
 * The detected path is not part of the spec, because a spec never depends on the state of a node. The path is added only when the files are
 * installed, and only if it differs from the kubelet's default, /etc/resolv.conf. Nodes with the default keep their configuration
 * unchanged, so their kubelets need not be recreated.
 */
export function withResolvConf(
  { container, files }: Pick<ComponentSpec, 'container' | 'files'>,
  detectedPath: string,
): FileSpec[] {
  const flag = flagValue(container.command, 'resolv-conf');
  if (flag === undefined && detectedPath === '/etc/resolv.conf') return files;
  const value = flag === undefined ? `${detectedPath} ${detectedResolvConfComment}` : JSON.stringify(flag);
  return withDefaultField(files, 'resolvConf', value);
}

/** The cgroup driver that the user has declared, by the flag or in the configuration. */
export function declaredCgroupDriver({ extra_args, config }: KubeletOptions): CgroupDriver | undefined {
  const value = flagValue(extra_args, 'cgroup-driver') ?? config?.['cgroupDriver'];
  return value === 'systemd' || value === 'cgroupfs' ? value : undefined;
}

/**
 * Returns the kubelet's files with the driver of the node's containerd, which containerd 1 can't tell the kubelet itself. As with
 * `withResolvConf`, a declared value takes precedence, and the kubelet's default, cgroupfs, is not written.
 */
export function withCgroupDriver(files: FileSpec[], detected: CgroupDriver | undefined): FileSpec[] {
  return detected === 'systemd' ? withDefaultField(files, 'cgroupDriver', detected) : files;
}

function withDefaultField(files: FileSpec[], field: string, value: string): FileSpec[] {
  return files.map((file) =>
    file.path !== kubeletPaths.configuration || file.content !== 'text' || `\n${file.text}`.includes(`\n${field}:`)
      ? file
      : { ...file, text: `${file.text}${field}: ${value}\n` },
  );
}

/** Path of the container runtime's socket. */
export function criSocketOf({ cri_endpoint }: KubeletOptions): string {
  return runtimeUrl(cri_endpoint).replace(/^unix:\/\//, '');
}

/**
 * Converts a CRI endpoint to a URL, since the original CKE accepted a bare socket path. /var/run is rewritten to /run: the kubelet's
 * container mounts the node's /run, and may have no /var/run.
 */
export function runtimeUrl(criEndpoint: string): string {
  const url = criEndpoint.includes('://') ? criEndpoint : `unix://${criEndpoint}`;
  return url.replace(/^unix:\/\/\/var\/run\//, 'unix:///run/');
}

/** Returns the user's `registerWithTaints` plus `boot_taints`. A boot taint replaces a user's taint with the same key. */
function registeredTaints(config: ConfigDocument | undefined, bootTaints: Taint[]): Json[] {
  const declared = config?.['registerWithTaints'];
  const bootTaintKeys = new Set(bootTaints.map(({ key }) => key));
  const kept = Array.isArray(declared) ? declared.filter((taint) => !bootTaintKeys.has(keyOf(taint))) : [];
  return [...kept, ...bootTaints.map(({ key, value, effect }) => ({ key, value, effect }))];
}

function keyOf(taint: Json): string {
  if (typeof taint !== 'object' || taint === null || Array.isArray(taint)) return '';
  return typeof taint['key'] === 'string' ? taint['key'] : '';
}
