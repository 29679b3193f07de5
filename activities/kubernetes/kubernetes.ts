import type { V1DaemonSet, V1Service } from '@kubernetes/client-node';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { CkeError, describeOnOneLine } from '../../cluster/errors.ts';
import type { Health, KubernetesNode, KubernetesObservation, OwnedAttributes } from '../../cluster/observation.ts';
import { builtInObjects } from '../../cluster/resources/built-in/built-in-objects.ts';
import { builtInLabels } from '../../cluster/resources/built-in/labels.ts';
import { dnsHealth } from '../../cluster/resources/built-in/pod-health.ts';
import { endpointsIn, type Endpoints } from '../../cluster/resources/endpoint-slice.ts';
import { objectKey, type KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { describeResource, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { ClientCredentials } from '../access/own-credentials.ts';
import {
  nonExpiringTokenSecrets,
  namespacesWithOutdatedCa,
  restartWorkload,
  stalePods,
  unpublishClientCa,
  type StalePod,
  type Workload,
} from '../certificates/ca-consumers.ts';
import {
  answerRequestAt,
  listApprovedRequestsAt,
  readUnsignedRequestAt,
  type SigningAnswer,
  type UnsignedRequest,
} from '../certificates/signing-requests.ts';
import { fetchKmsKeyId, type KmsKeyId } from '../encryption/kms-key-id.ts';
import {
  deleteNodeAt,
  evictPodsAt,
  podKey,
  podsToEvictAt,
  schedulabilityAt,
  uncordonAt,
  deletePod,
  type Protection,
  type RefusedEviction,
} from '../maintenance/drain.ts';
import { listResourcesAt, metadataOnlyAccept, type ListedResources } from '../resources/listed-resources.ts';
import { applyResourceAt, deleteResourceAt, type ResourceOutcome } from '../resources/resources.ts';
import { taintBootedNodeAt, type BootTaints } from './boot-taints.ts';
import { listCore, listPage, corePath, mergePatch } from './core.ts';
import type { AsJson } from './core.ts';
import { pathOf } from './discovery.ts';
import { apiEndpointsAt, etcdEndpointsAt, setApiEndpointsAt, setEtcdEndpointsAt } from './endpoints.ts';
import { classifyKubernetesError } from './failure.ts';
import { createKeepAliveAgent } from './keep-alive.ts';
import { patchNodeAttributes, type NodeUpdate } from './node-attributes.ts';
import { listAllNodes } from './nodes.ts';
import { applyLiveObject, listLabelledObjects, findOutdatedObjects, readLiveObject } from './objects.ts';
import { probeApiServer } from './probe.ts';
import { createServerPool } from './servers.ts';
import type { ApiServer, ApiServers } from './servers.ts';
import { explainDnsHealth, observeNetwork, restartFlannelAt } from './unready-pods.ts';

/**
 * A client for the Kubernetes API of each cluster. Every request has a deadline, and every method is safe to retry. All methods except
 * `probe`, `kmsKeyId` and `observe` throw CkeError KubernetesUnavailable or KubernetesRefused.
 */
export interface Kubernetes {
  /** Whether the API server of one control plane is ready. Never throws. */
  probe(input: { cluster: string; address: string; credentials: ClientCredentials }): Promise<Health>;
  /** Returns the hash of the KMS key id that the API server of one control plane reports. Never throws. */
  kmsKeyId(input: { address: string; credentials: ClientCredentials }): Promise<KmsKeyId>;
  /** Observes nodes, endpoints, built-in objects, and the pods to evict from the nodes in `podsOn`. API errors yield `unobservable`. */
  observe(
    input: Omit<ApiServers, 'cluster'> & { declaration: Declaration; podsOn?: readonly string[] },
  ): Promise<KubernetesObservation>;
  /** Returns the desired built-in objects. Reads the upstream DNS servers from the cluster, because the objects depend on them. */
  builtInObjects(input: Omit<ApiServers, 'cluster'> & { declaration: Declaration }): Promise<KubernetesObject[]>;
  /** Applies an object with server-side apply, as field manager `cke`. */
  apply(input: ApiServers & { object: KubernetesObject }): Promise<void>;
  /** Observes user-defined objects with one list call per kind: their names, and who manages their fields. */
  listResources(
    input: ApiServers & { kinds: readonly Pick<KubernetesObject, 'apiVersion' | 'kind'>[] },
  ): Promise<ListedResources>;
  /** Applies a user-defined object. If the API server refuses the object, returns the refusal instead of throwing. */
  applyResource(input: ApiServers & { object: KubernetesObject }): Promise<ResourceOutcome>;
  /** Deletes a user-defined object. Does nothing if the object no longer exists, or if this program does not manage it. */
  deleteResource(
    input: ApiServers & { key: ResourceKey; apiVersion: string; namespace?: string },
  ): Promise<ResourceOutcome>;
  /** Reads an approved CertificateSigningRequest. Returns undefined if the request already has a certificate or no longer exists. */
  readUnsignedRequest(input: ApiServers & { name: string }): Promise<UnsignedRequest | undefined>;
  /** Completes a CertificateSigningRequest with its certificate, or with the condition Failed and a reason. */
  answerRequest(input: ApiServers & { open: UnsignedRequest; answer: SigningAnswer }): Promise<void>;
  /** Sets the addresses behind the Service default/kubernetes. */
  setApiEndpoints(input: ApiServers & Endpoints): Promise<void>;
  /** Sets the addresses behind the Service kube-system/cke-etcd. */
  setEtcdEndpoints(input: ApiServers & Endpoints): Promise<void>;
  /** Whether a node is schedulable. */
  schedulability(input: ApiServers & { node: string }): Promise<'schedulable' | 'cordoned'>;
  /** Adds taints to a node whose machine has booted since its kubelet last reported. */
  taintBootedNode(input: ApiServers & BootTaints): Promise<void>;
  /** Uncordons a node. */
  uncordon(input: ApiServers & { node: string }): Promise<void>;
  /** Cordons a node and tries once to evict each pod. Returns the pods whose eviction was refused, with the API server's reasons. */
  evictPods(input: ApiServers & { node: string; protection?: Protection }): Promise<RefusedEviction[]>;
  /** Deletes the pods on a node that belong to DaemonSets with the update strategy OnDelete. */
  deleteOnDeletePods(input: ApiServers & { node: string }): Promise<void>;
  /** Restarts flanneld on a node if it has not announced itself on the Node object. */
  restartFlannel(input: ApiServers & { node: string }): Promise<void>;
  /** Returns the namespaces in which the CA bundle published for pods does not match `bundle` (PEM) yet. */
  namespacesWithOutdatedCa(input: ApiServers & { bundle: string }): Promise<string[]>;
  /** Returns the pods that may still trust only an older CA. */
  stalePods(input: ApiServers): Promise<StalePod[]>;
  /** Restarts the pods of a workload. A second call with the same `reason` does not restart them again. */
  restartWorkload(input: ApiServers & { workload: Workload; reason: string }): Promise<void>;
  /** Removes a CA (PEM) from the client CAs that API servers publish. */
  unpublishClientCa(
    input: ApiServers & { key: 'client-ca-file' | 'requestheader-client-ca-file'; certificate: string },
  ): Promise<'was there' | 'not there'>;
  /** Returns the Secrets that were created before `at` and hold a token that never expires. */
  nonExpiringTokenSecrets(input: ApiServers & { at: string }): Promise<string[]>;
  /** Deletes a Node object, if it exists. */
  deleteNode(input: ApiServers & { node: string }): Promise<void>;
  /** Makes an API server re-encrypt a Secret with the current key, if the Secret exists. The request does not contain the Secret's data. */
  rewriteSecret(input: ApiServers & { namespace: string; name: string }): Promise<void>;
  /** Sets labels, annotations and taints of a node. Returns the attributes that this program now manages. */
  updateNodeAttributes(input: Omit<ApiServers, 'cluster'> & NodeUpdate): Promise<OwnedAttributes>;
}

/** Creates the client, which keeps its connections to API servers open. */
export function createKubernetes(): Kubernetes {
  const pool = createServerPool();
  const probeAgent = createKeepAliveAgent({ maxFreeSockets: 64 });
  return {
    probe: ({ address, credentials }) => probeApiServer({ address, credentials, agent: probeAgent }),
    kmsKeyId: (input) => fetchKmsKeyId({ ...input, agent: probeAgent }),
    async observe({ declaration, podsOn = [], ...servers }) {
      const target = { ...servers, cluster: declaration.name };
      try {
        return await pool.read(target, 'looking at the cluster', async (server): Promise<KubernetesObservation> => {
          const nodesPromise = listAllNodes(server);
          const [nodes, apiEndpoints, etcdEndpoints, builtIns, approvedRequests, pods] = await Promise.all([
            nodesPromise,
            apiEndpointsAt(server),
            etcdEndpointsAt(server),
            observeBuiltIns(server, declaration, nodesPromise),
            listApprovedRequestsAt(server),
            Promise.all(podsOn.map(async (node) => [node, await podsToEvictAt(server, node)] as const)),
          ]);
          const podsToEvict = Object.fromEntries(pods.map(([node, nodePods]) => [node, nodePods.map(podKey)]));
          return {
            state: 'observed',
            nodes,
            apiEndpoints,
            etcdEndpoints,
            ...builtIns,
            ...(approvedRequests.length > 0 && { approvedRequests }),
            ...(pods.length > 0 && { podsToEvict }),
          };
        });
      } catch (error) {
        if (error instanceof CkeError) return { state: 'unobservable', because: describeOnOneLine(error.complaint) };
        throw error;
      }
    },
    builtInObjects: ({ declaration, ...servers }) =>
      pool.read({ ...servers, cluster: declaration.name }, 'looking up the upstream DNS servers', (server) =>
        desiredBuiltInsAt(server, declaration),
      ),
    apply: ({ object, ...servers }) =>
      pool.call(servers, `applying ${objectKey(object)}`, (server) => applyLiveObject(server, object)),
    listResources: ({ kinds, ...servers }) =>
      pool.read(servers, 'looking at resources', (server) => listResourcesAt(server, kinds)),
    applyResource: ({ object, ...servers }) =>
      pool.call(servers, `applying ${objectKey(object)}`, (server) => applyResourceAt(server, object)),
    deleteResource: ({ key, apiVersion, namespace, ...servers }) =>
      pool.call(servers, `deleting ${describeResource(key)}`, (server) =>
        deleteResourceAt(server, { key, apiVersion, ...(namespace !== undefined && { namespace }) }),
      ),
    readUnsignedRequest: ({ name, ...servers }) =>
      pool.call(servers, `reading CertificateSigningRequest ${name}`, (server) => readUnsignedRequestAt(server, name)),
    answerRequest: ({ open, answer, ...servers }) =>
      pool.call(servers, `answering CertificateSigningRequest ${open.name}`, (server) =>
        answerRequestAt(server, open, answer),
      ),
    setApiEndpoints: (input) =>
      pool.call(input, 'setting the endpoints of the API', (server) => setApiEndpointsAt(server, endpointsIn(input))),
    setEtcdEndpoints: (input) =>
      pool.call(input, 'setting the endpoints of etcd', (server) => setEtcdEndpointsAt(server, endpointsIn(input))),
    schedulability: ({ node, ...servers }) =>
      pool.call(servers, `checking whether ${node} is cordoned`, (server) => schedulabilityAt(server, node)),
    taintBootedNode: ({ node, taints, bootId, ...servers }) =>
      pool.call(servers, `putting boot taints on ${node}`, (server) =>
        taintBootedNodeAt(server, { node, taints, bootId }),
      ),
    uncordon: ({ node, ...servers }) => pool.call(servers, `uncordoning ${node}`, (server) => uncordonAt(server, node)),
    evictPods: ({ node, protection, ...servers }) =>
      pool.call(servers, `draining ${node}`, (server) => evictPodsAt(server, node, protection)),
    deleteOnDeletePods: ({ node, ...servers }) =>
      pool.call(servers, `deleting pods of OnDelete DaemonSets on ${node}`, (server) =>
        deletePodsOfOnDeleteDaemonSets(server, node),
      ),
    restartFlannel: ({ node, ...servers }) =>
      pool.call(servers, `restarting flanneld on ${node}`, (server) => restartFlannelAt(server, node)),
    namespacesWithOutdatedCa: ({ bundle, ...servers }) =>
      pool.call(servers, 'looking at published CAs', (server) => namespacesWithOutdatedCa(server, bundle)),
    stalePods: (servers) => pool.call(servers, 'looking for pods with an older CA', stalePods),
    restartWorkload: ({ workload, reason, ...servers }) =>
      pool.call(servers, `restarting ${workload.kind} ${workload.namespace}/${workload.name}`, (server) =>
        restartWorkload(server, workload, reason),
      ),
    unpublishClientCa: ({ key, certificate, ...servers }) =>
      pool.call(servers, 'removing an old CA from the published client CAs', (server) =>
        unpublishClientCa(server, { key, certificate }),
      ),
    nonExpiringTokenSecrets: ({ at, ...servers }) =>
      pool.call(servers, 'looking for tokens that never expire', (server) => nonExpiringTokenSecrets(server, at)),
    deleteNode: ({ node, ...servers }) =>
      pool.call(servers, `deleting the Node object of ${node}`, (server) => deleteNodeAt(server, node)),
    rewriteSecret: ({ namespace, name, ...servers }) =>
      pool.call(servers, `rewriting Secret ${namespace}/${name}`, (server) =>
        rewriteSecretAt(server, { namespace, name }),
      ),
    updateNodeAttributes: ({ addresses, credentials, ...update }) =>
      pool.call(
        { cluster: update.declaration.name, addresses, credentials },
        `updating the attributes of ${update.node.name}`,
        (server) => patchNodeAttributes(server, update),
      ),
  };
}

async function desiredBuiltInsAt(server: ApiServer, declaration: Declaration): Promise<KubernetesObject[]> {
  return builtInObjects({ declaration, upstreams: await readUpstreamDnsServers(server, declaration) });
}

/** Returns the outdated built-in objects and the health of the pods of DNS and of the pod network. */
async function observeBuiltIns(server: ApiServer, declaration: Declaration, nodes: Promise<KubernetesNode[]>) {
  const wanted = await desiredBuiltInsAt(server, declaration);
  const live = await listLabelledObjects(server, wanted, builtInLabels);
  const declaredNodes = (await nodes).filter(({ name }) => nodeNamed(declaration, name) !== undefined);
  const readyNodes = declaredNodes.flatMap(({ name, ready }) => (ready === 'true' ? [name] : []));
  const [dns, network] = await Promise.all([
    explainDnsHealth(server, { health: dnsHealth(live), readyNodes }),
    declaration.network === 'none' ? undefined : observeNetwork(server, declaration.network, declaredNodes),
  ]);
  return { outdatedObjects: findOutdatedObjects(wanted, live), dns, ...(network && { network }) };
}

/**
 * Deletes the node's DaemonSet pods whose update strategy is OnDelete, so that they are recreated from the current template.
 * Called before a reboot, which interrupts the pods anyway.
 */
export async function deletePodsOfOnDeleteDaemonSets(server: ApiServer, node: string): Promise<void> {
  const path = pathOf({ apiVersion: 'apps/v1', plural: 'daemonsets' });
  const { items: sets } = await listPage<AsJson<V1DaemonSet>>(server, path);
  const onDeleteUids = new Set(
    sets.filter(({ spec }) => spec?.updateStrategy?.type === 'OnDelete').map(({ metadata }) => metadata?.uid),
  );
  if (onDeleteUids.size === 0) return;
  const { items: pods } = await listCore(server, 'pods', { fieldSelector: `spec.nodeName=${node}` });
  for (const pod of pods)
    if (pod.metadata?.ownerReferences?.some(({ uid }) => onDeleteUids.has(uid))) await deletePod(server, podKey(pod));
}

/** Attempts per Secret. A concurrent writer can cause a conflict, even though the API server itself retries five times. */
const maxAttempts = 10;

/**
 * Sends an empty patch, so that the API server rewrites a Secret. The content stays the same, but a Secret that was encrypted with an
 * older key is re-encrypted. Neither the request nor the response contains the Secret's data. Idempotent.
 */
async function rewriteSecretAt(
  { send }: ApiServer,
  { namespace, name }: { namespace: string; name: string },
): Promise<void> {
  const path = corePath('secrets', { namespace, name });
  const accept = metadataOnlyAccept('PartialObjectMetadata');
  for (let attempt = 1; ; attempt++) {
    try {
      await send({ method: 'PATCH', path, accept, contentType: mergePatch, body: {} });
      return;
    } catch (error) {
      const { kind } = classifyKubernetesError(error);
      if (kind === 'missing') return;
      if (kind !== 'conflict' || attempt === maxAttempts) throw error;
    }
  }
}

/**
 * Returns the DNS servers for names outside the cluster: the cluster IP of `dns_service` if that Service has one, otherwise `dns_servers`.
 * An empty list means that each node uses its own DNS servers.
 */
async function readUpstreamDnsServers(
  server: ApiServer,
  { dns_service, dns_servers }: Pick<Declaration, 'dns_service' | 'dns_servers'>,
): Promise<string[]> {
  if (dns_service === undefined) return dns_servers;
  const [namespace = '', name = ''] = dns_service.split('/');
  const service = await readLiveObject(server, { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace } });
  const address = (service as AsJson<V1Service> | undefined)?.spec?.clusterIP;
  return address === undefined || address === '' || address === 'None' ? dns_servers : [address];
}
