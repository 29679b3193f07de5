import { componentsOf, componentSpec } from '../../components/component-spec.ts';
import { type Component, componentInfo } from '../../components/component.ts';
import { ports } from '../../components/endpoint.ts';
import { healthPortOf } from '../../components/health-port.ts';
import { criSocketOf, declaredCgroupDriver } from '../../components/specs/kubelet-config.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { defaultsOf } from '../../declaration/defaults.ts';
import { parseImageReference } from '../../declaration/image-reference.ts';
import { defaultImages } from '../../declaration/images.ts';
import { kubernetesMinorFacts, type Minor } from '../../declaration/versions/minors.ts';
import { optionsOf } from '../../declaration/pools.ts';
import type { KubeletOptions } from '../../declaration/service-options.ts';
import type { CgroupDriver } from './facts.ts';

/** What Kubernetes requires of a node. */
export interface NodeRequirements {
  /** The required kernel settings (sysctls). */
  settings: KernelSetting[];
  cgroup: 'any version' | 'only version 2';
  cgroupDriver: {
    declared: CgroupDriver | undefined;
    /** Whether a runtime that tells the kubelet its driver, such as containerd 2, may override the declared driver. */
    overridden: 'tolerated' | 'refused';
    /** The nodes under systemd on which containerd must have the driver `systemd` if no driver is declared. */
    systemdOn: 'no node' | 'new nodes' | 'all nodes';
  };
  /** The image that the runtime must use for the pods' sandboxes, and whether its registry is one of `private_registries`. */
  pauseImage?: { image: string; needsLogin: boolean };
  /** The fields of `images` that name a default image that exists only for amd64. */
  amd64Images: string[];
  /** If present, ufw and the chain FORWARD are checked. They must let the pods' packets through. */
  packetFilter?: { podSubnet: string | undefined; forwarding: 'opened by the network' | 'must be open' };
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
    cgroupDriver: {
      declared: declaredCgroupDriver(kubelet),
      overridden: prefersSystemd(declaration) ? 'refused' : 'tolerated',
      systemdOn: 'no node',
    },
    amd64Images: amd64ImagesOf(declaration),
    ports: components.flatMap((component) => componentInfo[component].ports.map((port) => ({ port, component }))),
    swap: kubelet.config?.['failSwapOn'] === false ? 'tolerated' : 'refused',
    criSocket: criSocketOf(kubelet),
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

/** What the flags of `cke-client nodes prepare` ask for. */
export interface PrepareWishes {
  /** Nodes in service may be drained for their cgroup driver. */
  drain?: boolean;
  upgradeRuntime?: boolean;
}

/**
 * The requirements for `cke-client nodes prepare`. They go beyond those of `cke-client apply`, which refuses only what can't work. For
 * example, they add the br_netfilter module if no CNI configuration is declared: an add-on such as Flannel needs the module to start, and
 * Docker 27.3 and later don't load it, but other add-ons work without it.
 */
export function requirementsToPrepareFor(
  declaration: Declaration,
  node: NodeDeclaration,
  { drain, upgradeRuntime }: PrepareWishes = {},
): NodeRequirements {
  const requirements = requirementsOf(declaration, node);
  const { images, private_registries: registries, pod_subnet: podSubnet, network } = declaration;
  const pauseRegistry = parseImageReference(images.pause ?? '')?.registry ?? 'docker.io';
  return {
    ...requirements,
    ...(requirements.cni === undefined && { settings: [...requirements.settings, bridgeNetfilter] }),
    ...(upgradeRuntime && { oldRuntimeSupport: 'refused' }),
    cgroupDriver: {
      ...requirements.cgroupDriver,
      ...(drain && { overridden: 'refused' }),
      ...(prefersSystemd(declaration) && { systemdOn: drain ? 'all nodes' : 'new nodes' }),
    },
    ...(images.pause !== undefined && {
      pauseImage: { image: images.pause, needsLogin: registries.some(({ host }) => host === pauseRegistry) },
    }),
    // Flannel and Calico add their own rules to the chain FORWARD.
    packetFilter: { podSubnet, forwarding: network === 'none' ? 'must be open' : 'opened by the network' },
  };
}

const prefersSystemd = ({ defaults }: Declaration) => defaultsOf(defaults).cgroupDriver === 'systemd under systemd';

/** A mirror's copy of a default image counts as that image. It is recognised by its path and tag. */
function amd64ImagesOf({ images, dns_exporter, kubernetes_version }: Declaration): string[] {
  const defaults = defaultImages(kubernetes_version);
  return (['unbound', ...(dns_exporter ? (['unbound-exporter'] as const) : [])] as const).filter((name) =>
    images[name].replace(/@.*/, '').endsWith(defaults[name].slice(defaults[name].indexOf('/'))),
  );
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
