import { expect, test } from 'vitest';
import { departedNodes } from './enrolled.ts';

const ssh = { port: 22 };
const enrolledNodes = { 'cp-3': { address: '10.0.0.13', user: 'cke', control_plane: true, ssh } };

test.each([
  ['none, if the node is still declared', [{ name: 'cp-3', address: '10.0.0.13' }], []],
  ['a node that is no longer declared', [{ name: 'cp-1', address: '10.0.0.11' }], ['cp-3']],
  ['none, if the node’s machine is declared under another name', [{ name: 'cp-7', address: '10.0.0.13' }], []],
])('which recorded nodes have left the cluster: %s', (_, nodes, wanted) => {
  const commonFields = { user: 'cke', control_plane: true, ssh, labels: {}, annotations: {}, taints: [] };
  const declared = nodes.map((node) => ({ ...commonFields, ...node }));
  expect(departedNodes({ nodes: declared }, enrolledNodes).map(({ name }) => name)).toEqual(wanted);
});
