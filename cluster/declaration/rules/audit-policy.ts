import { parseDocument } from 'yaml';
import type { Finding } from '../problems/problem.ts';
import { yamlValueOf } from '../parse/yaml-value.ts';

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
