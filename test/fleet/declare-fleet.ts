import type { Facts } from '../../cluster/reconcile/facts.ts';
import { toEnrolledNode } from '../../cluster/declaration/enrolled.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { parseDeclaration } from '../../cluster/declaration/parse/parse.ts';

/** The subnet that contains the addresses of all nodes in a fleet. */
export const fleetSubnet = '10.1.0.0/16';

/** Returns a cluster.yaml with `nodeCount` nodes in total, named cp-1… and worker-1…. `extraYaml` is YAML for additional fields. */
export function fleetYaml(nodeCount: number, extraYaml = '', controlPlanes = 3): string {
  const lines = Array.from({ length: nodeCount }, (_, index) => {
    const isControlPlane = index < controlPlanes;
    const name = isControlPlane ? `cp-${index + 1}` : `worker-${index + 1 - controlPlanes}`;
    const address = `10.1.${Math.floor(index / 250)}.${1 + (index % 250)}`;
    return `  - {address: ${address}, hostname: ${name}, user: cke${isControlPlane ? ', control_plane: true' : ''}}`;
  });
  return `name: fleet\nnodes:\n${lines.join('\n')}\nservice_subnet: 10.96.0.0/16\npod_subnet: 100.64.0.0/10\n${extraYaml}`;
}

/** Returns the result of `fleetYaml` as a parsed declaration. */
export function declareFleet(nodeCount: number, extraYaml = '', controlPlanes = 3): Declaration {
  const parsed = parseDeclaration(fleetYaml(nodeCount, extraYaml, controlPlanes));
  if (parsed.outcome === 'refused') throw new Error(JSON.stringify(parsed.problems.slice(0, 3)));
  return parsed.declaration;
}

/** Returns `facts` with a record added for each node. The management etcd holds such records after a real cluster is built. */
export function withRecords(facts: Facts): Facts {
  const { declaration, observation } = facts;
  const nodes = Object.fromEntries(declaration.nodes.map((node) => [node.name, toEnrolledNode(node)]));
  return { ...facts, observation: { ...observation, records: { ...observation.records, nodes } } };
}
