import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { runsPods } from '../../cluster/resources/built-in/built-in-objects.ts';
import { endpointsIn } from '../../cluster/resources/endpoint-slice.ts';
import { objectKey, type KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import type { KubernetesActivities } from '../../cluster/reconcile/step-activities.ts';
import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Fence } from '../fence.ts';
import type { Kubernetes } from './kubernetes.ts';
import { endRecordedDrain } from '../maintenance/recorded-drain.ts';
import { serversOf } from './servers-of.ts';
import type { Store } from '../store/store.ts';

interface KubernetesDeps {
  declarations: AcceptedDeclarations;
  fence: Fence;
  store: Pick<Store, 'records'>;
  kubernetes: Kubernetes;
  credentials: OwnCredentials;
}

/** Activities that write to the Kubernetes API. Each write is an apply or a read-modify-write, so it is idempotent. */
export function kubernetesActivities(deps: KubernetesDeps): KubernetesActivities {
  const { declarations, fence, store, kubernetes } = deps;
  return {
    async applyObjects({ keys, ...mandate }) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const servers = await serversOf(deps.credentials, declaration);
      const wanted = await kubernetes.builtInObjects({ ...servers, declaration });
      const objects = wanted.filter((object) => keys.includes(objectKey(object)));
      const apply = async (object: KubernetesObject) => {
        await fence.mayAct(mandate);
        await kubernetes.apply({ ...servers, object });
      };
      await Promise.all(objects.filter((object) => !runsPods(object)).map(apply));
      await Promise.all(objects.filter(runsPods).map(apply));
    },

    async updateApiEndpoints(mandate) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const servers = await serversOf(deps.credentials, declaration);
      await fence.mayAct(mandate);
      await kubernetes.setApiEndpoints({ ...servers, ...endpointsIn(mandate) });
    },

    async updateEtcdEndpoints(mandate) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const servers = await serversOf(deps.credentials, declaration);
      await fence.mayAct(mandate);
      await kubernetes.setEtcdEndpoints({ ...servers, ...endpointsIn(mandate) });
    },

    async uncordonNode({ node, ...mandate }) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const servers = await serversOf(deps.credentials, declaration);
      const { epoch } = mandate;
      const mayAct = () => fence.mayAct(mandate);
      await endRecordedDrain({ servers, node, epoch, records: store.records, kubernetes, mayAct });
    },

    async restartFlannel({ node, ...mandate }) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const servers = await serversOf(deps.credentials, declaration);
      await fence.mayAct(mandate);
      await kubernetes.restartFlannel({ ...servers, node });
    },

    async updateNodeAttributes({ node: name, ...mandate }: Mandate & { node: string }) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const node = nodeNamed(declaration, name);
      if (node === undefined) return;
      const { addresses, credentials } = await serversOf(deps.credentials, declaration);
      const { owned = { labels: [], annotations: [], taints: [] } } = await store.records.ofNode(mandate.cluster, name);
      const recordOwned = (next: typeof owned) =>
        store.records.putOwnedAttributes(mandate.cluster, name, next, { epoch: mandate.epoch });
      await fence.mayAct(mandate);
      const nowOwned = await kubernetes.updateNodeAttributes({
        declaration,
        node,
        owned,
        recordOwned,
        addresses,
        credentials,
      });
      await recordOwned(nowOwned);
    },
  };
}
