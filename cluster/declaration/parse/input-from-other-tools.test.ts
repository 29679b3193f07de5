import { expect, test } from 'vitest';
import { parseDeclaration } from './parse.ts';
import { accepted, document, options, refused, worker } from '../testing/minimal.ts';

const warningsOf = (text: string) => parseDeclaration(text).warnings;

test('the output of ckecli cluster get is accepted: an empty optional string counts as absent', () => {
  const declaration = accepted(`name: prod
nodes:
- {address: 10.0.0.11, annotations: null, control_plane: true, hostname: "", labels: {edge: ""}, taints: null, user: cke}
service_subnet: 10.96.0.0/16
dns_service: ""
repair: {repair_procedures: null}
sabakan: {spare_node_taint_key: ""}
options:
  etcd: {extra_binds: null, volume_name: ""}
  kube-api:
    audit_log_path: ""
    audit_log_policy: ""
    extra_binds: [{destination: /var/log/audit, propagation: "", read_only: false, selinux_label: "", source: /var/log/audit}]
  kubelet: {cni_conf_file: {content: "", name: ""}, cri_endpoint: "", extra_env: {EMPTY: ""}}
`);
  expect(declaration).toMatchObject({
    nodes: [{ name: '10.0.0.11', labels: { edge: '' } }],
    options: {
      etcd: { volume_name: 'etcd-cke' },
      'kube-api': {
        audit_log_path: expect.stringMatching(/./u) as string,
        extra_binds: [{ source: '/var/log/audit' }],
      },
      kubelet: { cri_endpoint: '/run/containerd/containerd.sock', extra_env: { EMPTY: '' } },
    },
  });
  for (const field of ['dns_service', 'sabakan']) expect(declaration).not.toHaveProperty(field);
  expect(declaration.options.kubelet).not.toHaveProperty('cni_conf_file');
});

test('a required string must not be empty', () => {
  expect(refused(document({ name: 'name: ""' }))).toMatchObject([{ path: '/name' }]);
  expect(refused(document(options('kubelet', 'cni_conf_file: {name: "", content: "{}"}')))).not.toEqual([]);
});

test('an unquoted label value such as yes, which Cybozu’s CKE reads as a boolean, gets one warning that suggests "true" or "yes"', () => {
  const fields = 'address: 10.0.0.2, user: cke, labels: {ssd: yes, gpu: Off, quoted: "yes", word: yesterday}';
  const text = document(worker(`${fields}}\n  - {address: 10.0.0.3, user: cke, labels: {ssd: yes}`));
  expect(warningsOf(text)).toMatchObject([
    { code: 'yaml-1-1', path: '/nodes/1/labels/ssd', want: '"true" or "yes", in quotes', line: 4 },
    { code: 'yaml-1-1', path: '/nodes/1/labels/gpu', want: '"false" or "Off", in quotes' },
  ]);
  expect(accepted(text).nodes[1]?.labels).toMatchObject({ ssd: 'yes', gpu: 'Off' });
});

test.each([
  [
    'a no-break space after a colon',
    document().replace('service_subnet: ', 'service_subnet:\u{a0}'),
    /U\+00A0.*line 5/,
  ],
  [
    'a no-break space that causes a YAML error several lines later',
    document({ name: 'name:\u{a0}demo\n\n# a comment\n' }),
    /U\+00A0.*line 1/,
  ],
  ['a no-break space in indentation', document().replace('  - {', '\u{a0} - {'), /U\+00A0.*line 3, column 1/],
  ['a zero-width space in a name', document({ name: 'name: de\u{200b}mo' }), /zero-width space \(U\+200B\).*line 1/],
  ['a no-break space in a key', `${document()}dns_servers\u{a0}: []\n`, /U\+00A0.*line 6/],
])('%s is reported with its line number', (_, text, pattern) => {
  expect(refused(text)).toContainEqual(
    expect.objectContaining({ code: 'invisible-character', got: expect.stringMatching(pattern) as unknown }),
  );
});

test('a harmless invisible character is kept and not reported', () => {
  const text = document(worker('address: 10.0.0.2, user: cke, annotations: {note: a\u{a0}b}'));
  expect(accepted(text).nodes[1]?.annotations).toEqual({ note: 'a\u{a0}b' });
  expect(refused(`${text}# a\u{a0}comment\nunknown: 1\n`)).toMatchObject([{ code: 'unknown-field' }]);
});

test('an RKE cluster.yml is refused with a single problem, which maps the RKE fields to ours', () => {
  const [problem, ...otherProblems] = refused(`cluster_name: prod
nodes:
  - {address: 10.0.0.11, hostname_override: cp-1, user: k8s, port: 2222, role: [controlplane, etcd, worker]}
services:
  kube-api: {service_cluster_ip_range: 10.43.0.0/16}
`);
  expect(otherProblems).toEqual([]);
  expect(problem).toMatchObject({ code: 'rke-cluster', got: 'a cluster.yml of RKE' });
  expect(problem?.hint.split('\n').slice(1)).toEqual([
    'cluster_name → name',
    'nodes.hostname_override → nodes[].hostname',
    'nodes.port → nodes[].ssh.port',
    expect.stringContaining('nodes.role → nodes[].control_plane'),
    'services.kube-api.service_cluster_ip_range → service_subnet',
  ]);
});

test('a file with one or several Kubernetes manifests is refused with a single problem', () => {
  const manifest = (kind: string) => `apiVersion: v1\nkind: ${kind}\nmetadata: {name: web}\nspec: {}\n`;
  const singleManifestProblems = refused(manifest('Deployment'));
  expect(singleManifestProblems).toMatchObject([{ code: 'no-declaration' }]);
  expect(refused(`${manifest('Deployment')}---\n${manifest('Service')}`)).toEqual(singleManifestProblems);
});

test.each(['success_timeout_seconds', 'success_command_timeout_seconds'])(
  'the unknown field %s is refused, and success_command_timeout is suggested',
  (name) => {
    const operation = `{operation: a, health_check_command: [b], ${name}: 3, repair_steps: [{repair_command: [c]}]}`;
    const repair = `repair: {repair_procedures: [{machine_types: [d], repair_operations: [${operation}]}]}`;
    expect(refused(document({ repair }))).toMatchObject([{ code: 'unknown-field', want: 'success_command_timeout' }]);
  },
);

test('an add-on whose project is retired still resolves to its manifests, with a warning', () => {
  const text = document({ addons: `addons: [{name: ingress-nginx, sha256: ${'a'.repeat(64)}}]` });
  expect(accepted(text).addons[0]?.source).toMatch(/^https:.*ingress-nginx/);
  expect(warningsOf(text)).toMatchObject([{ code: 'retired-addon', path: '/addons/0/name' }]);
});
