import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { optionsOf } from '../../declaration/pools.ts';

/** Where container runtimes look for CNI programs. */
export const cniProgramDirectory = '/opt/cni/bin';

/** The plug-ins in the default image: those of the CNI project, and Flannel's. Any other plug-in is installed by the network add-on that uses it. */
export const upstreamCniPlugins =
  'bandwidth bridge dhcp dummy firewall flannel host-device host-local ipvlan loopback macvlan portmap ptp sbr static tap tuning vlan vrf'.split(
    ' ',
  );

/** Returns the plug-ins from `upstreamCniPlugins` that a node's CNI configuration uses. No pod can start on the node without them. */
export function declaredCniPrograms({ declaration, node }: Omit<CniInput, 'podCidr'>): string[] {
  const file = optionsOf(declaration, node).kubelet.cni_conf_file;
  const usedTypes = file === undefined ? [] : typesIn(JSON.parse(file.content));
  return upstreamCniPlugins.filter((program) => usedTypes.includes(program));
}

/** Returns the `type` fields of a CNI configuration at any depth. They name the plug-in programs, including IPAM plug-ins. */
function typesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) =>
    field === 'type' && typeof inner === 'string' ? [inner] : typesIn(inner),
  );
}

interface CniInput {
  declaration: Pick<Declaration, 'options' | 'pools' | 'network'>;
  node: Pick<NodeDeclaration, 'pool'>;
  podCidr: string | undefined;
}

/**
 * Returns a node's CNI configuration, with `$POD_CIDR` replaced by the node's pod CIDR. Returns undefined if no configuration is declared,
 * or if the configuration uses `$POD_CIDR` and the node has no pod CIDR yet.
 */
export function cniConfiguration({ declaration, node, podCidr }: CniInput): { path: string; text: string } | undefined {
  const file = optionsOf(declaration, node).kubelet.cni_conf_file;
  if (file === undefined) return undefined;
  const path = `/etc/cni/net.d/${file.name}`;
  if (!file.content.includes('$POD_CIDR')) return { path, text: file.content };
  return podCidr === undefined ? undefined : { path, text: file.content.replaceAll('$POD_CIDR', podCidr) };
}
