import { viewCertificates } from '../../cluster/certificates/view.ts';
import { componentsOf } from '../../cluster/components/component-spec.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { FileCheck, ViewActivities } from '../contracts/operations.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import { observeCluster } from '../reconcile/observe/observe-cluster.ts';
import type { ObserveDeps } from '../reconcile/observe/deps.ts';

interface CertificateViewDeps {
  declarations: AcceptedDeclarations;
  observe: ObserveDeps;
}

/** Creates the read-only activities that list certificates and check the files on nodes. */
export function certificateViewActivities({
  declarations,
  observe,
}: CertificateViewDeps): Pick<ViewActivities, 'certificates' | 'checkFiles'> {
  return {
    certificates: async ({ cluster, ...scope }) => {
      const { declaration } = await declarations.get(cluster, 'latest');
      return viewCertificates({ declaration, observation: await observeCluster(observe, declaration) }, scope);
    },

    checkFiles: async ({ cluster, node: onlyNode }) => {
      const { declaration } = await declarations.get(cluster, 'latest');
      const nodes = declaration.nodes.filter(({ name }) => (onlyNode ?? name) === name);
      const checkResults = await Promise.all(nodes.map((node) => checkNodeFiles(observe, declaration, node)));
      const { nodes: observedNodes } = await observeCluster(observe, declaration);
      return checkResults.map((result): FileCheck => {
        if (result.because !== undefined) return { node: result.node, state: 'unknown', because: result.because };
        const observed = observedNodes[result.node];
        if (observed?.state !== 'observed')
          return { node: result.node, state: 'unknown', because: observed?.because ?? '' };
        const declared = nodeNamed(declaration, result.node);
        const components = declared === undefined ? [] : componentsOf(declaration, declared);
        const damage = components.flatMap((name) => {
          const because = observed.damage?.[name];
          return because === undefined ? [] : [`${name}: ${because}`];
        });
        return { node: result.node, state: 'checked', damage };
      });
    },
  };
}

/**
 * Checks a node's files, and stores the findings on the node, where every Temporal worker can read them. If the check could not run,
 * `because` holds the reason.
 */
async function checkNodeFiles(
  { nodes }: ObserveDeps,
  declaration: Declaration,
  node: NodeDeclaration,
): Promise<{ node: string; because?: string }> {
  try {
    await nodes.files(declaration, node).check();
    return { node: node.name };
  } catch (error) {
    if (error instanceof CkeError) return { node: node.name, because: error.complaint.message };
    throw error;
  }
}
