import { parseDocument } from 'yaml';
import { z } from 'zod';
import { yamlValueOf } from '../parse/yaml-value.ts';
import type { Finding } from '../problems/problem.ts';
import { pathFinding } from '../rules/mounts.ts';
import { schedulerConfig } from './component-config.ts';
import { withRule, patternSchema, withPathRule, strict } from './field.ts';
import { kubeletSchema, kubeProxySchema } from './node-component-schema.ts';
import { serviceParams } from './service-schema.ts';

const etcd = strict({
  ...serviceParams('etcd'),
  /** Called `volume_name` because Cybozu's CKE kept etcd's data in a Docker volume. */
  volume_name: patternSchema(/^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/, {
    want: 'letters, digits, _, . and -',
    hint: 'the name of a directory, not a path',
  })
    .default('etcd-cke')
    .describe('Name of the directory in /var/lib that holds etcd’s data on the host.'),
});

const etcdRivers = strict({
  ...serviceParams('etcd-rivers'),
  /** The default matches Cybozu's CKE, which runs etcd-rivers on control planes only. */
  on_workers: z.boolean().default(false).describe('Whether worker nodes run etcd-rivers, too.'),
});

const kubeApi = withPathRule(
  strict({
    ...serviceParams('kube-api'),
    audit_log_enabled: z.boolean().default(false).describe('Whether API requests are logged.'),
    audit_log_policy: withRule(z.string(), auditPolicyFinding)
      .default('')
      .describe('An audit.k8s.io/v1 Policy as YAML text; needed when auditing is on.'),
    audit_log_path: withRule(z.string(), (path) => (path === '-' ? undefined : pathFinding(path)))
      .default('-')
      .describe(
        'Path of a file on the node, or `-` for standard output. The file is rotated at 100 MB, and up to 10 old files are kept for 30 days; ' +
          '`--audit-log-maxsize`, `-maxbackup` and `-maxage` in `extra_args` override this.',
      ),
  }),
  ({ audit_log_enabled, audit_log_policy }) =>
    audit_log_enabled && audit_log_policy === '' ? [{ at: ['audit_log_policy'], finding: policyMissing }] : [],
);

const policyMissing: Finding = {
  code: 'required',
  want: 'an audit policy, because audit_log_enabled is true',
  hint: 'start with: apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]',
};

const kubeScheduler = strict({
  ...serviceParams('kube-scheduler'),
  config: schedulerConfig.exactOptional().describe('Partial KubeSchedulerConfiguration, merged over our defaults.'),
});

/** `options`: one entry per component. */
export const optionsSchema = strict({
  etcd: etcd.prefault({}).describe('etcd.'),
  rivers: strict(serviceParams('rivers')).prefault({}).describe('The proxy to the API servers on each node.'),
  'etcd-rivers': etcdRivers.prefault({}).describe('The proxy to etcd on each control plane.'),
  'kube-api': kubeApi.prefault({}).describe('kube-apiserver.'),
  'vault-kms': strict(serviceParams('vault-kms'))
    .prefault({})
    .describe('The KMS plugin that API servers use with the provider `kms`.'),
  'kube-controller-manager': strict(serviceParams('kube-controller-manager'))
    .prefault({})
    .describe('kube-controller-manager.'),
  'kube-scheduler': kubeScheduler.prefault({}).describe('kube-scheduler.'),
  'kube-proxy': kubeProxySchema.prefault({}).describe('kube-proxy.'),
  kubelet: kubeletSchema.prefault({}).describe('kubelet.'),
});

/** Validates the text of an audit policy. An empty text means "no policy" and is accepted. */
export function auditPolicyFinding(text: string): Finding | undefined {
  if (text === '') return undefined;
  const document = parseDocument(text, { prettyErrors: false, logLevel: 'silent' });
  const parsed = yamlValueOf(document);
  if (document.errors.length > 0 || 'problem' in parsed) return invalid('the policy is not valid YAML');
  const policy = parsed.value;
  if (typeof policy !== 'object' || policy === null || Array.isArray(policy))
    return invalid('the policy is not a mapping');
  if (!('apiVersion' in policy) || policy.apiVersion !== 'audit.k8s.io/v1')
    return invalid('apiVersion is not audit.k8s.io/v1');
  if (!('kind' in policy) || policy.kind !== 'Policy') return invalid('kind is not Policy');
  if (!('rules' in policy) || !Array.isArray(policy.rules) || policy.rules.length === 0)
    return invalid('the policy has no rules');
  return undefined;
}

const invalid = (reason: string): Finding => ({
  code: 'invalid-audit-policy',
  got: 'a policy text',
  want: 'YAML of an audit.k8s.io/v1 Policy with rules',
  hint: `${reason}; kube-apiserver would not start`,
});
