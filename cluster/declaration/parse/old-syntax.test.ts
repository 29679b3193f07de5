import { describe, expect, test } from 'vitest';
import { parseDeclaration } from './parse.ts';
import type { DeclarationParseResult } from './parse.ts';
import { document, nodes, options } from '../testing/minimal.ts';

function acceptedWithWarnings(source: string): Extract<DeclarationParseResult, { outcome: 'accepted' }> {
  const result = parseDeclaration(source);
  if (result.outcome === 'refused') throw new Error(JSON.stringify(result.problems));
  return result;
}

const oldKubelet = [
  'domain: neco.local, allow_swap: true, container_runtime: remote',
  'container_runtime_endpoint: unix:///var/run/k8s.sock, container_log_max_size: 1000, container_log_max_files: 3',
].join(', ');

describe('syntax from older releases of Cybozu’s CKE', () => {
  test('nodes[].name is read as nodes[].hostname', () => {
    const { declaration, warnings } = acceptedWithWarnings(
      document(nodes('name: cp-1, address: 10.0.0.1, user: cybozu, control_plane: true')),
    );
    expect(declaration.nodes[0]).toMatchObject({ name: 'cp-1', hostname: 'cp-1' });
    expect(warnings).toMatchObject([{ code: 'older-form', path: '/nodes/0/name', want: 'hostname', line: 3 }]);
  });

  test('kubelet settings in the form of CKE 1.14 are converted to the current fields, with warnings', () => {
    const { declaration, warnings } = acceptedWithWarnings(document(options('kubelet', oldKubelet)));
    expect(declaration.options.kubelet).toMatchObject({
      config: { clusterDomain: 'neco.local', failSwapOn: false, containerLogMaxSize: '1000', containerLogMaxFiles: 3 },
      cri_endpoint: 'unix:///var/run/k8s.sock',
    });
    expect(warnings.map(({ want }) => want)).toEqual([
      'options.kubelet.config.clusterDomain',
      'options.kubelet.config.failSwapOn',
      'options.kubelet.config.containerLogMaxSize',
      'options.kubelet.config.containerLogMaxFiles',
      'nothing here',
      'cri_endpoint',
    ]);
  });

  test.each([
    { entry: '--disable-admission-plugins=Initializers', remaining: [] },
    { entry: '--enable-admission-plugins=PodSecurityPolicy', remaining: [] },
    {
      entry: '--enable-admission-plugins=PodNodeSelector,PodSecurityPolicy',
      remaining: ['--enable-admission-plugins=PodNodeSelector'],
    },
    { entry: '--enable-admission-plugins=PodNodeSelector', remaining: ['--enable-admission-plugins=PodNodeSelector'] },
  ])('$entry: only plug-ins that Kubernetes has removed are dropped, with a warning', ({ entry, remaining }) => {
    const { declaration, warnings } = acceptedWithWarnings(document(options('kube-api', `extra_args: ['${entry}']`)));
    const args = declaration.options['kube-api'].extra_args.filter((text) => text.includes('admission-plugins'));
    expect(args).toEqual(remaining);
    expect(warnings.length).toBe(entry === remaining[0] ? 0 : 1);
  });

  test.each([
    ['source: /var/lib/etcd-cke, destination: /var/lib/etcd, selinux_label: Z', 'accepted'],
    ['source: /var/lib/other, destination: /var/lib/etcd, selinux_label: Z', 'refused'],
    ['source: /var/lib/etcd-cke, destination: /var/lib/etcd, selinux_label: Z, read_only: true', 'refused'],
    ['source: /var/lib/etcd-cke, destination: /var/lib/etcd', 'refused'],
  ])('a bind onto etcd’s data directory may only add an SELinux label: {%s} is %s', (bind, outcome) => {
    const result = parseDeclaration(document(options('etcd', `extra_binds: [{${bind}}]`)));
    expect(result.outcome).toBe(outcome);
    if (result.outcome === 'accepted') expect(result.declaration.options.etcd.extra_binds).toEqual([]);
  });

  test('constraint names with hyphens, as ckecli writes them, are accepted with a warning', () => {
    const { declaration, warnings } = acceptedWithWarnings(document({ x: 'constraints: {minimum-workers-rate: 50}' }));
    expect(declaration.constraints.minimum_workers_rate).toBe(50);
    expect(warnings).toMatchObject([{ want: 'minimum_workers_rate' }, { code: 'needs-inventory' }]);
  });

  test('a disabled etcd_backup is ignored, with a warning', () => {
    const old = 'etcd_backup: {enabled: false, pvc_name: etcdbackup-pvc, schedule: "* * * * *", rotate: 14}';
    const { declaration, warnings } = acceptedWithWarnings(document({ x: old }));
    expect(declaration.etcd_backup).toBeUndefined();
    expect(warnings).toMatchObject([{ code: 'older-form', path: '/etcd_backup' }]);
  });

  test('a cluster CIDR in extra_args that overlaps the node addresses, as in CKE’s tutorial, is accepted with warnings', () => {
    const args = 'extra_args: [--flex-volume-plugin-dir=/v, --allocate-node-cidrs=true, --cluster-cidr=10.0.0.0/16]';
    const { warnings } = acceptedWithWarnings(document(options('kube-controller-manager', args)));
    expect(warnings.map(({ code }) => code)).toEqual(['older-form', 'address-in-subnet']);
  });
});
