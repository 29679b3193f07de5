import { parseDocument } from 'yaml';
import type { Finding } from './problem.ts';

/** Validates the text of an audit policy. An empty text means "no policy" and is accepted. */
export function auditPolicyFinding(text: string): Finding | undefined {
  if (text === '') return undefined;
  const policy = tryParseYaml(text);
  if (policy === undefined) return invalid('the policy is not valid YAML');
  if (typeof policy !== 'object' || policy === null || Array.isArray(policy))
    return invalid('the policy is not a mapping');
  if (!('apiVersion' in policy) || policy.apiVersion !== 'audit.k8s.io/v1')
    return invalid('apiVersion is not audit.k8s.io/v1');
  if (!('kind' in policy) || policy.kind !== 'Policy') return invalid('kind is not Policy');
  if (!('rules' in policy) || !Array.isArray(policy.rules) || policy.rules.length === 0)
    return invalid('the policy has no rules');
  return undefined;
}

/** The value of a YAML text; undefined if the text is invalid. */
function tryParseYaml(text: string): unknown {
  const document = parseDocument(text, { prettyErrors: false, logLevel: 'silent' });
  try {
    return document.errors.length > 0 ? undefined : document.toJS({ maxAliasCount: 100 });
  } catch {
    // An alias without an anchor, such as `*x`, is not among the document's errors. It makes `toJS` throw.
    return undefined;
  }
}

const invalid = (reason: string): Finding => ({
  code: 'invalid-audit-policy',
  got: 'a policy text',
  want: 'YAML of an audit.k8s.io/v1 Policy with rules',
  hint: `${reason}; kube-apiserver would not start`,
});
