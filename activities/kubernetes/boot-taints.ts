import type { Taint } from '../../cluster/declaration/service-options.ts';
import { patchCore, readCore, type NodeTaint } from './core.ts';
import { classifyKubernetesError, ignoreNotFound } from './failure.ts';
import type { ApiServer } from './servers.ts';

export interface BootTaints {
  node: string;
  taints: Taint[];
  /** The machine's current boot id. */
  bootId: string;
}

const maxAttempts = 10;

/**
 * Adds taints to a node whose machine has rebooted since its kubelet last reported. Does nothing if the node is not registered, because
 * the kubelet sets the taints when it registers the node.
 */
export async function taintBootedNodeAt(server: ApiServer, { node, taints, bootId }: BootTaints): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const live = await readCore(server, 'nodes', { name: node }).catch(ignoreNotFound);
    if (live === undefined || live.status?.nodeInfo?.bootID === bootId) return;
    const resourceVersion = live.metadata?.resourceVersion;
    const body = { metadata: { resourceVersion }, spec: { taints: withTaints(live.spec?.taints ?? [], taints) } };
    try {
      await patchCore(server, 'nodes', { name: node }, body);
      return;
    } catch (error) {
      if (attempt === maxAttempts || classifyKubernetesError(error).kind !== 'conflict') throw error;
    }
  }
}

/** Merges the declared taints into the live taints. A declared taint replaces a live taint with the same key and effect. */
export function withTaints(live: NodeTaint[], taints: Taint[]): NodeTaint[] {
  const isDeclared = ({ key, effect }: NodeTaint) => taints.some((one) => one.key === key && one.effect === effect);
  const declared = taints.map(({ value, ...taint }) => ({ ...taint, ...(value !== '' && { value }) }));
  return [...live.filter((one) => !isDeclared(one)), ...declared];
}
