import { expect, test } from 'vitest';
import { parseDeclaration } from '../../../cluster/declaration/parse/parse.ts';
import type { NodeDocker } from '../../nodes/docker/docker.ts';
import { dockerUnreadable } from '../../nodes/node-errors.ts';
import { nodeTarget } from '../../nodes/target.ts';
import { observeNode } from './observe-node.ts';

const text = `
name: ours
kubernetes_version: 1.34.4
service_subnet: 10.96.0.0/16
nodes: [{ address: 10.0.0.11, user: cke, control_plane: true }]
`;

const rejectUnexpectedCall = () => Promise.reject(new Error('not asked for'));

function parseFixture() {
  const parsing = parseDeclaration(text);
  if (parsing.outcome !== 'accepted') throw new Error(JSON.stringify(parsing.problems));
  const { declaration } = parsing;
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  return { declaration, node };
}

/** Observes a control plane while no etcd bootstrap is recorded. Its file container belongs to `cluster`. */
async function observeBeforeBootstrap(
  cluster: string,
  files = { findMemberDirectory: async (_root: string): Promise<string | undefined> => undefined },
) {
  const { declaration, node } = parseFixture();
  const fileContainer = {
    id: 'f1',
    name: 'cke-files',
    image: 'x',
    labels: { 'cke.cluster': cluster },
    state: 'exited' as const,
  };
  const docker: Partial<NodeDocker> = { list: () => Promise.resolve([{ ...fileContainer, upSeconds: 0 }]) };
  const seen = await observeNode({
    declaration,
    node,
    records: { etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {} } as never,
    docker: docker as NodeDocker,
    files: () => files as never,
    fileCheck: 'as checked last',
    authorityBundle: rejectUnexpectedCall,
    health: rejectUnexpectedCall,
  });
  return seen;
}

test.each([
  ['ours', 'passed'],
  ['another', 'unknown'],
])(
  'if the cluster label of a node’s file container is "%s", the node’s preflight result for our cluster is %s',
  async (cluster, wanted) => {
    expect(await observeBeforeBootstrap(cluster)).toMatchObject({ preflight: wanted });
  },
);

test('etcd data that no record names is reported, so that no new cluster is bootstrapped beside it (W-04)', async () => {
  const files = { findMemberDirectory: async (root: string) => (root === '/var/lib/etcd-cke' ? 'm-1' : undefined) };
  expect(await observeBeforeBootstrap('ours', files)).toMatchObject({ etcdDirectory: 'intact' });
  expect(await observeBeforeBootstrap('ours')).toMatchObject({ etcdDirectory: 'unknown' });
});

/** Returns how many of 200 nodes have their files checked if the previous check ended `exitedSecondsAgo` seconds ago. */
async function countCheckedAfter(exitedSecondsAgo: number): Promise<number> {
  const { declaration, node } = parseFixture();
  const listed = { id: 'f1', name: 'cke-files', image: 'x', labels: {}, state: 'exited' as const, upSeconds: 0 };
  let checked = 0;
  const check = async () => {
    checked += 1;
    return [];
  };
  const observations = Array.from({ length: 200 }, (_, index) =>
    observeNode({
      declaration,
      node: { ...node, name: `worker-${index}` },
      records: { etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {} },
      docker: { list: async () => [{ ...listed, exitedSecondsAgo }] } as Partial<NodeDocker> as NodeDocker,
      files: () => ({ check }) as never,
      fileCheck: 'check when due',
      authorityBundle: rejectUnexpectedCall,
      health: rejectUnexpectedCall,
    }),
  );
  await Promise.all(observations);
  return checked;
}

test('nodes installed together have their files checked at different times, but all within the declared interval', async () => {
  expect(await countCheckedAfter(390)).toBe(0);
  const soon = await countCheckedAfter(460);
  const later = await countCheckedAfter(530);
  expect(soon).toBeGreaterThan(20);
  expect(later - soon).toBeGreaterThan(20);
  expect(200 - later).toBeGreaterThan(20);
  expect(await countCheckedAfter(600)).toBe(200);
});

test('if Docker’s answer about one container is unreadable, the node and its other containers are still observed', async () => {
  const { declaration, node } = parseFixture();
  const error = dockerUnreadable(nodeTarget(declaration, node), 'inspect container 1', 'the field State is missing');
  const docker: Partial<NodeDocker> = {
    list: async () => [
      { id: '1', name: 'kubelet', image: 'x', labels: {}, state: 'dead', upSeconds: 0 },
      { id: '2', name: 'rivers', image: 'x', labels: {}, state: 'running', upSeconds: 600 },
    ],
    inspect: () => Promise.reject(error),
    logs: async () => [],
  };
  const seen = await observeNode({
    declaration,
    node,
    records: { etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {} },
    docker: docker as NodeDocker,
    files: () => ({}) as never,
    fileCheck: 'as checked last',
    authorityBundle: rejectUnexpectedCall,
    health: async () => ({ state: 'healthy' }),
  });
  expect(seen).toMatchObject({
    state: 'observed',
    containers: { kubelet: { lastLog: [error.message] }, rivers: { health: { state: 'healthy' } } },
  });
});
