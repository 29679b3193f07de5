import { randomBytes } from 'node:crypto';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { controlPlanes } from '../../../cluster/declaration/nodes.ts';
import type { Membership } from '../../../cluster/observation.ts';

/** The record of an etcd member that has not started yet. It names a new data directory. */
export function newMembership(): Membership {
  return { directory: `m-${randomBytes(6).toString('hex')}`, state: 'first-start' };
}

/** The record for a new cluster: a new etcd cluster token (W-04), and a membership record for each control plane. */
export function newBootstrapRecord(declaration: Pick<Declaration, 'nodes'>) {
  return {
    token: `cke-${randomBytes(16).toString('hex')}`,
    memberships: Object.fromEntries(controlPlanes(declaration).map(({ name }) => [name, newMembership()])),
  };
}
