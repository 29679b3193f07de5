import { stringify } from 'yaml';
import { fingerprintCommand } from '../../activities/nodes/ssh/host-key.ts';
import { defaultKubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { type DeclarationParseResult, parseDeclaration } from '../../cluster/declaration/parse/parse.ts';

export interface NewCluster {
  name: string;
  /** Addresses of the control planes. */
  controlPlanes: string[];
  /** Addresses of the worker nodes. */
  workers: string[];
  /** The SSH user for the nodes. */
  user: string;
  /** Host keys (`SHA256:…`) by address, for the nodes that answered the host key scan. */
  hostKeys?: ReadonlyMap<string, string>;
}

/** Writes YAML 1.1, which quotes words such as `yes` and `no`, so that every parser reads them as strings. */
const yaml = (value: object): string => stringify(value, { version: '1.1' });

/** Default subnets, in order of preference. A pair is skipped if one of its subnets contains a node's address. */
const subnets = [
  { service: '10.96.0.0/16', pod: '10.244.0.0/16' },
  { service: '172.30.0.0/16', pod: '172.31.0.0/16' },
];

/** Generates a commented cluster.yaml for a new cluster. Returns the text and the result of validating it. Pure. */
export function newDeclaration(cluster: NewCluster): { text: string; parsing: DeclarationParseResult } {
  const drafts = subnets.map((pair) => {
    const text = declarationText(cluster, pair);
    return { text, parsing: parseDeclaration(text) };
  });
  const [first = { text: '', parsing: parseDeclaration('') }] = drafts;
  return drafts.find(({ parsing }) => parsing.outcome === 'accepted') ?? first;
}

function declarationText(
  { name, controlPlanes, workers, user, hostKeys = new Map() }: NewCluster,
  { service, pod }: (typeof subnets)[number],
): string {
  const ssh = (address: string) => {
    const key = hostKeys.get(address);
    return key === undefined ? {} : { ssh: { host_key: key } };
  };
  const nodes = [
    ...controlPlanes.map((address, index) => ({
      address,
      hostname: `cp-${index + 1}`,
      user,
      control_plane: true,
      ...ssh(address),
    })),
    ...workers.map((address, index) => ({ address, hostname: `worker-${index + 1}`, user, ...ssh(address) })),
  ];
  const hostKeyComment =
    hostKeys.size === 0
      ? ''
      : `\n# host_key is the key that the server just presented. To verify it, run this on the server’s console:\n#   ${fingerprintCommand}`;
  return `# A cluster on servers of your own.
#
#   cke-client validate FILE    checks this file offline; --output yaml shows every default
#   cke-client apply FILE       makes the cluster match this file; run it again after each edit
#
# docs/reference/declaration.md describes every field.

# The name becomes part of paths and certificates, so it cannot be changed later.
${yaml({ name })}
# cke-client versions lists the available versions. Upgrade one minor version at a time.
${yaml({ kubernetes_version: defaultKubernetesVersion })}
# hostname is the node's name in Kubernetes. user is the SSH user, who must be root or in the group docker.${hostKeyComment}
${yaml({ nodes })}
# Control planes receive the cluster's private keys. So apply trusts a new control plane only if you declare or confirm its host_key.
${yaml({ ssh: { require_host_keys: true } })}
# The subnets for Services and pods must not overlap other networks, and cannot be changed later.
${yaml({ service_subnet: service, pod_subnet: pod })}
# The network between pods: flannel, calico (which also enforces NetworkPolicies), or none if you bring your own.
${yaml({ network: 'flannel' })}
# Extra names and addresses for the API servers' certificates, such as a load balancer's. The control planes are always included:
#
# certificates:
#   sans: [k8s.example.com]

# Takes a snapshot of etcd every night at 02:30 UTC, and keeps the last 30 snapshots in this directory on the manager.
${yaml({ etcd_backup: { schedule: '30 2 * * *', retention: 30, directory: '/var/lib/cke/snapshots' } })}`;
}
