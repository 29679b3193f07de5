import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { listNames } from '../../cluster/reconcile/step-definition.ts';

/** The declared node of this name. @throws CkeError InvalidRequest, which lists the declared names */
export function requireDeclaredNode({ name: cluster, nodes }: Declaration, name: string): NodeDeclaration {
  const found = nodes.find((node) => node.name === name);
  if (found !== undefined) return found;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${cluster} has no node ${name}`,
    want: `one of ${listNames(nodes.map((node) => node.name))}`,
    fix: `cke-client nodes --cluster ${cluster}`,
    remedy: 'never',
  });
}
