import { isControlPlane } from '../../declaration/nodes.ts';
import type { EtcdMember } from '../../observation.ts';
import type { Facts } from '../../reconcile/facts.ts';

/** Whether an etcd member does not belong to any declared control plane, and so has to be removed. */
export function isUndeclaredMember({ declaration }: Facts, { node }: EtcdMember): boolean {
  return !isControlPlane(declaration, node);
}
