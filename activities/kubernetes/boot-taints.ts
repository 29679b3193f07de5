import type { Taint } from '../../cluster/declaration/service-options.ts';
import { patchCore, readCore, type NodeTaint } from './core.ts';
import { classifyKubernetesError, isMissing } from './failure.ts';
import type { ApiServer } from './servers.ts';

export interface BootTaints {
  node: string;
  taints: Taint[];
  /** Boot id of the machine now. */
  bootId: string;
}

const attempts = 10;

/**
 * Adds taints to a node whose machine has booted since its kubelet last reported. Does nothing for an unregistered node: its kubelet
 * registers it with the taints.
 */
export async function taintBootedNodeAt(server: ApiServer, { node, taints, bootId }: BootTaints): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const live = await readCore(server, 'nodes', { name: node }).catch(unlessMissing);
    if (live === undefined || live.status?.nodeInfo?.bootID === bootId) return;
    const resourceVersion = live.metadata?.resourceVersion;
    const body = { metadata: { resourceVersion }, spec: { taints: withTaints(live.spec?.taints ?? [], taints) } };
    try {
      await patchCore(server, 'nodes', { name: node }, body);
      return;
    } catch (error) {
      if (attempt === attempts || classifyKubernetesError(error).kind !== 'conflict') throw error;
    }
  }
}

/** Key and effect identify a taint: a live taint with another value gets the declared value. */
export function withTaints(live: NodeTaint[], taints: Taint[]): NodeTaint[] {
  const isDeclared = ({ key, effect }: NodeTaint) => taints.some((one) => one.key === key && one.effect === effect);
  const declared = taints.map(({ value, ...taint }) => ({ ...taint, ...(value !== '' && { value }) }));
  return [...live.filter((one) => !isDeclared(one)), ...declared];
}

function unlessMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}
