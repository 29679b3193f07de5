import { certificateRequest, frontProxyUser } from '../../certificates/catalogue.ts';
import { clusterDomain } from '../../declaration/cluster-addresses.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { defaultsOf, type PodSecurity } from '../../declaration/defaults.ts';
import { flagValue } from '../../declaration/extra-args.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import type { KubeApiOptions } from '../../declaration/service-options.ts';
import { requiredAdmissionPlugins } from '../../declaration/versions/admission-plugins.ts';
import { kmsServerCipher, type Cipher } from '../../encryption/cipher.ts';
import { fileRootMount, bind } from '../container.ts';
import type { ComponentDefinition } from '../definition.ts';
import { wildcardAddress, ports } from '../endpoint.ts';
import { authorityFile, certificatePair, tokenSignerFile, tokenVerifierFile, textFile } from '../files.ts';
import type { FileSpec, BindMount } from '../spec.ts';
import { blockYaml } from '../yaml-text.ts';
import { authenticationArgs, authenticationFiles } from './authentication.ts';
import { kmsSocketMount } from './vault-kms.ts';

const pki = '/etc/kubernetes/pki';
const configDirectory = '/etc/kubernetes/apiserver';

/**
 * The API server of a control plane. It reaches etcd through etcd-rivers. Its endpoint reconciler is off, because `endpointSteps`
 * maintains the endpoints of default/kubernetes, as the original CKE did.
 */
export const kubeApiserver: ComponentDefinition = {
  runs: 'always',
  healthPort: 'none',
  parts({ declaration, node, ciphers }) {
    const options = declaration.options['kube-api'];
    return {
      container: {
        binary: 'kube-apiserver',
        args: [
          ...servingArgs(declaration, node),
          ...etcdArgs,
          ...kubeletArgs,
          ...aggregationArgs,
          ...serviceAccountArgs(declaration),
          ...authenticationArgs(options),
          ...auditArgs(options),
          ...admissionArgs(declaration),
          ...gracefulShutdownArgs(declaration),
        ],
        mounts: [fileRootMount('/etc/kubernetes'), ...auditMounts(options), ...kmsMounts(ciphers)],
        tmpfs: ['/run/kubernetes'],
        stop_seconds: 30 + shutdownDelaySeconds(declaration),
      },
      root: '/etc/kubernetes',
      files: [
        ...pkiFiles(declaration, node),
        encryptionFile(ciphers),
        ...authenticationFiles(declaration),
        ...auditFiles(options),
        ...admissionFiles(declaration),
      ],
    };
  },
};

function servingArgs({ service_subnet }: Declaration, { address }: NodeDeclaration): string[] {
  return [
    `--advertise-address=${address}`,
    `--bind-address=${wildcardAddress(address)}`,
    '--allow-privileged=true',
    '--authorization-mode=Node,RBAC',
    `--client-ca-file=${pki}/ca.crt`,
    `--enable-admission-plugins=${requiredAdmissionPlugins.join(',')}`,
    `--encryption-provider-config=${configDirectory}/encryption.yml`,
    '--endpoint-reconciler-type=none',
    '--feature-gates=CoordinatedLeaderElection=true',
    '--profiling=false',
    '--runtime-config=coordination.k8s.io/v1beta1=true',
    `--service-cluster-ip-range=${service_subnet}`,
    `--tls-cert-file=${pki}/apiserver.crt`,
    `--tls-private-key-file=${pki}/apiserver.key`,
    '--tls-min-version=VersionTLS12',
  ];
}

/**
 * Returns the flags for a graceful shutdown. A stopping API server reports not ready but keeps serving for a few seconds, so that clients
 * can move to other API servers.
 */
function gracefulShutdownArgs(declaration: Declaration): string[] {
  const seconds = shutdownDelaySeconds(declaration);
  return [watchTerminationFlag, ...(seconds === 0 ? [] : [`--shutdown-delay-duration=${seconds}s`])];
}

/**
 * Pods keep watches open through the Service default/kubernetes. Without this flag, a stopping API server would wait for those watches
 * until its shutdown deadline.
 */
const watchTerminationFlag = '--shutdown-watch-termination-grace-period=5s';

/**
 * How many seconds a stopping API server keeps serving. If the cluster has only one API server, the delay is 0, because clients have no
 * other server to move to.
 */
function shutdownDelaySeconds(declaration: Declaration): number {
  return controlPlanes(declaration).length === 1 ? 0 : declaration.update_strategy.api_server_drain_seconds;
}

const etcdArgs = [
  `--etcd-servers=https://127.0.0.1:${ports.etcdRivers}`,
  `--etcd-cafile=${pki}/etcd-ca.crt`,
  `--etcd-certfile=${pki}/apiserver-etcd-client.crt`,
  `--etcd-keyfile=${pki}/apiserver-etcd-client.key`,
  '--etcd-compaction-interval=5m',
];

/** Node names need not resolve: the API server reaches kubelets by their declared address. */
const kubeletArgs = [
  `--kubelet-certificate-authority=${pki}/ca.crt`,
  `--kubelet-client-certificate=${pki}/apiserver-kubelet-client.crt`,
  `--kubelet-client-key=${pki}/apiserver-kubelet-client.key`,
  '--kubelet-preferred-address-types=InternalIP,Hostname',
];

const aggregationArgs = [
  `--proxy-client-cert-file=${pki}/aggregation.crt`,
  `--proxy-client-key-file=${pki}/aggregation.key`,
  `--requestheader-allowed-names=${frontProxyUser}`,
  `--requestheader-client-ca-file=${pki}/aggregation-ca.crt`,
  '--requestheader-extra-headers-prefix=X-Remote-Extra-',
  '--requestheader-group-headers=X-Remote-Group',
  '--requestheader-username-headers=X-Remote-User',
];

function serviceAccountArgs(declaration: Declaration): string[] {
  return [
    `--service-account-issuer=https://kubernetes.default.svc.${clusterDomain(declaration)}`,
    `--service-account-key-file=${pki}/service-account.crt`,
    '--service-account-lookup=true',
    `--service-account-signing-key-file=${pki}/service-account.key`,
  ];
}

function pkiFiles(declaration: Declaration, node: NodeDeclaration): FileSpec[] {
  return [
    authorityFile(`${pki}/ca.crt`, 'kubernetes', declaration),
    authorityFile(`${pki}/etcd-ca.crt`, 'server', declaration),
    authorityFile(`${pki}/aggregation-ca.crt`, 'kubernetes-aggregation', declaration),
    ...certificatePair(`${pki}/apiserver`, certificateRequest({ kind: 'apiserver', declaration, node })),
    ...certificatePair(
      `${pki}/apiserver-etcd-client`,
      certificateRequest({ kind: 'apiserver-etcd-client', declaration }),
    ),
    ...certificatePair(
      `${pki}/apiserver-kubelet-client`,
      certificateRequest({ kind: 'apiserver-kubelet-client', declaration }),
    ),
    ...certificatePair(`${pki}/aggregation`, certificateRequest({ kind: 'front-proxy', declaration })),
    tokenVerifierFile(`${pki}/service-account.crt`, declaration),
    tokenSignerFile(`${pki}/service-account.key`, declaration),
  ];
}

/** Mounts the socket directory of vault-kms only if the API server uses that plugin. Without the plugin, the directory does not exist. */
function kmsMounts(ciphers: Cipher[] = []) {
  return ciphers.includes(kmsServerCipher) ? [kmsSocketMount('ro')] : [];
}

function encryptionFile(ciphers: Cipher[] | undefined): FileSpec {
  const content = { content: 'encryption-configuration' as const, ...(ciphers && { ciphers }) };
  return { path: `${configDirectory}/encryption.yml`, mode: '0600', ...content };
}

const path = '/etc/kubernetes/apiserver/admission.yml';
const flag = 'admission-control-config-file';

/**
 * Returns the flags that set the Pod Security Standard for namespaces without Pod Security labels. Returns no flags if the user has
 * declared their own admission configuration.
 */
function admissionArgs(declaration: Declaration): string[] {
  return podSecurityOf(declaration) ? [`--${flag}=${path}`] : [];
}

/** Returns the admission configuration file that the flag from `admissionArgs` points to. */
function admissionFiles(declaration: Declaration): FileSpec[] {
  const levels = podSecurityOf(declaration);
  if (levels === undefined) return [];
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: { ...levels },
    // System pods run in kube-system, and need the host network and host paths.
    exemptions: { namespaces: ['kube-system'] },
  };
  const text = blockYaml({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AdmissionConfiguration',
    plugins: [{ name: 'PodSecurity', configuration }],
  });
  return [textFile(path, text)];
}

function podSecurityOf({ defaults, options }: Declaration): PodSecurity | undefined {
  return flagValue(options['kube-api'].extra_args, flag) === undefined ? defaultsOf(defaults).podSecurity : undefined;
}

const policyPath = '/etc/kubernetes/apiserver/audit-policy.yaml';

/** Returns the API server's audit flags. A log file is rotated at 100 MB; at most 10 old files are kept, for at most 30 days. */
function auditArgs({ audit_log_enabled, audit_log_path }: KubeApiOptions): string[] {
  if (!audit_log_enabled) return [];
  const rotation = ['--audit-log-maxage=30', '--audit-log-maxbackup=10', '--audit-log-maxsize=100'];
  return [
    `--audit-log-path=${audit_log_path}`,
    `--audit-policy-file=${policyPath}`,
    ...(audit_log_path === '-' ? [] : rotation),
  ];
}

/** Returns the audit policy file. Unlike in the original CKE, its name has no digest: changes are detected by comparing the content. */
function auditFiles({ audit_log_enabled, audit_log_policy }: KubeApiOptions): FileSpec[] {
  return audit_log_enabled ? [textFile(policyPath, audit_log_policy)] : [];
}

/**
 * Mounts the log file's directory, because the container's root filesystem is read-only. The mount is omitted if `extra_binds` already
 * covers the directory.
 */
function auditMounts({ audit_log_enabled, audit_log_path, extra_binds }: KubeApiOptions): BindMount[] {
  if (!audit_log_enabled || audit_log_path === '-') return [];
  const directory = audit_log_path.slice(0, audit_log_path.lastIndexOf('/'));
  if (directory === '' || extra_binds.some(({ destination }) => `${directory}/`.startsWith(`${destination}/`)))
    return [];
  return [bind(directory, { access: 'rw', source_kind: 'created' })];
}
