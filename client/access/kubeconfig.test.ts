import { expect, test } from 'vitest';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { missingSanWarning } from './kubeconfig.ts';

const withoutSans = accepted(document());
const withSans = accepted(document({ certificates: 'certificates: {sans: [k8s.example.com, "fd00::10"]}' }));

test.each([
  ['a load balancer whose DNS name is a declared SAN', withSans, 'https://k8s.example.com:6443'],
  ['a load balancer whose IP address is a declared SAN', withSans, 'https://[fd00::10]:6443'],
  ['a control plane by its name', withoutSans, 'https://cp-1:6443'],
  ['a control plane by its address', withoutSans, 'https://10.0.0.11:6443'],
])('%s: no warning', (_, declaration, server) => {
  expect(missingSanWarning(declaration, server)).toBeUndefined();
});

test('for a server name that no certificate contains, the warning shows the field to add', () => {
  expect(missingSanWarning(withoutSans, 'https://k8s.example.com:6443')).toMatch(
    /do not name k8s\.example\.com.*certificates: \{sans: \[k8s\.example\.com\]\}/,
  );
});
