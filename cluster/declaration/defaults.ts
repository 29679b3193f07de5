import type { Component } from '../components/component.ts';
import type { ConfigDocument, KubeApiOptions, Options } from './service-options.ts';

/**
 * One generation (a numbered set) of defaults. A cluster selects its generation with `defaults:` in cluster.yaml. Everything that differs
 * between generations is in `generations`.
 */
export interface Defaults {
  /** Defaults for fields of `options`. Values in cluster.yaml take precedence. */
  options: { [Name in keyof Options]?: DefaultSettings };
  /** Whether a component's container sees the installed files of all components on the node, or only its own files. */
  visibleFiles: 'of all components' | 'of its own';
  /** Linux capabilities of each component's container: exactly the listed ones, or Docker's defaults (`as Docker has them`). */
  capabilities: 'as Docker has them' | Record<Component, Capability[] | 'as Docker has them'>;
  /** Pod Security Standard. If absent, every pod is admitted without a warning. */
  podSecurity?: PodSecurity;
  /** Group of a kubeconfig that is issued without `--group`. `system:masters` has all rights, whatever RBAC says. */
  administrators: 'system:masters' | typeof administratorsGroup;
  /** The files, mounts and tools that the kubelet sees: its image with a list of the host's directories, or everything of the host. */
  kubeletSees: 'its container' | 'its host';
  /** The cgroup driver that `nodes prepare` gives the container runtime of a new node, unless the declaration names one. */
  cgroupDriver: 'as the runtime has it' | 'systemd under systemd';
  /** The pause image if `images.pause` is not declared. Earlier generations did not ask a mirror to hold one. */
  pauseImage: 'as the runtime has it' | 'from the mirror';
}

/** This group is bound to cluster-admin, by a ClusterRoleBinding with the same name as the group. */
export const administratorsGroup = 'cke:administrators';

/** Linux capabilities, named as in Docker. */
export type Capability = 'NET_BIND_SERVICE' | 'SETGID' | 'SETUID';

/** Pod Security Standards by mode: violations are refused (`enforce`), logged (`audit`), or answered with a warning (`warn`). */
export type PodSecurity = Record<'enforce' | 'audit' | 'warn', 'privileged' | 'baseline' | 'restricted'>;

interface DefaultSettings extends Partial<
  Pick<KubeApiOptions, 'audit_log_enabled' | 'audit_log_path' | 'audit_log_policy'>
> {
  extra_args?: string[];
  config?: ConfigDocument;
}

/** The TLS 1.2 cipher suites with authenticated encryption (AEAD). TLS 1.3 needs no list, since all its suites are AEAD. */
const aeadCipherSuites = [
  'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
  'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256',
];
const tlsCipherSuites = `--tls-cipher-suites=${aeadCipherSuites.join(',')}`;
const onLoopback = '--bind-address=127.0.0.1';

/** Logs the metadata of requests, without bodies. Health checks and leases are left out, since they would fill the log. */
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    nonResourceURLs: ["/healthz*", "/livez*", "/readyz*"]
  - level: None
    resources: [{ group: coordination.k8s.io, resources: [leases] }]
  - level: Metadata
`;

const first: Defaults = {
  options: {},
  visibleFiles: 'of all components',
  capabilities: 'as Docker has them',
  administrators: 'system:masters',
  kubeletSees: 'its container',
  cgroupDriver: 'as the runtime has it',
  pauseImage: 'as the runtime has it',
};

const second: Defaults = {
  ...first,
  options: {
    etcd: { extra_args: [`--cipher-suites=${aeadCipherSuites.join(',')}`] },
    'kube-api': {
      extra_args: ['--service-account-extend-token-expiration=false', tlsCipherSuites],
      audit_log_enabled: true,
      audit_log_path: '/var/log/kubernetes/audit.log',
      audit_log_policy: auditPolicy,
    },
    'kube-controller-manager': { extra_args: [onLoopback, tlsCipherSuites] },
    // The scheduler's configuration file also disables profiling, but security audits check only the command-line flag.
    'kube-scheduler': { extra_args: [onLoopback, '--profiling=false', tlsCipherSuites] },
    'kube-proxy': {
      config: {
        apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
        kind: 'KubeProxyConfiguration',
        healthzBindAddress: '127.0.0.1:10256',
        metricsBindAddress: '127.0.0.1:10249',
      },
    },
    kubelet: {
      config: {
        apiVersion: 'kubelet.config.k8s.io/v1beta1',
        kind: 'KubeletConfiguration',
        healthzBindAddress: '127.0.0.1',
        podPidsLimit: 4096,
        seccompDefault: true,
        tlsCipherSuites: aeadCipherSuites,
      },
    },
  },
  visibleFiles: 'of its own',
  capabilities: {
    // HAProxy switches to another user once it has read its keys.
    rivers: ['SETGID', 'SETUID'],
    'etcd-rivers': ['SETGID', 'SETUID'],
    etcd: [],
    'vault-kms': [],
    // The upstream binary is marked with this capability (setcap), so the kernel refuses to execute it in a container without it.
    'kube-apiserver': ['NET_BIND_SERVICE'],
    'kube-controller-manager': [],
    'kube-scheduler': [],
    // kubelet and kube-proxy are privileged: they set up mounts, cgroups and the kernel's network.
    kubelet: 'as Docker has them',
    'kube-proxy': 'as Docker has them',
  },
  podSecurity: { enforce: 'privileged', audit: 'baseline', warn: 'baseline' },
  administrators: administratorsGroup,
};

const third: Defaults = {
  ...second,
  kubeletSees: 'its host',
  cgroupDriver: 'systemd under systemd',
  pauseImage: 'from the mirror',
};

const generations: readonly [Defaults, ...Defaults[]] = [first, second, third];

/** The generation for a cluster whose declaration was accepted before generations existed, and so has none stored. */
export const firstDefaultsGeneration = 1;

/** The newest generation: the highest value of `defaults:`, and the default for new clusters. */
export const newestDefaultsGeneration = generations.length;

/** Returns the defaults of a generation. If this release does not know the generation yet, returns the newest known defaults. */
export function defaultsOf(generation: number): Defaults {
  return generations[generation - 1] ?? generations[generations.length - 1] ?? generations[0];
}
