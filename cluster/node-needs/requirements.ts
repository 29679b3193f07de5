import { componentsOf, componentSpec } from '../components/component-spec.ts';
import { type Component, componentInfo } from '../components/component.ts';
import { ports } from '../components/endpoint.ts';
import { healthPortOf } from '../components/health-port.ts';
import { runtimeUrl } from '../components/kubelet-config.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { kubernetesMinorFacts, type Minor } from '../declaration/minors.ts';
import { optionsOf } from '../declaration/pools.ts';
import type { KubeletOptions } from '../declaration/service-options.ts';

/** What Kubernetes requires of a node. */
export interface NodeRequirements {
  /** The required kernel settings (sysctls). */
  settings: KernelSetting[];
  cgroup: 'any version' | 'only version 2';
  /** Ports that the node's components listen on. */
  ports: { port: number; component: Component }[];
  swap: 'refused' | 'tolerated';
  /** Path of the container runtime's socket. */
  criSocket: string;
  /** Whether a kubelet of the declared version works with old container runtimes, such as containerd 1. */
  oldRuntimeSupport: Minor['oldRuntimeSupport'];
  /** The name of the declared CNI configuration file, and the CNI plug-ins that the configuration needs. */
  cni: { file: string; programs: string[] } | undefined;
  /** Host paths that are mounted into the kubelet's container with shared mount propagation. */
  sharedPaths: string[];
  /** Addresses that must be able to reach every port of this node: the addresses of all nodes, and the pod subnet. */
  peers: string[];
  /** Ports that this program and users of the cluster connect to. */
  publicPorts: number[];
  /**
   * Ports that this program connects to when it checks the health of a newly started component. If such a port is unreachable, the check
   * waits until its timeout and then passes, because the container is running.
   */
  healthPorts: number[];
}

/** A kernel setting that must exist. If `wanted` is set, the setting must have that value. */
export interface KernelSetting {
  /** Path below /proc/sys. */
  name: string;
  wanted?: string;
  /** The kernel module that provides the setting. */
  module?: string;
}

const conntrack: KernelSetting = { name: 'net/netfilter/nf_conntrack_count', module: 'nf_conntrack' };

/** Without this setting, a client of a Service gets no answer from a pod on the same bridge. */
const bridgeNetfilter: KernelSetting = {
  name: 'net/bridge/bridge-nf-call-iptables',
  wanted: '1',
  module: 'br_netfilter',
};

/** Derives a node's requirements from its components and its kubelet's settings. */
export function requirementsOf(declaration: Declaration, node: NodeDeclaration): NodeRequirements {
  const { kubelet } = optionsOf(declaration, node);
  const components = componentsOf(declaration, node);
  const cni = cniOf(kubelet);
  return {
    settings: [
      { name: 'net/ipv4/ip_forward', wanted: '1' },
      ...(components.includes('kube-proxy') ? [conntrack] : []),
      ...(cni?.programs.includes('bridge') ? [bridgeNetfilter] : []),
    ],
    cgroup: needsCgroup2(declaration, kubelet) ? 'only version 2' : 'any version',
    ports: components.flatMap((component) => componentInfo[component].ports.map((port) => ({ port, component }))),
    swap: kubelet.config?.['failSwapOn'] === false ? 'tolerated' : 'refused',
    criSocket: runtimeUrl(kubelet.cri_endpoint).replace(/^unix:\/\//, ''),
    oldRuntimeSupport: kubernetesMinorFacts(declaration.kubernetes_version).oldRuntimeSupport,
    cni,
    sharedPaths: sharedPathsOf(declaration, node),
    peers: [
      ...declaration.nodes.map(({ address }) => address),
      ...(declaration.pod_subnet ? [declaration.pod_subnet] : []),
    ],
    publicPorts: node.control_plane ? [ports.apiServer, ports.etcdClient] : [],
    healthPorts: components.flatMap((component) => {
      const health = healthPortOf(declaration, node, component);
      return health?.from === 'network' ? [health.port] : [];
    }),
  };
}

/**
 * The requirements for `cke-client nodes prepare`. They add the br_netfilter module if no CNI configuration is declared, because a network
 * add-on may put pods on a bridge. For example, Flannel needs the module to start, and Docker 27.3 and later don't load the module.
 * `cke-client apply` does not require the module, because other add-ons work without it.
 */
export function requirementsToPrepareFor(declaration: Declaration, node: NodeDeclaration): NodeRequirements {
  const requirements = requirementsOf(declaration, node);
  return requirements.cni ? requirements : { ...requirements, settings: [...requirements.settings, bridgeNetfilter] };
}

function needsCgroup2({ kubernetes_version: version }: Declaration, { config }: KubeletOptions): boolean {
  return (
    kubernetesMinorFacts(version).cgroup1 === 'only if failCgroupV1 is false' && config?.['failCgroupV1'] !== false
  );
}

function cniOf({ cni_conf_file: file }: KubeletOptions): NodeRequirements['cni'] {
  if (file === undefined) return undefined;
  const pluginTypes = [...file.content.matchAll(/"type":\s*"([^"]+)"/g)].map(([, program = '']) => program);
  return { file: file.name, programs: [...new Set([...pluginTypes, 'loopback'])] };
}

function sharedPathsOf(declaration: Declaration, node: NodeDeclaration): string[] {
  const { mounts } = componentSpec({ declaration, node, component: 'kubelet' }).container;
  return mounts.filter(({ propagation }) => propagation?.endsWith('shared')).map(({ source }) => source);
}
