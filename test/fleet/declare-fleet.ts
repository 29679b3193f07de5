import type { Facts } from '../../cluster/decide/facts.ts';
import { enrolled } from '../../cluster/declaration/enrolled.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { parseDeclaration } from '../../cluster/declaration/parse.ts';

/** All nodes of a fleet have addresses in it. */
export const fleetSubnet = '10.1.0.0/16';

/** A cluster.yaml with so many nodes, three of them control planes: cp-1…, worker-1…. `more` is YAML for further fields. */
export function fleetYaml(nodes: number, more = '', controlPlanes = 3): string {
  const lines = Array.from({ length: nodes }, (_, index) => {
    const isControlPlane = index < controlPlanes;
    const name = isControlPlane ? `cp-${index + 1}` : `worker-${index + 1 - controlPlanes}`;
    const address = `10.1.${Math.floor(index / 250)}.${1 + (index % 250)}`;
    return `  - {address: ${address}, hostname: ${name}, user: cke${isControlPlane ? ', control_plane: true' : ''}}`;
  });
  return `name: fleet\nnodes:\n${lines.join('\n')}\nservice_subnet: 10.96.0.0/16\npod_subnet: 100.64.0.0/10\n${more}`;
}

/** The same, parsed. */
export function declareFleet(nodes: number, more = '', controlPlanes = 3): Declaration {
  const parsed = parseDeclaration(fleetYaml(nodes, more, controlPlanes));
  if (parsed.outcome === 'refused') throw new Error(JSON.stringify(parsed.problems.slice(0, 3)));
  return parsed.declaration;
}

/** The same facts with a record of each node, as after a real build. */
export function withRecords(facts: Facts): Facts {
  const { declaration, observation } = facts;
  const nodes = Object.fromEntries(declaration.nodes.map((node) => [node.name, enrolled(node)]));
  return { ...facts, observation: { ...observation, records: { ...observation.records, nodes } } };
}
