import { stringify } from 'yaml';
import { fingerprintCommand } from '../activities/node/host-key.ts';
import { defaultKubernetesVersion } from '../cluster/declaration/minors.ts';
import { type DeclarationParsing, parseDeclaration } from '../cluster/declaration/parse.ts';

export interface NewCluster {
  name: string;
  /** Addresses. */
  controlPlanes: string[];
  workers: string[];
  /** The SSH user for the nodes. */
  user: string;
  /** Host keys (`SHA256:…`) of the servers that answered, by address. */
  hostKeys?: ReadonlyMap<string, string>;
}

/** Writes YAML 1.1, which quotes more words than YAML 1.2 does, so that every parser reads those words as strings. */
const yaml = (value: object): string => stringify(value, { version: '1.1' });

/** Default subnets. The first pair that contains no node's address is used. */
const subnets = [
  { service: '10.96.0.0/16', pod: '10.244.0.0/16' },
  { service: '172.30.0.0/16', pod: '172.31.0.0/16' },
];

/** A commented cluster.yaml for a new cluster, and the result of `validate` for it. Pure. */
export function newDeclaration(cluster: NewCluster): { text: string; parsing: DeclarationParsing } {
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
  const compared =
    hostKeys.size === 0
      ? ''
      : `\n# host_key is the key that the server just presented. To verify it, run this on the server’s console:\n#   ${fingerprintCommand}`;
  return `# A cluster on servers of your own.
#
#   cke-client validate FILE    checks this file, without a server; --output yaml shows every default
#   cke-client apply FILE       has the cluster be as it says, now and after each change
#
# docs/declaration.md describes every field.

# Becomes part of paths and certificates: it cannot be changed later.
${yaml({ name })}
# cke-client versions lists what can be had. Upgrades go one minor at a time.
${yaml({ kubernetes_version: defaultKubernetesVersion })}
# hostname is the name in Kubernetes. user logs in by SSH, and is root or in group docker.${compared}
${yaml({ nodes })}
# Control planes get the cluster's keys: apply trusts a new control plane if its host_key is declared, or after you confirm its key.
${yaml({ ssh: { require_host_keys: true } })}
# Addresses of Services and of pods: they must not overlap other networks, and cannot be changed later.
${yaml({ service_subnet: service, pod_subnet: pod })}
# Pods reach each other by a network plug-in of your choice. Its manifest can be part of the cluster:
#
# addons:
#   - name: flannel
#     source: kube-flannel.yml
#     sha256: what sha256sum kube-flannel.yml prints

# Names and addresses under which people and a load balancer reach the API servers, beside those of the control planes:
#
# certificates:
#   sans: [k8s.example.com]

# A snapshot of etcd every night at 02:30 UTC; thirty are kept, in this directory of the manager.
${yaml({ etcd_backup: { schedule: '30 2 * * *', retention: 30, directory: '/var/lib/cke/snapshots' } })}`;
}
