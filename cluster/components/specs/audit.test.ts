import { describe, expect, test } from 'vitest';
import { accepted, document, options } from '../../declaration/testing/minimal.ts';
import { componentSpec } from '../component-spec.ts';
import type { ComponentSpec } from '../spec.ts';

const policy = '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}';

function apiServer(fields: string): ComponentSpec {
  const declaration = accepted(document(options('kube-api', fields)));
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  return componentSpec({ declaration, node, component: 'kube-apiserver' });
}

const audited = (extraFields: string) =>
  apiServer(`audit_log_enabled: true, audit_log_policy: "${policy}"${extraFields}`);

const flags = ({ container: { command } }: ComponentSpec) =>
  command.filter((argument) => argument.startsWith('--audit'));
const logMounts = ({ container: { mounts } }: ComponentSpec) =>
  mounts
    .filter(({ destination }) => destination.startsWith('/var/log'))
    .map(({ source, destination, access }) => [source, destination, access]);
const policyOf = ({ files }: ComponentSpec) => files.find(({ path }) => path.endsWith('audit-policy.yaml'));

describe('the audit log of an API server', () => {
  test('has no flags, policy file or directory when it is disabled', () => {
    const spec = apiServer('audit_log_enabled: false');
    expect([flags(spec), policyOf(spec), logMounts(spec)]).toEqual([[], undefined, []]);
  });

  test('is not rotated and needs no directory when it goes to standard output', () => {
    const spec = audited(', audit_log_path: "-"');
    expect(flags(spec)).toEqual([
      '--audit-log-path=-',
      '--audit-policy-file=/etc/kubernetes/apiserver/audit-policy.yaml',
    ]);
    expect(logMounts(spec)).toEqual([]);
    expect(policyOf(spec)).toMatchObject({ content: 'text', text: policy, mode: '0600' });
  });

  test('is rotated when it goes to a file, and its directory is mounted from the node', () => {
    const spec = audited(', audit_log_path: /var/log/kubernetes/audit.log');
    expect(flags(spec)).toEqual([
      '--audit-log-path=/var/log/kubernetes/audit.log',
      '--audit-policy-file=/etc/kubernetes/apiserver/audit-policy.yaml',
      '--audit-log-maxage=30',
      '--audit-log-maxbackup=10',
      '--audit-log-maxsize=100',
    ]);
    expect(logMounts(spec)).toEqual([['/var/log/kubernetes', '/var/log/kubernetes', 'rw']]);
  });

  test('is rotated according to extra_args, which override the default flags', () => {
    const spec = audited(', audit_log_path: /var/log/audit.log, extra_args: ["--audit-log-maxsize=5"]');
    expect(flags(spec).filter((flag) => flag.startsWith('--audit-log-maxsize'))).toEqual([
      '--audit-log-maxsize=100',
      '--audit-log-maxsize=5',
    ]);
  });

  test('uses a declared bind mount that contains its directory, instead of the default mount', () => {
    const bind = 'extra_binds: [{source: /data/log, destination: /var/log, read_only: false}]';
    const spec = audited(`, audit_log_path: /var/log/kubernetes/audit.log, ${bind}`);
    expect(logMounts(spec)).toEqual([['/data/log', '/var/log', 'rw']]);
  });
});
