import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { auditPolicyFinding } from './schema/options-schema.ts';
import { newestDefaultsGeneration } from './defaults.ts';
import { parseAcceptedDeclaration, parseDeclaration } from './parse/parse.ts';
import { accepted, document, options, refused } from './testing/minimal.ts';

const secondGeneration = { defaults: 'defaults: 2' };

/** Options of a component in a cluster with the second generation of defaults. */
function optionsWith(component: string, fields: string) {
  return accepted(document({ ...secondGeneration, ...options(component, fields) })).options;
}

describe('which generation of defaults a cluster uses', () => {
  test('a new cluster uses the newest generation', () =>
    expect(accepted(document()).defaults).toBe(newestDefaultsGeneration));
  test('a cluster with no recorded generation uses the first', () =>
    expect(parseAcceptedDeclaration({ text: document() })).toMatchObject({ declaration: { defaults: 1 } }));
  test.each([
    ['keeps that generation if the file names none', document(), 2],
    ['switches to the generation that the file names', document({ defaults: 'defaults: 1' }), 1],
  ])('a cluster recorded with the second generation %s', (_, text, defaults) => {
    const inForce = { kubernetesVersion: '1.37.3', defaults: 2 };
    expect(parseAcceptedDeclaration({ text, ...inForce })).toMatchObject({ declaration: { defaults } });
    expect(parseDeclaration(text, inForce)).toMatchObject({ declaration: { defaults } });
  });
  test.each([0, newestDefaultsGeneration + 1, '"2"', 1.5])('generation %s is refused', (value) =>
    expect(refused(document({ defaults: `defaults: ${value}` }))).toMatchObject([{ path: '/defaults' }]),
  );
});

describe('what the second generation fills in', () => {
  test('the first generation fills in nothing', () => {
    const { options: firstGenerationOptions } = accepted(document({ defaults: 'defaults: 1' }));
    expect(firstGenerationOptions.kubelet.config).toBeUndefined();
    expect(firstGenerationOptions['kube-api']).toMatchObject({ extra_args: [], audit_log_enabled: false });
  });

  test('the default audit policy is valid for API servers', () => {
    const { audit_log_policy } = accepted(document(secondGeneration)).options['kube-api'];
    expect(auditPolicyFinding(audit_log_policy)).toBeUndefined();
    expect(parse(audit_log_policy)).toMatchObject({
      rules: [{ level: 'None' }, { level: 'None' }, { level: 'Metadata' }],
    });
  });

  test('a declared flag replaces the default flag, and keeps its position in extra_args', () => {
    const { extra_args } = optionsWith('kube-api', 'extra_args: ["--v=2", "--tls_cipher_suites=A"]')['kube-api'];
    expect(extra_args).toEqual(['--v=2', '--tls_cipher_suites=A', '--service-account-extend-token-expiration=false']);
  });

  test('a declared configuration field replaces its default, and the other defaults stay', () => {
    const config = 'apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, podPidsLimit: 100';
    const { kubelet } = optionsWith('kubelet', `config: {${config}}`);
    expect(kubelet.config).toMatchObject({ podPidsLimit: 100, seccompDefault: true });
  });

  test('auditing can be switched off, and uses the default policy if none is declared', () => {
    expect(optionsWith('kube-api', 'audit_log_enabled: false')['kube-api'].audit_log_enabled).toBe(false);
    expect(optionsWith('kube-api', 'audit_log_enabled: true')['kube-api'].audit_log_policy).toContain('Metadata');
    expect(optionsWith('kube-api', 'audit_log_policy: ""')['kube-api'].audit_log_policy).toContain('Metadata');
  });

  test('a declaration printed with all defaults filled in parses to the same options', () => {
    const { options: filledIn } = accepted(document(secondGeneration));
    const printed = document({ ...secondGeneration, options: `options: ${JSON.stringify(filledIn)}` });
    expect(accepted(printed).options).toEqual(filledIn);
  });
});
