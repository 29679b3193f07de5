import type { V1ReplicaSet } from '@kubernetes/client-node';
import { listCore, readCore, type AsJson, type ConfigMap, type Pod } from '../kubernetes/core.ts';
import { podKey } from '../maintenance/drain.ts';
import { isMissing } from '../kubernetes/failure.ts';
import { mergePatchObject, readLiveObject } from '../kubernetes/objects.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

/** The ConfigMap from which pods read the API servers' CA. The controller-manager maintains it in each namespace. */
const rootCaConfigMapName = 'kube-root-ca.crt';

/** Seconds that a ConfigMap change may take to reach every running pod that mounts the ConfigMap. */
const configMapSyncSeconds = 120;

const pageSize = '500';

/** The certificates in a PEM text, normalised for comparison. */
export function certificatesIn(pem: string): string[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/gu) ?? [];
  return blocks.map((block) => block.replaceAll(/\s+/gu, '')).sort();
}

/** Lists the namespaces whose kube-root-ca.crt does not yet hold exactly the CAs of `bundle`. */
export async function namespacesWithOutdatedCa(server: ApiServer, bundle: string): Promise<string[]> {
  const wanted = certificatesIn(bundle).join();
  const configMaps = await listRootCaConfigMaps(server);
  const { items } = await listCore(server, 'namespaces');
  const terminating = new Set(items.filter(({ status }) => status?.phase === 'Terminating').map(nameOf));
  const upToDate = new Set(
    configMaps.filter(({ data }) => certificatesIn(data?.['ca.crt'] ?? '').join() === wanted).map(namespaceOf),
  );
  return items.map(nameOf).filter((name) => !upToDate.has(name) && !terminating.has(name));
}

const nameOf = ({ metadata }: { metadata?: { name?: string } }): string => metadata?.name ?? '';
const namespaceOf = ({ metadata }: { metadata?: { namespace?: string } }): string => metadata?.namespace ?? '';

async function listRootCaConfigMaps(server: ApiServer): Promise<ConfigMap[]> {
  const { items } = await listCore(server, 'configmaps', { fieldSelector: `metadata.name=${rootCaConfigMapName}` });
  return items;
}

/** A pod whose processes may still trust only the old CA. */
export interface StalePod {
  /** `namespace/name`. */
  pod: string;
  /** The workload that owns the pod. Restarting this workload replaces the pod. */
  owner?: Workload;
}

export interface Workload {
  kind: 'Deployment' | 'DaemonSet' | 'StatefulSet';
  namespace: string;
  name: string;
}

/** Pods that mount the CA and started before the current CA was published. Most clients read the CA only when they start. */
export async function stalePods(server: ApiServer): Promise<StalePod[]> {
  const published = new Map((await listRootCaConfigMaps(server)).map((map) => [namespaceOf(map), publishedAt(map)]));
  const stale: StalePod[] = [];
  let continueToken: string | undefined;
  do {
    const page = await listCore(server, 'pods', { limit: pageSize, ...(continueToken && { continue: continueToken }) });
    for (const pod of page.items) {
      if (!isStale(pod, published.get(namespaceOf(pod)) ?? 0)) continue;
      const owner = await ownerOf(server, pod);
      stale.push({ pod: podKey(pod), ...(owner && { owner }) });
    }
    continueToken = page.metadata?.continue;
  } while (continueToken);
  return stale;
}

/** When the ConfigMap was last written, in milliseconds since 1970. */
function publishedAt({ metadata }: ConfigMap): number {
  const times = (metadata?.managedFields ?? []).map(({ time }) => (time === undefined ? 0 : new Date(time).getTime()));
  return Math.max(0, ...times);
}

function isStale({ metadata, spec, status }: Pod, publishedMs: number): boolean {
  const mountsRootCa = (spec?.volumes ?? []).some(({ projected }) =>
    projected?.sources?.some(({ configMap }) => configMap?.name === rootCaConfigMapName),
  );
  const ended = status?.phase === 'Succeeded' || status?.phase === 'Failed';
  const createdMs = new Date(metadata?.creationTimestamp ?? 0).getTime();
  if (!mountsRootCa || ended || createdMs > publishedMs) return false;
  return (status?.containerStatuses ?? []).some(({ state }) => {
    const startedAt = state?.running?.startedAt;
    return startedAt !== undefined && new Date(startedAt).getTime() < publishedMs + configMapSyncSeconds * 1000;
  });
}

async function ownerOf(server: ApiServer, { metadata }: Pod): Promise<Workload | undefined> {
  const namespace = metadata?.namespace ?? '';
  const owner = metadata?.ownerReferences?.find(({ controller }) => controller === true);
  if (owner?.kind === 'DaemonSet' || owner?.kind === 'StatefulSet')
    return { kind: owner.kind, namespace, name: owner.name };
  if (owner?.kind !== 'ReplicaSet') return undefined;
  const replicaSetRef = { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name: owner.name, namespace } };
  const replicaSet = (await readLiveObject(server, replicaSetRef)) as AsJson<V1ReplicaSet> | undefined;
  const deployment = replicaSet?.metadata?.ownerReferences?.find(({ kind }) => kind === 'Deployment');
  return deployment && { kind: 'Deployment', namespace, name: deployment.name };
}

/** Restarts the pods of a workload, following the workload's update strategy. A second call with the same `reason` does nothing. */
export async function restartWorkload(
  server: ApiServer,
  { kind, namespace, name }: Workload,
  reason: string,
): Promise<void> {
  const annotations = { 'cke.cybozu.com/restarted-for': reason };
  const object = {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace },
    spec: { template: { metadata: { annotations } } },
  };
  try {
    await mergePatchObject(server, object);
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
}

/**
 * Removes a client CA from the ConfigMap extension-apiserver-authentication. Extension API servers and the health ports of the control
 * plane authenticate clients with the CAs in that ConfigMap. API servers add CAs to it but never remove any.
 * Call this only after the last API server with the old CA has stopped. Otherwise that server would publish the CA again.
 */
export async function unpublishClientCa(
  server: ApiServer,
  { key, certificate }: { key: 'client-ca-file' | 'requestheader-client-ca-file'; certificate: string },
): Promise<'was there' | 'not there'> {
  const [name, namespace] = ['extension-apiserver-authentication', 'kube-system'];
  const { metadata, data = {} } = await readCore(server, 'configmaps', { name, namespace });
  const old = certificatesIn(certificate);
  const blocks = (data[key] ?? '').match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/gu) ?? [];
  const kept = blocks.filter((block) => !old.includes(block.replaceAll(/\s+/gu, '')));
  if (kept.length === blocks.length) return 'not there';
  const resourceVersion = metadata?.resourceVersion;
  const object = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace, ...(resourceVersion !== undefined && { resourceVersion }) },
    data: { [key]: kept.map((block) => `${block}\n`).join('') },
  };
  await mergePatchObject(server, object);
  return 'was there';
}

/** Lists, as `namespace/name`, the Secrets with non-expiring service account tokens that were created before `createdBefore` (RFC 3339). */
export async function nonExpiringTokenSecrets(server: ApiServer, createdBefore: string): Promise<string[]> {
  const fieldSelector = 'type=kubernetes.io/service-account-token';
  const { items } = await listCore(server, 'secrets', { fieldSelector });
  return items
    .filter(({ metadata }) => new Date(metadata?.creationTimestamp ?? 0).getTime() < Date.parse(createdBefore))
    .map((secret) => `${namespaceOf(secret)}/${nameOf(secret)}`);
}
