import type { EvictionLimits, LabelSelector, LabelSelectorRequirement } from '../../cluster/declaration/maintenance.ts';
import { corePath, listCore, patchCore, readCore, type Pod } from '../kubernetes/core.ts';
import { classifyKubernetesError, isMissing } from '../kubernetes/failure.ts';
import { ApiRefusal } from '../kubernetes/request.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

/** A pod that is not allowed to be evicted yet. */
export interface RefusedEviction {
  /** `namespace/name`. */
  pod: string;
  because: string;
}

/** Time limit for one pass over a node's pods. Pods that the pass does not reach are evicted in the next pass, which follows soon. */
const evictionPassMilliseconds = 20_000;

/**
 * Time limit for the dry-run evictions of protected pods. This limit plus `evictionPassMilliseconds` must fit into the activity's
 * 2-minute timeout (E-04).
 */
const dryRunMilliseconds = 60_000;

export const podKey = ({ metadata }: Pod): string => `${metadata?.namespace}/${metadata?.name}`;

/** Returns the pods that a drain waits for: all pods on the node except DaemonSet pods, static pods and finished pods. */
export async function podsToEvictAt(server: ApiServer, node: string): Promise<Pod[]> {
  const { items } = await listCore(server, 'pods', { fieldSelector: `spec.nodeName=${node}` });
  return items.filter(({ metadata, status }) => {
    const owner = metadata?.ownerReferences?.find(({ controller }) => controller === true);
    const mirror = metadata?.annotations?.['kubernetes.io/config.mirror'] !== undefined;
    const ended = status?.phase === 'Succeeded' || status?.phase === 'Failed';
    // A drain waits for a terminating pod until the kubelet has confirmed the deletion.
    const finished = ended && metadata?.deletionTimestamp === undefined;
    return !mirror && !finished && owner?.kind !== 'DaemonSet';
  });
}

/** Whether a node is schedulable. A node without a Node object counts as schedulable. */
export async function schedulabilityAt(server: ApiServer, node: string): Promise<'schedulable' | 'cordoned'> {
  try {
    const { spec } = await readCore(server, 'nodes', { name: node });
    return spec?.unschedulable === true ? 'cordoned' : 'schedulable';
  } catch (error) {
    if (isMissing(error)) return 'schedulable';
    throw error;
  }
}

/** Declared selectors for the pods that are protected during a drain for a reboot. */
export type Protection = Pick<EvictionLimits, 'protected_namespaces' | 'protected_job_pods'>;

/**
 * Cordons the node, then tries once to evict each pod through the Eviction API, which respects PodDisruptionBudgets. With `protection`,
 * evictions begin only when every protected pod can be evicted, and an unprotected pod is deleted if its eviction is refused.
 */
export async function evictPodsAt(
  server: ApiServer,
  node: string,
  protection?: Protection,
): Promise<RefusedEviction[]> {
  await setUnschedulable(server, node, true);
  const pods = (await podsToEvictAt(server, node)).filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  if (protection === undefined) return evictEach(server, pods, 'real');
  const protectedGroups = await protectedPods(server, { node, pods, protection });
  const blocking = [
    ...protectedGroups.jobs.map((pod) => ({ pod: podKey(pod), because: 'a protected Job runs in it' })),
    ...(await evictEach(server, protectedGroups.others, 'dry run')),
  ];
  if (blocking.length > 0) return blocking;
  const refused = await evictEach(server, pods, 'real');
  const isProtected = ({ pod }: RefusedEviction) => protectedGroups.others.some((one) => podKey(one) === pod);
  for (const { pod } of refused.filter((one) => !isProtected(one))) await deletePod(server, pod);
  return refused.filter(isProtected);
}

/**
 * Returns the protected pods. `jobs` are the running Job pods that match `protected_job_pods`. `others` are the remaining pods whose
 * namespace matches `protected_namespaces`. An absent selector matches everything.
 */
async function protectedPods(
  server: ApiServer,
  { node, pods, protection }: { node: string; pods: Pod[]; protection: Protection },
): Promise<{ jobs: Pod[]; others: Pod[] }> {
  const { protected_namespaces: namespaces, protected_job_pods: jobPods } = protection;
  const matchedNamespaces =
    namespaces && (await listCore(server, 'namespaces', { labelSelector: selectorText(namespaces) })).items;
  const namespaceNames = matchedNamespaces && new Set(matchedNamespaces.map(({ metadata }) => metadata?.name));
  const fieldSelector = `spec.nodeName=${node}`;
  const matchedPods =
    jobPods && (await listCore(server, 'pods', { fieldSelector, labelSelector: selectorText(jobPods) })).items;
  const jobPodKeys = matchedPods && new Set(matchedPods.map(podKey));
  const isJobPod = ({ metadata }: Pod) =>
    metadata?.ownerReferences?.some(({ controller, kind }) => controller === true && kind === 'Job') === true;
  const jobs = pods.filter(
    (pod) => isJobPod(pod) && pod.status?.phase === 'Running' && jobPodKeys?.has(podKey(pod)) !== false,
  );
  const others = pods.filter((pod) => !jobs.includes(pod) && namespaceNames?.has(pod.metadata?.namespace) !== false);
  return { jobs, others };
}

async function evictEach(server: ApiServer, pods: Pod[], mode: 'real' | 'dry run'): Promise<RefusedEviction[]> {
  const deadline = Date.now() + (mode === 'real' ? evictionPassMilliseconds : dryRunMilliseconds);
  const refused: RefusedEviction[] = [];
  for (const pod of pods) {
    const isPastDeadline = Date.now() > deadline;
    if (isPastDeadline && mode === 'real') break;
    // If the dry run runs out of time, the untested pods count as refused, so that no real eviction begins.
    const because = isPastDeadline
      ? 'the API server was too slow to test its eviction'
      : await evict(server, pod, mode);
    if (because !== undefined) refused.push({ pod: podKey(pod), because });
  }
  return refused;
}

export async function deletePod({ send }: ApiServer, key: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  try {
    await send({ method: 'DELETE', path: corePath('pods', { name, namespace }) });
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
}

/** Uncordons the node. */
export async function uncordonAt(server: ApiServer, node: string): Promise<void> {
  await setUnschedulable(server, node, null);
}

async function setUnschedulable(server: ApiServer, node: string, unschedulable: true | null): Promise<void> {
  try {
    await patchCore(server, 'nodes', { name: node }, { spec: { unschedulable } });
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
}

/**
 * Evicts a pod. Returns the reason if the eviction is refused, and undefined otherwise. Status 429 means that a PodDisruptionBudget
 * forbids the eviction. Status 500 means that more than one budget matches the pod.
 */
async function evict({ send }: ApiServer, { metadata }: Pod, mode: 'real' | 'dry run'): Promise<string | undefined> {
  const { name = '', namespace = '' } = metadata ?? {};
  try {
    await send({
      method: 'POST',
      path: `${corePath('pods', { name, namespace })}/eviction`,
      query: mode === 'dry run' ? { dryRun: 'All' } : {},
      body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } },
    });
    return undefined;
  } catch (error) {
    if (isMissing(error)) return undefined;
    if (error instanceof ApiRefusal && [403, 429, 500].includes(error.code))
      return classifyKubernetesError(error).because;
    throw error;
  }
}

export async function deleteNodeAt({ send }: ApiServer, node: string): Promise<void> {
  try {
    await send({ method: 'DELETE', path: corePath('nodes', { name: node }) });
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
}

/** Formats a label selector for an API query, e.g. `app=web,tier in (a,b),!batch`. An empty selector matches everything. */
export function selectorText({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const equalities = Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`);
  return [...equalities, ...matchExpressions.map(requirementText)].join(',');
}

function requirementText({ key, operator, values = [] }: LabelSelectorRequirement): string {
  if (operator === 'Exists') return key;
  if (operator === 'DoesNotExist') return `!${key}`;
  return `${key} ${operator === 'In' ? 'in' : 'notin'} (${values.join(',')})`;
}
