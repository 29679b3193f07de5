import { expect, test } from 'vitest';
import type { IssuedCertificate } from './certificate.ts';
import type { Component } from '../components/component.ts';
import { describeStep } from '../reconcile/step.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { converged, requireObservedNode } from '../reconcile/testing/fleet.ts';
import { setAsideStep } from '../reconcile/testing/situations.ts';

const hour = 3_600_000;

/** A converged cluster in which the given components hold a certificate that expires in `hours` hours. */
function expiringIn(hours: number, ...holders: [Component, string][]): Facts {
  const facts = converged();
  const at = Date.parse(facts.observation.at);
  for (const [component, node] of holders) {
    const container = requireObservedNode(facts, node).containers[component];
    if (container) container.certificates = [certificate(new Date(at + hours * hour).toISOString())];
  }
  return facts;
}

const certificate = (notAfter: string): IssuedCertificate => ({
  kind: 'kubelet',
  serial: '01',
  notBefore: '2020-01-01T00:00:00Z',
  notAfter,
});

const steps = (facts: Facts) =>
  decide(facts).steps.map((step) => `${describeStep(step).replace(/: .*/u, '')} (${step.disruption})`);

test('fresh certificates are not renewed', () => {
  expect(steps(expiringIn(8000, ['etcd', 'cp-1'], ['kube-apiserver', 'cp-1'], ['kubelet', 'worker-1']))).toEqual([]);
});

test.each<[Component, string, string]>([
  ['etcd', 'cp-2', 'renew the certificates of etcd on cp-2 (reload)'],
  ['kube-apiserver', 'cp-2', 'renew the certificates of kube-apiserver on cp-2 (reload)'],
  ['kubelet', 'worker-1', 'run kubelet on worker-1 (restart)'],
  ['kube-scheduler', 'cp-1', 'run kube-scheduler on cp-1 (restart)'],
  ['etcd-rivers', 'cp-1', 'run etcd-rivers on cp-1 (restart)'],
])(
  'the certificate of %s on %s expires soon: it is renewed by a reload or a restart, depending on the component',
  (component, node, step) => {
    expect(steps(expiringIn(100, [component, node]))).toEqual([step]);
  },
);

test('certificates that expire on all control planes are renewed one node at a time', () => {
  const facts = expiringIn(100, ['kube-apiserver', 'cp-1'], ['kube-apiserver', 'cp-2'], ['kube-apiserver', 'cp-3']);
  expect(steps(facts)).toEqual(['renew the certificates of kube-apiserver on cp-1 (reload)']);
});

test('expired etcd certificates are renewed even while etcd can’t be observed, because the expiry may be the cause', () => {
  const facts = expiringIn(-1, ['etcd', 'cp-1']);
  facts.observation.etcd = { state: 'unobservable', because: 'certificate has expired' };
  expect(steps(facts)).toEqual(['renew the certificates of etcd on cp-1 (reload)']);
});

test('an API server that does not load its new certificate is recreated, and no other renewal is tried meanwhile', () => {
  const facts = setAsideStep(
    'renew-certificates',
    'cp-1',
    'kube-apiserver',
    'NotHealthy',
  )(expiringIn(100, ['kube-apiserver', 'cp-1'], ['kube-apiserver', 'cp-2']));
  expect(decide(facts).steps.map(describeStep).join()).toMatch(/cp-1 is withdrawn before its API server is replaced/);
  expect(steps(facts).filter((step) => step.startsWith('renew'))).toEqual([]);
});

test('an API server is left alone if its current container has loaded the new certificates', () => {
  const facts = expiringIn(100, ['kube-apiserver', 'cp-1']);
  const containerId = requireObservedNode(facts, 'cp-1').containers['kube-apiserver']?.id ?? '';
  const certificates = [certificate('2999-01-01T00:00:00Z')].map((one) => ({ ...one, notAfter: inDays(facts, 300) }));
  facts.observation.records.takenUp = { 'kube-apiserver': { 'cp-1': { containerId, certificates } } };
  expect(steps(facts)).toEqual([]);
  facts.observation.records.takenUp = { 'kube-apiserver': { 'cp-1': { containerId: 'an older one', certificates } } };
  expect(steps(facts)).toHaveLength(1);
});

const inDays = ({ observation }: Facts, days: number): string =>
  new Date(Date.parse(observation.at) + days * 24 * hour).toISOString();

test('damaged certificate files are recreated, and the step gives the reason', () => {
  const facts = converged();
  requireObservedNode(facts, 'cp-1').damage = {
    etcd: 'pki/server.crt was changed',
    kubelet: 'pki/kubelet.key was changed',
  };
  expect(decide(facts).steps.map(describeStep)).toEqual([
    'renew the certificates of etcd on cp-1: pki/server.crt was changed',
    'run kubelet on cp-1: pki/kubelet.key was changed',
  ]);
});

test('an operator requests new certificates for one node: only that node is touched', () => {
  const facts = expiringIn(8000, ['kubelet', 'worker-1'], ['kubelet', 'worker-2']);
  const rotation = { generation: 2, node: 'worker-2', by: 'alice', at: facts.observation.at, id: 'r' };
  facts.observation.records.rotations = [rotation];
  expect(decide(facts).steps.map(describeStep)).toEqual([
    'run kubelet on worker-2: alice asked for generation 2 of its kubelet certificate',
  ]);
});

test('after a SAN is added, only one API server is taken out of the endpoints and then recreated', () => {
  const facts = converged();
  const { certificates } = facts.declaration;
  facts.declaration = { ...facts.declaration, certificates: { ...certificates, sans: ['k8s.example.com'] } };
  expect(decide(facts).steps).toMatchObject([{ kind: 'update-api-endpoints', draining: ['10.0.0.11'] }]);
  const { kubernetes } = facts.observation;
  if (kubernetes.state === 'observed')
    kubernetes.apiEndpoints = { ready: ['10.0.0.12', '10.0.0.13'], notReady: ['10.0.0.11'] };
  const replaced = decide(facts).steps.flatMap((step) => (step.kind === 'run-component' ? step.targets : []));
  expect(replaced).toMatchObject([{ node: 'cp-1', because: expect.stringContaining('dnsNames') as unknown }]);
});
