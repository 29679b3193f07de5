import { z } from 'zod';
import { withRule, withPathRule, duplicateFindings, strict } from './field.ts';
import { isDnsLabel } from '../kubernetes-names.ts';
import { poolKubeletSchema, poolKubeProxySchema } from './node-component-schema.ts';
import { labelsSchema, taintsSchema } from './node-schema.ts';
import type { Finding } from '../problems/problem.ts';

const poolSchema = strict({
  name: withRule(z.string(), nameFinding).describe('Name of the pool. Nodes refer to this name in `nodes[].pool`.'),
  labels: labelsSchema.describe('Labels for the pool’s nodes. A node’s own label with the same key takes precedence.'),
  taints: taintsSchema.describe(
    'Taints for the pool’s nodes. A node’s own taint with the same key and effect takes precedence.',
  ),
  kubelet: poolKubeletSchema
    .prefault({})
    .describe('Settings that are merged over `options.kubelet` on the pool’s nodes.'),
  'kube-proxy': poolKubeProxySchema
    .prefault({})
    .describe('Settings that are merged over `options.kube-proxy` on the pool’s nodes.'),
});

/** Schema of `pools`. A pool is a named group of nodes that have their own settings. */
export const poolsSchema = withPathRule(z.array(poolSchema).max(100), (pools) =>
  duplicateFindings(pools, 'name', duplicateName),
);

const duplicateName: Finding = {
  code: 'duplicate',
  want: 'each name once',
  hint: 'nodes refer to their pool by this name',
};

function nameFinding(text: string): Finding | undefined {
  if (isDnsLabel(text)) return undefined;
  return { code: 'invalid-name', want: 'a-z, 0-9 and hyphens', hint: 'at most 63 characters, for example: gpu' };
}
