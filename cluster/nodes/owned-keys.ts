import type { NodeDeclaration } from '../declaration/declaration.ts';
import type { Taint } from '../declaration/service-options.ts';
import type { OwnedAttributes } from '../observation.ts';

/** Key of the label and the taint that mark control planes, as in Cybozu's CKE. */
export const masterKey = 'cke.cybozu.com/master';

/** The label that Kubernetes' own tools show as the role of a node. */
export const controlPlaneRole = 'node-role.kubernetes.io/control-plane';

/** Kubernetes identifies each taint of a node by its key and effect. */
export function taintId({ key, effect }: Pick<Taint, 'key' | 'effect'>): string {
  return `${key}:${effect}`;
}

/**
 * Whether the key of a label, annotation or taint is reserved for this program, regardless of who set it. A reserved key is removed when it
 * is not declared, even if we have no record of setting it (for example on clusters that Cybozu's CKE built). `cke.cybozu.com/reboot` is
 * not removed, because it marks a reboot in progress.
 */
export function isReserved(key: string, node: NodeDeclaration): boolean {
  if (key === 'cke.cybozu.com/reboot') return false;
  if (key.startsWith('cke.cybozu.com/') || key.includes('.cke.cybozu.com/')) return true;
  if (key === 'node-role.kubernetes.io/master' || key === controlPlaneRole) return true;
  return key.startsWith('node-role.kubernetes.io/') && Object.hasOwn(node.labels, key);
}

/**
 * Union of the old and the new record of owned attributes. The union is stored before the Node object is changed, so that we still know
 * all our attributes after a crash during the change.
 */
export function mergeOwnedAttributes(a: OwnedAttributes, b: OwnedAttributes): OwnedAttributes {
  return {
    labels: union(a.labels, b.labels),
    annotations: union(a.annotations, b.annotations),
    taints: union(a.taints, b.taints),
  };
}

function union(a: string[], b: string[]): string[] {
  return [...new Set([...a, ...b])].sort();
}
