import { isMapping } from './mapping.ts';
import type { Mapping } from './mapping.ts';
import type { Problem } from './problem.ts';
import { valueAt } from './schema-problems.ts';

/** Fields of RKE's cluster.yml, and their equivalents here. */
const fields: [rke: string, today: string][] = [
  ['cluster_name', 'name'],
  ['kubernetes_version', 'kubernetes_version, without the v in front and without -rancher…'],
  ['ssh_key_path', 'cke-client init NAME --ssh-key FILE: keys are kept in Vault'],
  ['nodes.hostname_override', 'nodes[].hostname'],
  ['nodes.internal_address', 'nodes[].address, if the manager reaches it, too: a node has one address'],
  ['nodes.port', 'nodes[].ssh.port'],
  ['nodes.role', 'nodes[].control_plane: true for controlplane and etcd, which are one role here; nothing for worker'],
  ['services.kube-api.service_cluster_ip_range', 'service_subnet'],
  ['services.kube-controller.cluster_cidr', 'pod_subnet'],
  ['services.kubelet.cluster_domain', 'options.kubelet.config.clusterDomain'],
  ['services.kubelet.cluster_dns_server', 'cluster_dns_address'],
  ['services.etcd.backup_config', 'etcd_backup'],
  ['authentication.sans', 'certificates.sans'],
  ['bastion_host', 'ssh.bastion'],
  ['network', 'addons, or manifests that you apply yourself'],
  ['private_registries', 'private_registries, with the login in Vault'],
];

/** Reports a cluster.yml of RKE as one problem, instead of one problem per field; undefined for any other document. */
export function rkeProblem(root: Mapping): Problem | undefined {
  const nodes = Array.isArray(root['nodes']) ? root['nodes'].filter(isMapping) : [];
  if ('service_subnet' in root || !nodes.some(({ role }) => isRole(role))) return undefined;
  const document = { ...root, nodes: Object.assign({}, ...nodes) as unknown };
  const present = fields.filter(([rke]) => valueAt(document, rke.split('.')) !== undefined);
  return {
    code: 'rke-cluster',
    path: '',
    got: 'a cluster.yml of RKE',
    want: 'a declaration of this program, such as examples/production.yaml',
    hint: [
      'write a new file; a cluster that RKE runs is not taken over. What its fields are called here:',
      ...present.map(([rke, today]) => `${rke} → ${today}`),
    ].join('\n'),
  };
}

function isRole(role: unknown): boolean {
  const roles = Array.isArray(role) ? role : [role];
  return roles.some((one) => one === 'controlplane' || one === 'etcd' || one === 'worker');
}
