import { expect, test } from 'vitest';
import { accepted, document } from '../../../cluster/declaration/testing/minimal.ts';
import { viewCluster } from '../../../cluster/view.ts';
import { observeCluster, type ObserveOptions } from './observe-cluster.ts';
import type { ObserveDeps } from './deps.ts';

const deps = {
  store: { records: { all: async () => ({ etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {} }) } },
  nodes: { docker: () => ({ list: async () => [], facts: async () => ({ cgroupVersion: '1' }) }) },
  credentials: { kubernetes: async () => ({}) },
  kubernetes: { probe: async () => ({ state: 'unhealthy', because: 'it is not there' }) },
} as unknown as ObserveDeps;

test.each<[version: string, options: ObserveOptions, expected: string | undefined]>([
  ['1.34.4', { upgrades: 'judged' }, '1'],
  ['1.34.4', {}, undefined],
  ['1.35.12', { upgrades: 'judged' }, undefined],
])(
  'Kubernetes %s, observed with %j: a node’s cgroup version is reported only if an upgrade depends on it',
  async (version, options, expected) => {
    const declaration = accepted(document({ x: `kubernetes_version: ${version}` }));
    const observation = await observeCluster(deps, declaration, options);
    const [node] = viewCluster({ declaration, revision: 1, observation }).nodes;
    expect(node).toMatchObject({ reachable: 'yes' });
    expect(node?.cgroupVersion).toBe(expected);
  },
);
