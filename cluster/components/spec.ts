import type { Authority, CertificateRequest } from '../certificates/certificate.ts';
import type { Capability } from '../declaration/defaults.ts';
import type { PrivateRegistry } from '../declaration/private-registries.ts';
import type { Cipher } from '../encryption/cipher.ts';
import { canonicalJson } from '../canonical.ts';
import { memoByIdentity } from '../memo.ts';
import type { Component } from './component.ts';

/**
 * A bind mount. `source_kind` says what Docker does if the source path is missing: with `required` it refuses to start the container
 * (rule W-06), and with `created` it creates the directory.
 */
export interface BindMount {
  source: string;
  destination: string;
  access: 'ro' | 'rw';
  propagation?: 'private' | 'rprivate' | 'shared' | 'rshared' | 'slave' | 'rslave';
  /** How Docker relabels the source if SELinux is enforcing: shared (`z`) or for this container alone (`Z`). */
  selinux_label?: 'z' | 'Z';
  source_kind: 'created' | 'required';
}

/** How a component's container is run. All containers use the same settings for the host network, the UTS namespace and log rotation. */
export interface ContainerSpec {
  image: string;
  /** The binary and its arguments. A flag and its value form one element: `--key=value`. */
  command: string[];
  env: Record<string, string>;
  mounts: BindMount[];
  tmpfs: string[];
  /**
   * Set for programs that write to their root filesystem. Absent means read-only. There is no explicit value for read-only: existing
   * containers have their spec in a label without this field, so adding the field would make them look outdated.
   */
  root_filesystem?: 'writable';
  privilege: 'none' | 'privileged';
  /** Linux capabilities; the container can't gain others. If omitted, Docker's defaults apply. */
  capabilities?: Capability[];
  pid: 'container' | 'host';
  /**
   * Set for a program that runs in the host's mount namespace, and so sees the host's files and tools instead of its image and its
   * `mounts`. Needs `privileged` and the host's `pid`.
   */
  mount_namespace?: 'host';
  restart: 'always' | 'no';
  /** Seconds between SIGTERM and SIGKILL. */
  stop_seconds: number;
}

/**
 * One of a component's files. The spec refers to secrets only by name. The activity that installs the files reads the secrets from Vault,
 * so that no secret ends up in a digest, a label or a Temporal payload.
 */
export type FileSpec = { path: string; mode: '0600' | '0644' } & FileContent;

export type FileContent =
  | { content: 'text'; text: string }
  /** PEM certificate; its key is in the `private-key` file with the same request. */
  | { content: 'certificate'; certificate: CertificateRequest }
  | { content: 'private-key'; certificate: CertificateRequest }
  /** PEM bundle with the CA certificates of `issuers`. By default, the bundle contains all issuers that the authority has in Vault. */
  | { content: 'authority'; authority: Authority; issuers?: string[] }
  /** A kubeconfig for `server`. It embeds the CA and a client certificate that is issued as `certificate` describes. */
  | { content: 'kubeconfig'; cluster: string; server: string; certificate: CertificateRequest; issuers?: string[] }
  /**
   * Keys for service-account tokens, the same on all control planes: one private key signs, the public keys verify. `keys` names the key
   * pairs. If a rotation was rolled back, `insteadOf` names the key pair that the rollback dropped.
   */
  | { content: 'service-account'; part: 'public' | 'private'; keys?: string[]; insteadOf?: string }
  /** Docker's config.json with the registry logins that the kubelet passes to containerd. */
  | { content: 'registry-logins'; registries: PrivateRegistry[] }
  /** Kubernetes EncryptionConfiguration with the keys that `ciphers` names. By default, it has the cluster's initial keys from Vault. */
  | { content: 'encryption-configuration'; ciphers?: Cipher[] };

/**
 * The desired state of one component on one node, as plain data without secrets. Its canonical JSON is stored in the container's label,
 * and is compared to detect drift. `root` is the host directory that contains all the component's files. The files are replaced together,
 * atomically.
 */
export interface ComponentSpec {
  component: Component;
  container: ContainerSpec;
  root: '/etc/kubernetes' | '/etc/etcd' | '/etc/rivers';
  files: FileSpec[];
}

/** Returns the label text for a container with this spec. The text is cached per spec object, so a spec must never be mutated. */
export const specText: (spec: ComponentSpec) => string = memoByIdentity(canonicalJson);
