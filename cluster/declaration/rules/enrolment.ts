import type { Declaration } from '../declaration.ts';
import { problemAt, type Problem } from '../problems/problem.ts';

/** Another cluster of the same manager. `nodes` lists its declared nodes, and its removed nodes that are not cleaned up yet. */
export interface OtherCluster {
  cluster: string;
  nodes: { name: string; address: string }[];
}

/** A machine can belong to only one cluster of a manager (D-10). This function has no side effects. */
export function validateEnrolment({ nodes }: Pick<Declaration, 'nodes'>, otherClusters: OtherCluster[]): Problem[] {
  const owners = new Map(
    otherClusters.flatMap(({ cluster, nodes: otherNodes }) =>
      otherNodes.map((node) => [node.address, { cluster, ...node }] as const),
    ),
  );
  return nodes.flatMap(({ address }, index) => {
    const owner = owners.get(address);
    if (owner === undefined) return [];
    const finding = {
      code: 'enrolled-elsewhere',
      want: 'a machine that belongs to no other cluster of this manager',
      hint: `this machine is node ${owner.name} of cluster ${owner.cluster}: take it out of that cluster’s declaration first, and wait until cke-client status --cluster ${owner.cluster} no longer lists it. If this file is meant for ${owner.cluster}, correct the cluster name in the file instead`,
    };
    return [problemAt(['nodes', index, 'address'], address, finding)];
  });
}
