import type { Authority, CertificateRequest } from '../certificates/certificate.ts';
import type { Capability } from '../declaration/defaults.ts';
import type { PrivateRegistry } from '../declaration/private-registries.ts';
import type { Cipher } from '../encryption/cipher.ts';
import { canonicalJson } from '../canonical.ts';
import { memoByIdentity } from '../memo.ts';
import type { Component } from './component.ts';

/** A bind mount. If a `required` source is missing, Docker refuses to start the container (rule W-06). Docker creates other sources. */
export interface BindMount {
  source: string;
  destination: string;
  access: 'ro' | 'rw';
  propagation?: 'private' | 'rprivate' | 'shared' | 'rshared' | 'slave' | 'rslave';
  /** How Docker relabels the source if SELinux is enforcing: shared (`z`) or for this container alone (`Z`). */
  selinux_label?: 'z' | 'Z';
  source_kind: 'created' | 'required';
}

/** How the container of a component is run. Host network, UTS namespace and log rotation are the same for all. */
export interface ContainerSpec {
  image: string;
  /** The binary and its arguments, one `--key=value` each. */
  command: string[];
  env: Record<string, string>;
  mounts: BindMount[];
  tmpfs: string[];
  /**
   * For programs that write to their own image. Omitted rather than false: labels of existing containers don't have the field, and must
   * stay equal.
   */
  root_filesystem?: 'writable';
  privilege: 'none' | 'privileged';
  /** Linux capabilities; the container can't gain others. If omitted, Docker's defaults apply. */
  capabilities?: Capability[];
  pid: 'container' | 'host';
  restart: 'always' | 'no';
  /** Seconds between SIGTERM and SIGKILL. */
  stop_seconds: number;
}

/**
 * One file of a component's file set. The spec only names secrets. The activity that installs the set reads them from Vault, so that no
 * secret ends up in a digest, a label or a Temporal payload.
 */
export type FileSpec = { path: string; mode: '0600' | '0644' } & FileContent;

export type FileContent =
  | { content: 'text'; text: string }
  /** PEM certificate; its key is in the `private-key` file with the same request. */
  | { content: 'certificate'; certificate: CertificateRequest }
  | { content: 'private-key'; certificate: CertificateRequest }
  /** PEM bundle of an authority's CA certificates: those of `issuers`, or by default of all its issuers in Vault. */
  | { content: 'authority'; authority: Authority; issuers?: string[] }
  /** kubeconfig for `server`, with the CA and a client certificate of `certificate` embedded. */
  | { content: 'kubeconfig'; cluster: string; server: string; certificate: CertificateRequest; issuers?: string[] }
  /**
   * Keys for service-account tokens, the same on all control planes: one private key signs, the public keys verify. `keys` names the key
   * pairs.
   */
  | { content: 'service-account'; part: 'public' | 'private'; keys?: string[]; insteadOf?: string }
  /** Docker's config.json with the registry logins that the kubelet passes to containerd. */
  | { content: 'registry-logins'; registries: PrivateRegistry[] }
  /**
   * Kubernetes EncryptionConfiguration with the keys that `ciphers` names; without `ciphers`, with the keys that Vault had when the
   * cluster was created.
   */
  | { content: 'encryption-configuration'; ciphers?: Cipher[] };

/**
 * The wanted state of one component on one node: pure, secret-free data whose canonical JSON is compared for drift, and stored in the
 * container's label. `root` is the host directory that contains all the component's files; the file set is switched atomically.
 */
export interface ComponentSpec {
  component: Component;
  container: ContainerSpec;
  root: '/etc/kubernetes' | '/etc/etcd' | '/etc/rivers';
  files: FileSpec[];
}

/** The text in the label of a container with this spec. The text is cached, so a spec must never be mutated. */
export const specText: (spec: ComponentSpec) => string = memoByIdentity(canonicalJson);
