import { describe, expect, test } from 'vitest';
import { components, type Component } from '../components/component.ts';
import { componentSpec } from '../components/component-spec.ts';
import { flagOf } from './extra-args.ts';
import { mountDestinationFinding } from './rules/mounts.ts';
import { flagRestriction } from './rules/service-flags.ts';
import type { ServiceName } from './rules/service-flags.ts';
import { accepted, document, withKms } from './testing/minimal.ts';

/**
 * Flags that we set and that a user may set again: the user's value replaces ours, or is added to ours. An entry `component/flag`
 * applies to that component only.
 */
const overridableFlags = new Set([
  'admission-control-config-file',
  'audit-log-maxage',
  'audit-log-maxbackup',
  'audit-log-maxsize',
  'authentication-config',
  'cipher-suites',
  'corrupt-check-time',
  'enable-admission-plugins',
  'etcd-compaction-interval',
  'feature-gates',
  'kube-controller-manager/bind-address',
  'kube-scheduler/bind-address',
  'kubelet-preferred-address-types',
  'node-ip',
  'profiling',
  'runtime-config',
  'service-account-extend-token-expiration',
  'shutdown-watch-termination-grace-period',
  'tls-cipher-suites',
  'tls-min-version',
]);

/** Destinations at which a user may replace our bind mount with their own. */
const replaceableMounts = new Set(['/opt/volume/bin', '/var/lib/containerd', '/var/log/kubernetes']);

const componentByServiceName: Record<ServiceName, Component> = {
  etcd: 'etcd',
  rivers: 'rivers',
  'etcd-rivers': 'etcd-rivers',
  'kube-api': 'kube-apiserver',
  'vault-kms': 'vault-kms',
  'kube-controller-manager': 'kube-controller-manager',
  'kube-scheduler': 'kube-scheduler',
  'kube-proxy': 'kube-proxy',
  kubelet: 'kubelet',
};

const auditOptions =
  'options: {kube-api: {audit_log_enabled: true, audit_log_policy: "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None}]}"}}';
const declaration = accepted(document({ x: auditOptions, ...withKms }));
const membership = { start: 'first', directory: 'm', token: 't', cluster: 'new', members: [] } as const;

describe('a user cannot set a flag or a mount that we already set for a component', () => {
  test('these tests cover every component', () => {
    expect(Object.values(componentByServiceName).toSorted()).toEqual([...components].toSorted());
  });

  test.each(Object.entries(componentByServiceName))('%s', (name, component) => {
    const [node] = declaration.nodes;
    if (node === undefined) throw new Error('no node');
    const { container } = componentSpec({ declaration, node, component, membership: { ...membership, members: [] } });
    const serviceName = Object.keys(componentByServiceName).find((one): one is ServiceName => one === name) ?? 'etcd';
    const flags = container.command
      .flatMap((word) => flagOf(word) ?? [])
      .filter(() => component !== 'rivers' && component !== 'etcd-rivers');
    const reservedFlags = flags.filter(
      (flag) => !overridableFlags.has(flag.name) && !overridableFlags.has(`${name}/${flag.name}`),
    );
    const unrestricted = reservedFlags.filter((flag) => flagRestriction(serviceName, flag.name, 'false') === 'free');
    expect(unrestricted.map((flag) => flag.name)).toEqual([]);
    const unrestrictedMounts = container.mounts.filter(
      ({ destination }) =>
        !replaceableMounts.has(destination) && mountDestinationFinding(serviceName, destination) === undefined,
    );
    expect(unrestrictedMounts.map(({ destination }) => destination)).toEqual([]);
  });
});

test.each(['false', 'False', 'F', '0'])('a forbidden value is refused in every spelling: %s', (value) => {
  expect(flagRestriction('etcd', 'strict-reconfig-check', value)).toBe('forbidden');
});
