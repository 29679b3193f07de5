import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { optionsOf } from '../declaration/pools.ts';

/** Where container runtimes look for CNI programs. */
export const cniProgramDirectory = '/opt/cni/bin';

/** The plug-ins that the CNI project publishes. All others come with their network add-on. */
export const publishedPrograms =
  'bandwidth bridge dhcp dummy firewall host-device host-local ipvlan loopback macvlan portmap ptp sbr static tap tuning vlan vrf'.split(
    ' ',
  );

/** The published plug-ins that a node's CNI configuration names. Without them no pod starts on the node. */
export function declaredCniPrograms({ declaration, node }: Omit<CniInput, 'podCidr'>): string[] {
  const file = optionsOf(declaration, node).kubelet.cni_conf_file;
  const named = file === undefined ? [] : typesIn(JSON.parse(file.content));
  return publishedPrograms.filter((program) => named.includes(program));
}

/** The programs that a CNI configuration names, at any depth: plug-ins and their IPAM. */
function typesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) =>
    field === 'type' && typeof inner === 'string' ? [inner] : typesIn(inner),
  );
}

interface CniInput {
  declaration: Pick<Declaration, 'options' | 'pools'>;
  node: Pick<NodeDeclaration, 'pool'>;
  podCidr: string | undefined;
}

/**
 * The CNI configuration of a node with its pod CIDR filled in for `$POD_CIDR`. Undefined when none is declared, or when it uses
 * `$POD_CIDR` and the node has no pod CIDR yet.
 */
export function cniConfiguration({ declaration, node, podCidr }: CniInput): { path: string; text: string } | undefined {
  const file = optionsOf(declaration, node).kubelet.cni_conf_file;
  if (file === undefined) return undefined;
  const path = `/etc/cni/net.d/${file.name}`;
  if (!file.content.includes('$POD_CIDR')) return { path, text: file.content };
  return podCidr === undefined ? undefined : { path, text: file.content.replaceAll('$POD_CIDR', podCidr) };
}
