import type { Declaration } from './declaration.ts';
import { problemAt, type Problem } from './problem.ts';

/** The machines of another cluster of this manager: those that it declares, and those that have left it but are not cleaned yet. */
export interface OtherCluster {
  cluster: string;
  nodes: { name: string; address: string }[];
}

/** A machine can belong to only one cluster of a manager (D-10). Pure. */
export function judgeEnrolment({ nodes }: Pick<Declaration, 'nodes'>, others: OtherCluster[]): Problem[] {
  const owners = new Map(
    others.flatMap(({ cluster, nodes: theirs }) => theirs.map((node) => [node.address, { cluster, ...node }] as const)),
  );
  return nodes.flatMap(({ address }, index) => {
    const owner = owners.get(address);
    if (owner === undefined) return [];
    const finding = {
      code: 'enrolled-elsewhere',
      want: 'a machine that no other cluster of this manager has',
      hint: `it is ${owner.name} of cluster ${owner.cluster}: take it out of that declaration first, and wait until cke-client status --cluster ${owner.cluster} does not list it any more. If this file is meant for ${owner.cluster} itself, correct its name instead`,
    };
    return [problemAt(['nodes', index, 'address'], address, finding)];
  });
}
