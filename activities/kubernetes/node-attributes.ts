import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { attributeChanges, type AttributeChanges } from '../../cluster/nodes/attribute-changes.ts';
import { mergeOwnedAttributes } from '../../cluster/nodes/owned-keys.ts';
import type { OwnedAttributes } from '../../cluster/observation.ts';
import { patchCore, readCore } from './core.ts';
import { classifyKubernetesError } from './failure.ts';
import { nodeOf } from './nodes.ts';
import type { ApiServer } from './servers.ts';

/** Conflicts are retried: a kubelet that has just started updates its Node object several times a second. */
const maxAttempts = 10;

export interface NodeUpdate {
  declaration: Declaration;
  node: NodeDeclaration;
  /** The labels, annotations and taints that we have set on this node, according to our records. */
  owned: OwnedAttributes;
  /** Called before the patch, to record both the old and the new attributes as ours. */
  recordOwned: (owned: OwnedAttributes) => Promise<void>;
}

/**
 * Sets the declared labels, annotations and taints on a Node object, by read-modify-write. Returns the attributes that we now own, for the
 * caller to record. Idempotent.
 */
export async function patchNodeAttributes(
  server: ApiServer,
  { declaration, node, owned, recordOwned }: NodeUpdate,
): Promise<OwnedAttributes> {
  for (let attempt = 1; ; attempt++) {
    const live = await readCore(server, 'nodes', { name: node.name });
    const changes = attributeChanges({ declaration, node, live: nodeOf(live), owned });
    if (changes === undefined) return owned;
    await recordOwned(mergeOwnedAttributes(owned, changes.owned));
    try {
      await patchCore(server, 'nodes', { name: node.name }, patchOf(changes, live.metadata?.resourceVersion));
      return changes.owned;
    } catch (error) {
      if (attempt === maxAttempts || classifyKubernetesError(error).kind !== 'conflict') throw error;
    }
  }
}

/**
 * Builds the patch. A merge patch replaces the whole list of taints, which could undo a concurrent change. Including the resource version
 * prevents that.
 */
function patchOf({ labels, annotations, taints }: AttributeChanges, resourceVersion: string | undefined): object {
  return {
    metadata: { ...(resourceVersion !== undefined && { resourceVersion }), labels, annotations },
    ...(taints !== undefined && {
      spec: { taints: taints.map(({ value, ...taint }) => ({ ...taint, ...(value !== '' && { value }) })) },
    }),
  };
}
