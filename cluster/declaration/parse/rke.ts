import { isMapping } from '../mapping.ts';
import type { Mapping } from '../mapping.ts';
import type { Problem } from '../problems/problem.ts';
import { valueAt } from '../problems/schema-problems.ts';

/** Fields of RKE's cluster.yml, and their equivalents here. */
const fields: [rke: string, equivalent: string][] = [
  ['cluster_name', 'name'],
  ['kubernetes_version', 'kubernetes_version, without the leading v and the -rancher… suffix'],
  ['ssh_key_path', 'cke-client init NAME --ssh-key FILE: keys are kept in Vault'],
  ['nodes.hostname_override', 'nodes[].hostname'],
  [
    'nodes.internal_address',
    'nodes[].address, if the manager can reach that address (a node has only one address here)',
  ],
  ['nodes.port', 'nodes[].ssh.port'],
  [
    'nodes.role',
    'nodes[].control_plane: true for the roles controlplane and etcd, which always go together here; omit it for worker nodes',
  ],
  ['services.kube-api.service_cluster_ip_range', 'service_subnet'],
  ['services.kube-controller.cluster_cidr', 'pod_subnet'],
  ['services.kubelet.cluster_domain', 'options.kubelet.config.clusterDomain'],
  ['services.kubelet.cluster_dns_server', 'cluster_dns_address'],
  ['services.etcd.backup_config', 'etcd_backup'],
  ['authentication.sans', 'certificates.sans'],
  ['bastion_host', 'ssh.bastion'],
  ['network', 'addons, or manifests that you apply yourself'],
  ['private_registries', 'private_registries, with the registry credentials in Vault'],
];

/** Reports an RKE cluster.yml as a single problem, instead of one problem per field. Returns undefined for any other document. */
export function rkeProblem(root: Mapping): Problem | undefined {
  const nodes = Array.isArray(root['nodes']) ? root['nodes'].filter(isMapping) : [];
  if ('service_subnet' in root || !nodes.some(({ role }) => hasRkeRole(role))) return undefined;
  const document = { ...root, nodes: Object.assign({}, ...nodes) as unknown };
  const present = fields.filter(([rke]) => valueAt(document, rke.split('.')) !== undefined);
  return {
    code: 'rke-cluster',
    path: '',
    got: 'a cluster.yml of RKE',
    want: 'a declaration in this program’s format, such as examples/production.yaml',
    hint: [
      'write a new file; this program can’t take over a running RKE cluster. RKE’s fields have these equivalents:',
      ...present.map(([rke, equivalent]) => `${rke} → ${equivalent}`),
    ].join('\n'),
  };
}

function hasRkeRole(role: unknown): boolean {
  const roles = Array.isArray(role) ? role : [role];
  return roles.some((one) => one === 'controlplane' || one === 'etcd' || one === 'worker');
}
