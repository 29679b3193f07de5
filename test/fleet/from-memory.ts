import { defaultDeadlines } from '../../activities/nodes/deadlines.ts';
import { createNodeDocker } from '../../activities/nodes/docker/docker.ts';
import type { Engine } from '../../activities/nodes/docker/engine.ts';
import type { Nodes } from '../../activities/nodes/nodes.ts';
import type { ObserveDeps } from '../../activities/reconcile/observe/deps.ts';
import type { Observation } from '../../cluster/observation.ts';
import { containerListJson } from './hollow-nodes.ts';

/** The dependencies needed to observe a cluster. etcd, Vault and Kubernetes are fakes that answer from `observation`. */
export function fakeObserveDeps(nodes: Nodes, observation: Observation): ObserveDeps {
  const emptyMap = async () => new Map();
  return {
    nodes,
    store: {
      records: { all: async () => observation.records },
      resources: { revisions: emptyMap, applied: emptyMap },
    },
    etcd: { observe: async () => observation.etcd, withDataVersions: async () => observation.etcd },
    kubernetes: { observe: async () => observation.kubernetes, probe: async () => ({ state: 'healthy' }) },
    credentials: { etcd: async () => ({}), kubernetes: async () => ({}) },
  } as unknown as ObserveDeps;
}

/** Nodes whose Docker answers from `observation`, without a connection. Used to measure an observation without SSH and HTTP. */
export function nodesFromMemory(observation: Observation): Nodes {
  const lists = new Map(Object.keys(observation.nodes).map((name) => [name, containerListJson(observation, name)]));
  return {
    docker: ({ name }: { name: string }) => {
      const engine = {
        deadlines: defaultDeadlines,
        call: async (): Promise<unknown> => JSON.parse(lists.get(name) ?? '[]'),
      };
      return createNodeDocker(engine as unknown as Engine);
    },
  } as unknown as Nodes;
}
