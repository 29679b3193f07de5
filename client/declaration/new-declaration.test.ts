import { expect, test } from 'vitest';
import { newDeclaration } from './new-declaration.ts';

test.each<[string, string[], string[]]>([
  ['three control planes and workers', ['10.0.0.11', '10.0.0.12', '10.0.0.13'], ['10.0.0.21', '10.0.0.22']],
  ['one server', ['192.168.1.10'], []],
  ['node addresses inside the usual Service and pod subnets', ['10.96.0.11'], ['10.244.3.4']],
])('a new cluster.yaml is valid and has no warnings: %s', (_, controlPlanes, workers) => {
  const { parsing } = newDeclaration({ name: 'prod', controlPlanes, workers, user: 'cke' });
  const declaration = { name: 'prod', ssh: { require_host_keys: true } };
  expect(parsing).toMatchObject({ outcome: 'accepted', warnings: [], declaration });
});

test('input such as 007 or yes stays a string in the YAML', () => {
  const { parsing, text } = newDeclaration({ name: '007', controlPlanes: ['10.0.0.11'], workers: [], user: 'yes' });
  expect(parsing).toMatchObject({ outcome: 'accepted', declaration: { name: '007', nodes: [{ user: 'yes' }] } });
  expect(text).toContain('name: "007"');
});

test('host keys that the servers presented are written to the declaration, with the command to verify them', () => {
  const hostKeys = new Map([['10.0.0.11', `SHA256:${'a'.repeat(43)}`]]);
  const { parsing, text } = newDeclaration({
    name: 'prod',
    controlPlanes: ['10.0.0.11'],
    workers: ['10.0.0.21'],
    user: 'cke',
    hostKeys,
  });
  expect(parsing).toMatchObject({
    outcome: 'accepted',
    declaration: { nodes: [{ ssh: { host_key: hostKeys.get('10.0.0.11') } }, { hostname: 'worker-1' }] },
  });
  expect(text).toContain('#   ssh-keygen -lf');
});

test('a node address that is not an IP address is refused', () => {
  const { parsing } = newDeclaration({ name: 'prod', controlPlanes: ['cp-1'], workers: [], user: 'cke' });
  expect(parsing.outcome).toBe('refused');
});
