import { certificateRequest } from '../../certificates/catalogue.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { optionsOf } from '../../declaration/pools.ts';
import type { KubeProxyOptions } from '../../declaration/service-options.ts';
import { configText } from '../component-config.ts';
import { bind, fileRootMount } from '../container.ts';
import { reachabilityOf, type ComponentDefinition } from '../definition.ts';
import { ports } from '../endpoint.ts';
import { kubeconfigFile, textFile } from '../files.ts';

const directory = '/etc/kubernetes/proxy';
const kubeconfig = `${directory}/kubeconfig`;
const configPath = `${directory}/config.yml`;

/** kube-proxy runs on every node, unless the declaration disables it. */
export const kubeProxy: ComponentDefinition = {
  runs: ({ options }) => !options['kube-proxy'].disable,
  healthPort({ declaration, node }) {
    const address = optionsOf(declaration, node)['kube-proxy'].config?.['metricsBindAddress'];
    return { scheme: 'http', port: ports.proxyHealth, path: '/healthz', from: reachabilityOf(address) };
  },
  parts({ declaration, node }) {
    const options = optionsOf(declaration, node)['kube-proxy'];
    return {
      container: {
        binary: 'kube-proxy',
        args: [`--config=${configPath}`],
        mounts: [fileRootMount('/etc/kubernetes'), bind('/lib/modules', { access: 'ro', source_kind: 'created' })],
        tmpfs: ['/run'],
        // In the kube-proxy image, `iptables` is a wrapper that writes to the root filesystem: on its first call, the wrapper points the
        // iptables symlinks to the variant that the host uses (legacy or nft).
        root_filesystem: 'writable',
        privilege: 'privileged',
      },
      root: '/etc/kubernetes',
      files: [
        kubeconfigFile(kubeconfig, declaration, certificateRequest({ kind: 'kube-proxy', declaration })),
        textFile(configPath, proxyConfig(options, declaration, node)),
      ],
    };
  },
};

/** Without clusterCIDR kube-proxy can't tell pod traffic from other traffic, and masquerades nothing. */
function proxyConfig({ config }: KubeProxyOptions, { pod_subnet }: Declaration, node: NodeDeclaration): string {
  return configText({
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    defaults: {
      hostnameOverride: node.name,
      metricsBindAddress: '0.0.0.0',
      conntrack: { tcpEstablishedTimeout: '24h', tcpCloseWaitTimeout: '1h' },
      ...(pod_subnet !== undefined && { clusterCIDR: pod_subnet }),
    },
    declared: config,
    forced: { clientConnection: { kubeconfig } },
  });
}
