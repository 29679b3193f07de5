import { acceptedDeclaration } from '../support/servers.ts';
import { lab, reconcile, untilConverged } from '../support/harness.ts';

export interface ReplacementNodes {
  /** The control plane to be replaced. */
  readonly outgoing: string;
  /** The other control planes. */
  readonly remaining: readonly string[];
  /** The spare machine, which is not part of the cluster. */
  readonly incoming: string;
}

/** Chooses the nodes for a replacement. First finishes any work that an earlier test, or an earlier try of this one, left undone. */
export async function pickReplacementNodes(): Promise<ReplacementNodes> {
  await lab.startWorkers();
  for (const node of lab.nodes()) await node.powerOn();
  await reconcile();
  await untilConverged(300);
  const { nodes } = await acceptedDeclaration();
  const controlPlanes = nodes.flatMap(({ name, control_plane }) => (control_plane ? [name] : []));
  // Replace the last control plane, because kubectl connects to the first.
  const [outgoing = '', ...remaining] = controlPlanes.toReversed();
  const unused = lab.nodes().find(({ name }) => nodes.every((node) => node.name !== name));
  if (unused === undefined) throw new Error('no spare machine: every machine of the lab is declared');
  return { outgoing, remaining, incoming: unused.name };
}
