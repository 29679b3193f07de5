import { z } from 'zod';
import { newestDefaultsGeneration } from '../defaults.ts';
import { isDnsLabel, qualifiedNameFinding } from '../kubernetes-names.ts';
import type { Finding } from '../problems/problem.ts';
import { resolverAddressFinding, subnetFinding } from '../rules/address-rules.ts';
import { defaultKubernetesVersion, newestMinor, supportedMinors } from '../versions/minors.ts';
import { parseVersion } from '../versions/versions.ts';
import { addonsSchema } from './addons-schema.ts';
import { withRule, strict, intBetween } from './field.ts';
import { imagesSchema, privateRegistriesSchema } from './image-schema.ts';
import { rebootSchema, repairSchema, trustedRestMappings } from './maintenance-schema.ts';
import { MAX_NODES, nodeSchema } from './node-schema.ts';
import {
  approvalsSchema,
  caRotationSchema,
  certificatesSchema,
  constraintsSchema,
  etcdBackupSchema,
  notificationsSchema,
  reconcileSchema,
  secretsEncryptionSchema,
  sshSchema,
  updateStrategySchema,
} from './operations-schema.ts';
import { optionsSchema } from './options-schema.ts';
import { poolsSchema } from './pool-schema.ts';

/** The values of `network`. With `none`, the user provides the pod network. */
export const podNetworks = ['flannel', 'calico', 'none'] as const;

export type PodNetwork = (typeof podNetworks)[number];

export const schemaVersions = ['cke/v1'] as const;

const taintKey = withRule(z.string(), qualifiedNameFinding);

/** The schema of cluster.yaml. Rules that involve several fields are in cross-rules.ts. */
export const declarationSchema = strict({
  apiVersion: z.enum(schemaVersions).exactOptional().describe('Version of the file format.'),
  name: withRule(z.string(), nameFinding).describe('Name of the cluster.'),
  /** The version has no leading v, e.g. `1.34.4`. */
  kubernetes_version: withRule(z.string(), versionFinding)
    .default(defaultKubernetesVersion)
    .describe(
      `Exact Kubernetes version. The supported minor versions are ${supportedMinors.join(', ')}. ` +
        'If omitted, a new cluster gets the default, and an existing cluster keeps its version. ' +
        'An upgrade cannot skip a minor version.',
    ),
  untested_version: z
    .boolean()
    .default(false)
    .describe(
      'Whether `kubernetes_version` may have a minor version that is newer than this release supports. ' +
        `Such a version is treated like ${newestMinor}.`,
    ),
  /** `defaultsOf` in defaults.ts gives the settings of each generation. */
  defaults: intBetween({ least: 1, most: newestDefaultsGeneration })
    .default(newestDefaultsGeneration)
    .describe(
      'Generation (numbered set) of default settings. ' +
        'If omitted, a new cluster gets the newest generation, and an existing cluster keeps its generation. ' +
        'Changing the generation recreates containers, starting with a single node.',
    ),
  nodes: z
    .array(nodeSchema)
    .min(1)
    .max(MAX_NODES)
    .describe('The cluster’s machines. 1, 3, 5 or 7 of them must be control planes.'),
  taint_control_plane: z
    .boolean()
    .default(false)
    .describe('Whether control planes get the taint cke.cybozu.com/master:PreferNoSchedule.'),
  control_plane_tolerations: z
    .array(taintKey)
    .default([])
    .describe('Taint keys that are tolerated when control planes are chosen from an inventory of machines.'),
  /** A CIDR. The `kubernetes` Service gets the network address + 1; see `apiServiceAddress`. */
  service_subnet: withRule(z.string(), (text) => subnetFinding(text, { 4: [12, 28], 6: [108, 124] })).describe(
    'Subnet for the cluster IPs of Services. The `kubernetes` Service gets the first address. The subnet cannot be changed later.',
  ),
  pod_subnet: withRule(z.string(), (text) => subnetFinding(text, { 4: [8, 28], 6: [32, 124] }))
    .exactOptional()
    .describe(
      'Subnet from which the controller-manager allocates each node’s pod CIDR. Omit it if the network plug-in allocates pod CIDRs.',
    ),
  node_cidr_mask_size: intBetween({ least: 9, most: 126 })
    .exactOptional()
    .describe('Prefix length of each node’s pod CIDR within pod_subnet. The default is 24 for IPv4 and 64 for IPv6.'),
  network: z
    .enum(podNetworks)
    .default('none')
    .describe(
      'The pod network. `flannel` and `calico` are installed and kept for you, and take their addresses from pod_subnet. ' +
        'With `none`, you provide the network, as an add-on or with `cni_conf_file`.',
    ),
  dns_servers: z
    .array(withRule(z.string(), resolverAddressFinding))
    .max(10)
    .default([])
    .describe('Upstream resolvers of cluster DNS.'),
  dns_service: withRule(z.string(), dnsServiceFinding)
    .exactOptional()
    .describe('`namespace/name` of a ClusterIP Service that is used instead of dns_servers.'),
  dns_exporter: z
    .boolean()
    .default(false)
    .describe('Whether each node’s DNS cache runs a Prometheus exporter on port 9167 of the node.'),
  cluster_dns_address: withRule(z.string(), resolverAddressFinding)
    .exactOptional()
    .describe('Cluster IP of the cluster DNS Service. The default is the tenth address of service_subnet.'),
  options: optionsSchema.prefault({}).describe('Settings of the components.'),
  pools: poolsSchema.default([]).describe('Groups of nodes with their own kubelet and kube-proxy settings.'),
  images: imagesSchema.prefault({}).describe('Which images are used.'),
  private_registries: privateRegistriesSchema.default([]).describe('Registries that require a login.'),
  ssh: sshSchema.prefault({}).describe('How nodes are reached.'),
  reconcile: reconcileSchema.prefault({}).describe('When the cluster is observed and reconciled.'),
  certificates: certificatesSchema
    .prefault({})
    .describe('Lifetimes of certificates, and additional names (SANs) of the API servers.'),
  ca_rotation: caRotationSchema.prefault({}).describe('How CAs and the service-account signing key are rotated.'),
  /** If absent, an existing cluster keeps its provider, and a new cluster gets secretbox. */
  secrets_encryption: secretsEncryptionSchema.exactOptional().describe('How Secrets are encrypted in etcd.'),
  constraints: constraintsSchema.prefault({}).describe('Limits on control planes, worker nodes, reboots and repairs.'),
  approvals: approvalsSchema.prefault({}).describe('Which steps need a person’s approval.'),
  notifications: notificationsSchema.prefault({}).describe('Where notifications are sent.'),
  update_strategy: updateStrategySchema.prefault({}).describe('How changes are rolled out.'),
  addons: addonsSchema.default([]).describe('Third-party manifests that are applied as part of the cluster.'),
  trusted_rest_mappings: trustedRestMappings
    .default([])
    .describe('REST mappings (kind to resource) for kinds that API discovery does not list yet.'),
  reboot: rebootSchema.exactOptional().describe('How nodes are drained and rebooted.'),
  repair: repairSchema.exactOptional().describe('Commands that repair machines.'),
  etcd_backup: etcdBackupSchema.exactOptional().describe('Snapshots of etcd.'),
  sabakan: strict({
    spare_node_taint_key: taintKey.describe('Machines with this taint are preferred when control planes are chosen.'),
  })
    .exactOptional()
    .describe('How control planes are chosen from an inventory.'),
});

export type DeclarationInput = z.output<typeof declarationSchema>;

function nameFinding(text: string): Finding | undefined {
  if (isDnsLabel(text)) return undefined;
  const hint =
    text.length > 63
      ? `${text.length} characters, at most 63 are allowed`
      : 'the name becomes part of paths, certificates and ids';
  return { code: 'invalid-name', want: 'a-z, 0-9 and hyphens, beginning and ending with a letter or digit', hint };
}

function versionFinding(text: string): Finding | undefined {
  const version = /^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(text) ? parseVersion(text) : undefined;
  const want = `an exact version of ${supportedMinors.join(', ')}, such as ${defaultKubernetesVersion}`;
  if (version !== undefined) return undefined;
  const hint = /^v\d/.test(text)
    ? 'write three numbers, without the leading v'
    : 'write three numbers with dots between them';
  return { code: 'invalid-version', want, hint };
}

function dnsServiceFinding(text: string): Finding | undefined {
  const parts = text.split('/');
  if (parts.length === 2 && parts.every(isDnsLabel)) return undefined;
  return { code: 'invalid-service', want: 'namespace/name', hint: 'for example kube-system/upstream-dns' };
}
