import type { Declaration, DeclarationParts } from '../declaration.ts';
import { defaultsOf } from '../defaults.ts';
import { problemAt, type PathStep, type Problem } from '../problems/problem.ts';

/** A declared network needs an IPv4 pod subnet, and must be the only pod network. */
export function podNetworkProblems({ fields, declaredFields }: DeclarationParts): Problem[] {
  const { network = 'none', pod_subnet, options, pools = [], addons = [], images, defaults } = fields;
  if (network === 'none') return [];
  const problems: Problem[] = [];
  const refuse = (path: PathStep[], value: unknown, code: string, want: string, hint: string) =>
    problems.push(problemAt(path, value, { code, want, hint }));
  const second = (path: PathStep[], value: unknown) =>
    refuse(path, value, 'second-network', `nothing here, because of network: ${network}`, onlyOneNetwork);

  if (!declaredFields.includes('pod_subnet'))
    refuse(['pod_subnet'], undefined, 'required', `a pod_subnet for ${network}`, 'for example 10.244.0.0/16');
  if (pod_subnet?.includes(':'))
    refuse(['network'], network, 'address-family', 'none', `${network} is set up only for an IPv4 pod_subnet`);
  if (network === 'calico' && defaults !== undefined && defaultsOf(defaults).kubeletSees !== 'its host')
    refuse(
      ['network'],
      network,
      'needs-defaults',
      'defaults: 3 too',
      'Calico’s volumes need a kubelet that sees its host (docs/reference/defaults.md)',
    );
  if (options?.kubelet.cni_conf_file) second(['options', 'kubelet', 'cni_conf_file'], options.kubelet.cni_conf_file);
  for (const [index, { kubelet }] of pools.entries())
    if (kubelet.cni_conf_file) second(['pools', index, 'kubelet', 'cni_conf_file'], kubelet.cni_conf_file);
  for (const [index, { name }] of addons.entries())
    if (name === 'flannel' || (name === 'calico' && network !== 'calico')) second(['addons', index, 'name'], name);
  if (network === 'flannel' && images?.require_digests && images['cni-plugins'] === undefined) {
    const hint = 'flannel needs the programs of this image, and images.require_digests is true';
    refuse(['images', 'cni-plugins'], undefined, 'digest-required', 'an image with its digest', hint);
  }
  return problems;
}

const onlyOneNetwork = 'a cluster has one pod network: remove this, or declare network: none';

/** The subnets that the unchanged manifests of these add-ons use, whatever `pod_subnet` says. */
export const manifestSubnets: Readonly<Record<string, string>> = { flannel: '10.244.0.0/16', calico: '192.168.0.0/16' };

/** Warns about a network that is declared as an add-on, and whose published manifest does not fit `pod_subnet`. */
export function networkAddonWarnings({ network, pod_subnet, addons }: Declaration): Problem[] {
  if (network !== 'none' || pod_subnet === undefined) return [];
  return Object.entries(manifestSubnets).flatMap(([name, subnet]) => {
    const index = addons.findIndex((addon) => addon.name === name && addon.source.includes('github'));
    if (index === -1 || subnet === pod_subnet) return [];
    const hint = `the published manifest of ${name} uses ${subnet}, not pod_subnet ${pod_subnet}`;
    return [problemAt(['addons', index, 'name'], name, { code: 'network-subnet', want: `network: ${name}`, hint })];
  });
}

/** Refuses a direct change from one network to another: both would run, and running pods keep their old addresses. */
export function networkChangeProblems({ network: from }: Declaration, { network: to }: Declaration): Problem[] {
  if (from === to || from === 'none' || to === 'none') return [];
  const hint = `${from} and ${to} can't run together: apply network: none, remove ${from} from the nodes, then declare ${to} (docs/start/network.md)`;
  return [problemAt(['network'], to, { code: 'second-network', want: `${from} or none`, hint })];
}
