import { describe } from 'vitest';
import { bad, testBadInputs } from './testing/bad-input.ts';
import { document, options } from './testing/minimal.ts';

// One line per bad input.
// prettier-ignore
const cases = [
  bad('extra arg --data-dir', { source: document(options('etcd', 'extra_args: [--data-dir=/tmp]')), code: 'managed-flag', path: '/options/etcd/extra_args/0', }),
  bad('a managed flag with one dash', { source: document(options('etcd', 'extra_args: [-data-dir=/tmp]')), code: 'one-flag-per-entry', }),
  bad('a managed flag with underscores', { source: document(options('kube-api', 'extra_args: [--etcd_servers=http://x]')), code: 'managed-flag', }),
  bad('a managed etcd setting given as an environment variable', { source: document(options('etcd', 'extra_env: {ETCD_DATA_DIR: /tmp}')), code: 'env-not-allowed', }),
  bad('--force-new-cluster', { source: document(options('etcd', 'extra_args: [--force-new-cluster]')), code: 'forbidden-flag', }),
  bad('--unsafe-no-fsync', { source: document(options('etcd', 'extra_args: [--unsafe-no-fsync=true]')), code: 'forbidden-flag', }),
  bad('--strict-reconfig-check=false', { source: document(options('etcd', 'extra_args: [--strict-reconfig-check=false]')), code: 'forbidden-flag', }),
  bad('an experimental flag that etcd 3.7 has removed', { source: document({ ...options('etcd', 'extra_args: [--experimental-compaction-batch-limit=9]'), x: 'kubernetes_version: 1.37.3' }), code: 'removed-flag', path: '/options/etcd/extra_args/0', says: /--compaction-batch-limit/, }),
  bad('a flag of etcd 3.6 that 3.7 has removed', { source: document({ ...options('etcd', 'extra_args: [--discovery-proxy=http://10.0.0.1]'), x: 'kubernetes_version: 1.37.3' }), code: 'removed-flag', path: '/options/etcd/extra_args/0', says: /etcd 3\.7 has removed --discovery-proxy/, }),
  bad('a flag that etcd 3.6 has removed', { source: document({ ...options('etcd', 'extra_args: [--debug]'), x: 'kubernetes_version: 1.33.13' }), code: 'removed-flag', path: '/options/etcd/extra_args/0', says: /--log-level=debug etcd 3\.6 has removed --debug/, }),
  bad('admission plug-ins set with the old flag --admission-control', { source: document(options('kube-api', 'extra_args: [--admission-control=AlwaysPullImages]')), code: 'managed-flag', path: '/options/kube-api/extra_args/0', }),
  bad('a mistyped admission plug-in', { source: document(options('kube-api', 'extra_args: ["--enable-admission-plugins=AlwaysPullImage"]')), code: 'unknown-admission-plugin', path: '/options/kube-api/extra_args/0', says: /AlwaysPullImages Kubernetes 1\.37 has no admission plug-in AlwaysPullImage:/, }),
  bad('disabling an admission plug-in that every API server needs', { source: document(options('kube-api', 'extra_args: ["--disable-admission-plugins=NodeRestriction"]')), code: 'required-admission-plugin', path: '/options/kube-api/extra_args/0', says: /this program always enables NodeRestriction/, }),
  bad('extra arg with a newline', { source: document(options('kubelet', 'extra_args: ["--v=2\\n--x=y"]')), code: 'control-character', }),
  bad('extra arg with NUL', { source: document(options('kubelet', 'extra_args: ["--v=2\\0"]')), code: 'control-character', }),
  bad('extra arg given twice', { source: document(options('kubelet', 'extra_args: [--v=2, --v=4]')), code: 'repeated-flag', path: '/options/kubelet/extra_args/1', }),
  bad('--flag value in one entry', { source: document(options('kubelet', 'extra_args: [--v 2]')), code: 'one-flag-per-entry', }),
  bad('two flags in one entry', { source: document(options('kubelet', 'extra_args: [--v=2 --config=/x]')), code: 'one-flag-per-entry', }),
  bad('a flag’s value as a separate entry', { source: document(options('kubelet', 'extra_args: [--v, "2"]')), code: 'one-flag-per-entry', }),
  bad('env LD_PRELOAD', { source: document(options('kubelet', 'extra_env: {LD_PRELOAD: /x.so}')), code: 'env-not-allowed', }),
  bad('env A=B', { source: document(options('kubelet', 'extra_env: {"A=B": x}')), code: 'invalid-env-name' }),
  bad('bind of the Docker socket', { source: document(options('kubelet', 'extra_binds: [{source: /var/run/docker.sock, destination: /d}]')), code: 'forbidden-mount', path: '/options/kubelet/extra_binds/0/source', }),
  bad('bind of /', { source: document(options('kubelet', 'extra_binds: [{source: /, destination: /host}]')), code: 'forbidden-mount', }),
  bad('relative bind', { source: document(options('rivers', 'extra_binds: [{source: a/b, destination: /d}]')), code: 'path-not-absolute', }),
  bad('bind with ..', { source: document(options('kubelet', 'extra_binds: [{source: /a/../etc, destination: /d}]')), code: 'path-not-clean', }),
  bad('bind over a managed path', { source: document(options('kube-api', 'extra_binds: [{source: /a, destination: /etc/kubernetes/pki}]')), code: 'forbidden-mount', says: /managed/, }),
  bad('bind source with a colon', { source: document(options('kubelet', 'extra_binds: [{source: "/a:/b", destination: /d}]')), code: 'path-delimiter', }),
  bad('bind source with a comma', { source: document(options('kubelet', 'extra_binds: [{source: "/a,b", destination: /d}]')), code: 'path-delimiter', }),
  bad('heartbeat interval and election timeout both 1000 ms', { source: document(options('etcd', 'extra_args: [--heartbeat-interval=1000, --election-timeout=1000]')), code: 'etcd-timing', says: /at least 5 times/, }),
  bad('provider kms without a Vault address', { source: document({ x: 'secrets_encryption: {provider: kms}' }), code: 'required', path: '/secrets_encryption/vault', says: /control planes reach it/, }),
  bad('a Vault address without provider kms', { source: document({ x: 'secrets_encryption: {provider: secretbox, vault: {address: "https://10.0.0.5:8200"}}' }), code: 'conflict', path: '/secrets_encryption/vault', }),
  bad('a Vault address without TLS', { source: document({ x: 'secrets_encryption: {provider: kms, vault: {address: "http://10.0.0.5:8200"}}' }), code: 'invalid-url', path: '/secrets_encryption/vault/address', }),
  bad('Vault on the control plane’s own loopback', { source: document({ x: 'secrets_encryption: {provider: kms, vault: {address: "https://127.0.0.1:8200"}}' }), code: 'denied-target', path: '/secrets_encryption/vault/address', }),
  bad('a file path instead of the CA certificate', { source: document({ x: 'secrets_encryption: {provider: kms, vault: {address: "https://10.0.0.5:8200", ca: /etc/ca.crt}}' }), code: 'invalid-text', path: '/secrets_encryption/vault/ca', }),
  bad('a truncated CA certificate for Vault', { source: document({ x: `secrets_encryption: {provider: kms, vault: {address: "https://10.0.0.5:8200", ca: ${JSON.stringify('-----BEGIN CERTIFICATE-----\nMIIB\n')}}}` }), code: 'invalid-text', path: '/secrets_encryption/vault/ca', says: /truncated/, }),
  bad('a Vault token as a flag of the KMS plugin', { source: document(options('vault-kms', 'extra_args: [--token=hvs.x]')), code: 'forbidden-flag', }),
  bad('certificate TTL 100 years', { source: document({ x: 'certificates: {lifetime_hours: 876000}' }), code: 'out-of-range', path: '/certificates/lifetime_hours', says: /at most 87600/, }),
  bad('certificate TTL 1 min', { source: document({ x: 'certificates: {lifetime_hours: 0.0167}' }), code: 'out-of-range', path: '/certificates/lifetime_hours', says: /at least 0.02/, }),
  bad('certificate TTL with a unit suffix', { source: document({ x: 'certificates: {lifetime_hours: 90d}' }), code: 'wrong-type', path: '/certificates/lifetime_hours', says: /unit/, }),
  bad('certificate TTL not a number', { source: document({ x: 'certificates: {lifetime_hours: .nan}' }), code: 'wrong-type', path: '/certificates/lifetime_hours', }),
  bad('certificate TTL negative', { source: document({ x: 'certificates: {lifetime_hours: -1}' }), code: 'out-of-range', }),
  bad('certificates renewed only when they expire', { source: document({ x: 'certificates: {renew_before_hours: 0}' }), code: 'out-of-range', path: '/certificates/renew_before_hours', }),
  bad('certificates renewed almost as soon as they are issued', { source: document({ x: 'certificates: {lifetime_hours: 100, renew_before_hours: 99}' }), code: 'invalid-duration', path: '/certificates/renew_before_hours', says: /two thirds/, }),
];

describe('invalid component, encryption and certificate options are refused', () => {
  testBadInputs(cases);
});
