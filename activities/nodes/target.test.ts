import { expect, test } from 'vitest';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { accepted, document, worker } from '../../cluster/declaration/testing/minimal.ts';
import { declareFleet } from '../../test/fleet/declare-fleet.ts';
import { bastionTarget, keyOfTarget, nodeTarget } from './target.ts';

function targetOf(text: string) {
  const declaration = accepted(text);
  const node = declaration.nodes[1];
  if (node === undefined) throw new Error('no second node');
  return nodeTarget(declaration, node);
}

test('a node without SSH options is reached directly on port 22', () => {
  expect(targetOf(document())).toEqual({
    cluster: 'demo',
    name: 'worker-1',
    address: '10.0.0.21',
    port: 22,
    user: 'cke',
  });
});

test('a node’s SSH port, host key and bastion are taken from the declaration', () => {
  const hostKey = `SHA256:${'A'.repeat(43)}`;
  const fields = worker(`address: 10.0.0.21, hostname: worker-1, user: cke, ssh: {port: 2222, host_key: "${hostKey}"}`);
  const ssh = 'ssh:\n  bastion: {address: 192.0.2.1, user: jump}';
  const target = targetOf(document({ ...fields, ssh }));
  expect(target).toMatchObject({ port: 2222, hostKey, bastion: { address: '192.0.2.1', port: 22, user: 'jump' } });
  expect(target.bastion && bastionTarget(target, target.bastion)).toMatchObject({
    cluster: 'demo',
    address: '192.0.2.1',
  });
});

test('only worker nodes of a large cluster get less frequent keepalives, and the change of interval reopens no connection', () => {
  const targetsOf = (declaration: Declaration) => declaration.nodes.map((node) => nodeTarget(declaration, node));
  const [small, large] = [targetsOf(declareFleet(50)), targetsOf(declareFleet(51))];
  expect([small[3], large[0], large[3]].map((target) => target?.keepaliveSeconds)).toEqual([undefined, undefined, 20]);
  expect(large.slice(0, 50).map(keyOfTarget)).toEqual(small.map(keyOfTarget));
});
