import type { NodeDeclaration } from '../declaration/declaration.ts';
import type { ConfigDocument, Json, KubeletOptions, Taint } from '../declaration/service-options.ts';
import { flagValue } from '../declaration/extra-args.ts';
import { configText } from './component-config.ts';
import type { ComponentSpec, FileSpec } from './spec.ts';

/**
 * Files of the kubelet. CKE kept the CA in /etc/kubernetes/pki/ca.crt; here that file belongs to the API server, and components don't share
 * files.
 */
export const kubeletPaths = {
  configuration: '/etc/kubernetes/kubelet/config.yml',
  kubeconfig: '/etc/kubernetes/kubelet/kubeconfig',
  authority: '/etc/kubernetes/kubelet/ca.crt',
  pair: '/etc/kubernetes/pki/kubelet',
  /** The kubelet's home directory, in which it looks for registry logins as Docker does. */
  home: '/etc/kubernetes/kubelet/registries',
} as const;

/**
 * Text of the KubeletConfiguration, merged by `configText`. No cgroup driver is set here: the kubelet uses the driver that the container
 * runtime reports, or else the user's setting.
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

/** Marks the line `resolvConf` in a kubelet's configuration when the path was detected on the node, not declared by the user. */
export const foundOnNode = '# found on the node';

/**
 * The kubelet's files for a node whose resolvers are listed in the file `resolvConf`. A path that the user declared takes precedence. That
 * path is written into the configuration file even if it was declared as a flag, because the file check does not see flags. The detected
 * path is not part of the spec, which does not depend on what is found on a node. So no kubelet is recreated on a node whose
 * /etc/resolv.conf lists the resolvers.
 */
export function withResolvConf(
  { container, files }: Pick<ComponentSpec, 'container' | 'files'>,
  resolvConf: string,
): FileSpec[] {
  const flag = flagValue(container.command, 'resolv-conf');
  if (flag === undefined && resolvConf === '/etc/resolv.conf') return files;
  const value = flag === undefined ? `${resolvConf} ${foundOnNode}` : JSON.stringify(flag);
  return files.map((file) =>
    file.path !== kubeletPaths.configuration || file.content !== 'text' || /^resolvConf:/mu.test(file.text)
      ? file
      : { ...file, text: `${file.text}resolvConf: ${value}\n` },
  );
}

/**
 * Converts a CRI endpoint to a URL, since CKE accepted a bare socket path. /var/run is rewritten to /run: the kubelet's container mounts
 * the node's /run, and may have no /var/run.
 */
export function runtimeUrl(criEndpoint: string): string {
  const url = criEndpoint.includes('://') ? criEndpoint : `unix://${criEndpoint}`;
  return url.replace(/^unix:\/\/\/var\/run\//, 'unix:///run/');
}

/** The user's taints with the boot taints added; a boot taint replaces one with the same key. */
function registeredTaints(config: ConfigDocument | undefined, bootTaints: Taint[]): Json[] {
  const declared = config?.['registerWithTaints'];
  const booted = new Set(bootTaints.map(({ key }) => key));
  const kept = Array.isArray(declared) ? declared.filter((taint) => !booted.has(keyOf(taint))) : [];
  return [...kept, ...bootTaints.map(({ key, value, effect }) => ({ key, value, effect }))];
}

function keyOf(taint: Json): string {
  if (typeof taint !== 'object' || taint === null || Array.isArray(taint)) return '';
  return typeof taint['key'] === 'string' ? taint['key'] : '';
}
