import { canonicalJson } from '../canonical.ts';
import type { NodeDeclaration } from '../declaration/declaration.ts';
import { toEnrolledNode } from '../declaration/enrolled.ts';
import { memoByIdentity } from '../memo.ts';
import type { EnrolledNode } from '../observation.ts';
import type { Target } from '../reconcile/step-base.ts';
import { isPrepared, nothing, usableNode, type Facts, type PlanningRule } from '../reconcile/facts.ts';

/**
 * Prepares new nodes before any other step touches them. Preparation runs the preflight checks, pulls the images, and creates the helper
 * container through which files are written to the node.
 */
export const prepare: PlanningRule = (facts) => {
  const targets = facts.declaration.nodes.flatMap((node): Target[] => {
    const observed = usableNode(facts, node.name);
    if (observed === undefined) return [];
    if (!isPrepared(observed)) return [{ node: node.name, because: 'the node is new' }];
    return isOnRecord(facts, node) ? [] : [{ node: node.name, because: 'its address and user are not on record yet' }];
  });
  if (targets.length === 0) return nothing;
  return { ...nothing, steps: [{ kind: 'prepare-nodes', targets, disruption: 'none' }] };
};

const cachedEnrolledNode = memoByIdentity(toEnrolledNode);
const cachedCanonicalJson: (node: EnrolledNode) => string = memoByIdentity(canonicalJson);

/**
 * Whether the node's current address and user are recorded. They are needed to clean up the node after it is removed from the declaration.
 */
function isOnRecord({ observation: { records } }: Facts, node: NodeDeclaration): boolean {
  if (records.nodes === undefined) return true;
  const recorded = records.nodes[node.name];
  return recorded !== undefined && cachedCanonicalJson(recorded) === cachedCanonicalJson(cachedEnrolledNode(node));
}
