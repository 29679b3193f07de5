import { z } from 'zod';
import { checked, placed, repeated, strict } from './field.ts';
import { isDnsLabel } from './kubernetes-names.ts';
import { poolKubeletSchema, poolKubeProxySchema } from './node-component-schema.ts';
import { labelsSchema, taintsSchema } from './node-schema.ts';
import type { Finding } from './problem.ts';

const poolSchema = strict({
  name: checked(z.string(), nameFinding).describe('Name of the pool, as in `nodes[].pool`.'),
  labels: labelsSchema.describe('Labels of the Node objects; a node’s own label with the same key wins.'),
  taints: taintsSchema.describe('Taints of the Node objects; a node’s own taint with the same key and effect wins.'),
  kubelet: poolKubeletSchema.prefault({}).describe('Merged over `options.kubelet` on these nodes.'),
  'kube-proxy': poolKubeProxySchema.prefault({}).describe('Merged over `options.kube-proxy` on these nodes.'),
});

/** `pools`: nodes with settings of their own, by name. */
export const poolsSchema = placed(z.array(poolSchema).max(100), (pools) => repeated(pools, 'name', twice));

const twice: Finding = {
  code: 'duplicate',
  want: 'each name once',
  hint: 'nodes refer to their pool by this name',
};

function nameFinding(text: string): Finding | undefined {
  if (isDnsLabel(text)) return undefined;
  return { code: 'invalid-name', want: 'a-z, 0-9 and hyphens', hint: 'at most 63 characters, for example: gpu' };
}
