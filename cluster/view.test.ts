import { expect, test } from 'vitest';
import { decide } from './reconcile/decide.ts';
import { converged } from './reconcile/testing/fleet.ts';
import { viewCluster } from './view.ts';
import { isClusterHealthy } from './health.ts';

test('a former control plane shows the components that it still runs, without reporting drift for them', () => {
  const { declaration, observation } = converged();
  const nodes = declaration.nodes.map((node) => (node.name === 'cp-3' ? { ...node, control_plane: false } : node));
  const view = viewCluster({ declaration: { ...declaration, nodes }, revision: 2, observation });
  const server = view.nodes.find(({ name }) => name === 'cp-3')?.components.find(isServer);
  expect(server).toMatchObject({ state: 'running', version: `v${declaration.kubernetes_version}` });
  expect(server?.drift).toBeUndefined();
  expect(view.nodes.find(({ name }) => name === 'worker-1')?.components.some(isServer)).toBe(false);
});

const isServer = ({ component }: { component: string }): boolean => component === 'kube-apiserver';

test('an old container runtime is shown, but the cluster still counts as healthy and converged', () => {
  const facts = converged();
  const { kubernetes } = facts.observation;
  if (kubernetes.state === 'observed') for (const node of kubernetes.nodes) node.runtime = 'containerd://1.7.24';
  const view = viewCluster({ ...facts, revision: 2 });
  expect(view.oldRuntimes?.flatMap(({ nodes }) => nodes)).toEqual(facts.declaration.nodes.map(({ name }) => name));
  expect(isClusterHealthy(view)).toBe(true);
  expect(decide(facts).phase).toBe('converged');
});
