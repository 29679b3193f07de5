import type { Taint } from '../../cluster/declaration/service-options.ts';
import type { KubernetesNode } from '../../cluster/observation.ts';
import { listCore, type Node, type NodeTaint } from './core.ts';
import type { ApiServer } from './servers.ts';

/** Nodes per request. A Node object can be 15 kB, so parsing 5,000 of them in one response would block this process for seconds. */
const pageSize = '200';

/** All Node objects. */
export async function listAllNodes(server: Pick<ApiServer, 'send'>): Promise<KubernetesNode[]> {
  const nodes: KubernetesNode[] = [];
  let continueToken: string | undefined;
  do {
    const page = await listCore(server, 'nodes', {
      limit: pageSize,
      ...(continueToken && { continue: continueToken }),
    });
    nodes.push(...page.items.map(nodeOf));
    continueToken = page.metadata?.continue;
  } while (continueToken);
  return nodes;
}

/** The fields of a Node object that we use. */
export function nodeOf({ metadata, spec, status }: Node): KubernetesNode {
  const { nodeInfo } = status ?? {};
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return {
    name: metadata?.name ?? '',
    ready: ready?.status === 'True' ? 'true' : ready?.status === 'False' ? 'false' : 'unknown',
    ...(ready?.lastTransitionTime && { readySince: new Date(ready.lastTransitionTime).toISOString() }),
    readyMessage: (ready?.message ?? 'its kubelet has not reported yet').slice(0, 300),
    schedulable: spec?.unschedulable === true ? 'no' : 'yes',
    labels: { ...metadata?.labels },
    annotations: { ...metadata?.annotations },
    taints: (spec?.taints ?? []).flatMap(taintOf),
    ...(spec?.podCIDR !== undefined && { podCidr: spec.podCIDR }),
    ...(status?.volumesInUse?.length && { volumesInUse: status.volumesInUse.length }),
    kubeletVersion: nodeInfo?.kubeletVersion ?? '',
    ...(nodeInfo?.containerRuntimeVersion && { runtime: nodeInfo.containerRuntimeVersion }),
    ...(nodeInfo?.osImage && { system: nodeInfo.osImage }),
  };
}

function taintOf({ key, value, effect }: NodeTaint): Taint[] {
  return isEffect(effect) ? [{ key, value: value ?? '', effect }] : [];
}

function isEffect(effect: string): effect is Taint['effect'] {
  return ['NoSchedule', 'PreferNoSchedule', 'NoExecute'].includes(effect);
}
