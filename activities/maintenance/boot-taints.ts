import { optionsOf } from '../../cluster/declaration/pools.ts';
import type { BootActivities } from '../../cluster/reconcile/step-activities.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Fence } from '../fence.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import type { NodeLookup } from '../nodes/node-lookup.ts';

interface BootDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  kubernetes: Pick<Kubernetes, 'taintBootedNode'>;
  credentials: OwnCredentials;
}

/** The activity that applies the declared `boot_taints` to a Node. It runs after the machine has booted and before the kubelet starts. */
export function bootActivities({ nodeLookup, fence, kubernetes, credentials }: BootDeps): BootActivities {
  return {
    async taintBootedNode(mandate) {
      const { declaration, node, machine } = await nodeLookup.declared(mandate);
      const { boot_taints: taints } = optionsOf(declaration, node).kubelet;
      if (taints.length === 0) return;
      const bootId = await machine.bootId();
      const servers = await serversOf(credentials, declaration);
      await fence.mayAct(mandate);
      await kubernetes.taintBootedNode({ ...servers, node: node.name, taints, bootId });
    },
  };
}
