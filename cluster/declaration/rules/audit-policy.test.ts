import { expect, test } from 'vitest';
import { auditPolicyFinding } from '../schema/options-schema.ts';

const policy = (verbs: string) =>
  `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None, verbs: [${verbs}]}]`;

test('a policy with an alias that has no anchor is reported as invalid YAML', () => {
  expect(auditPolicyFinding(policy('get'))).toBeUndefined();
  expect(auditPolicyFinding(policy('*get'))?.hint).toContain('not valid YAML');
});
