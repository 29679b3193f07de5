import { expect, test } from 'vitest';
import { componentSpec } from '../../../cluster/components/component-spec.ts';
import { components, type Component } from '../../../cluster/components/component.ts';
import { etcdDataRoot } from '../../../cluster/components/specs/etcd.ts';
import type { ContainerSpec } from '../../../cluster/components/spec.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { accepted, document, options, withKms } from '../../../cluster/declaration/testing/minimal.ts';
import { containerRequest } from './container-request.ts';
import { fileContainerRequest } from '../files/file-container.ts';

function containerOf(declaration: Declaration, component: Component): ContainerSpec {
  const node = declaration.nodes[0]!;
  return componentSpec({ declaration, node, component, membership: { start: 'settled', directory: 'm-1' } }).container;
}

const kmsDeclaration = accepted(document(withKms));
const withAuditLog = (path: string, extraOptions = '') =>
  accepted(
    document(
      options(
        'kube-api',
        `audit_log_enabled: true, audit_log_policy: "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None}]}", audit_log_path: "${path}"${extraOptions}`,
      ),
    ),
  );
const labelledBinds = (binds: string[]) => binds.filter((bind) => /[:,]z(,|$)/iu.test(bind));

test('the file container sets a shared SELinux label on our files and etcd’s data, so that confined containers can read them', () => {
  const directories = [etcdDataRoot(kmsDeclaration)];
  const { HostConfig } = fileContainerRequest({ image: 'haproxy:3', cluster: 'demo', directories });
  const sources = labelledBinds(HostConfig?.Binds ?? []).map((bind) => bind.split(':')[0]);
  expect(sources).toEqual(['/etc/kubernetes', '/etc/etcd', '/etc/rivers', '/etc/cni/net.d', '/var/lib/etcd-cke']);
  const confined = components
    .map((component) => containerOf(kmsDeclaration, component))
    .filter(({ privilege }) => privilege === 'none');
  const required = confined.flatMap(({ mounts }) => mounts.filter(({ source_kind }) => source_kind === 'required'));
  const isLabelled = (path: string) => sources.some((source) => `${path}/`.startsWith(`${source}/`));
  expect(required.filter(({ source }) => !isLabelled(source))).toEqual([]);
});

test.each<[string, Declaration, Component, string[]]>([
  ['labels the socket of vault-kms', kmsDeclaration, 'vault-kms', ['/run/cke-kms:/run/cke-kms:rw,z']],
  [
    'labels the directory of an audit log',
    withAuditLog('/var/log/kube/audit.log'),
    'kube-apiserver',
    ['/var/log/kube:/var/log/kube:rw,z'],
  ],
  ['does not label the system’s log directory', withAuditLog('/var/log/audit.log'), 'kube-apiserver', []],
  [
    'labels a user’s bind mount only as declared',
    withAuditLog(
      '-',
      ', extra_binds: [{source: /srv/a, destination: /a}, {source: /srv/b, destination: /b, selinux_label: Z}]',
    ),
    'kube-apiserver',
    ['/srv/b:/b:rw,Z'],
  ],
  ['labels nothing for the kubelet, which is privileged and so not confined', kmsDeclaration, 'kubelet', []],
  ['labels nothing for kube-proxy, which is also privileged', kmsDeclaration, 'kube-proxy', []],
])('Docker with selinux-enabled %s', (_, declaration, component, binds) => {
  const { HostConfig } = containerRequest(containerOf(declaration, component), {});
  expect(labelledBinds(HostConfig?.Binds ?? [])).toEqual(binds);
});
