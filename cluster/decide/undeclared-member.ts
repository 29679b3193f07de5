import { isControlPlane } from '../declaration/nodes.ts';
import type { EtcdMember } from '../observation.ts';
import type { Facts } from './facts.ts';

/** Whether a member is on no declared control plane, and so has to be removed. */
export function isUndeclaredMember({ declaration }: Facts, { node }: EtcdMember): boolean {
  return !isControlPlane(declaration, node);
}
