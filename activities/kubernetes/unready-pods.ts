import type { V1ContainerStatus } from '@kubernetes/client-node';
import { shorten } from '../../cluster/components/drift-text.ts';
import type { PodNetwork } from '../../cluster/declaration/schema/schema.ts';
import type { KubernetesNode } from '../../cluster/observation.ts';
import { dnsNames, flannelAnnotation, flannelName } from '../../cluster/resources/built-in/labels.ts';
import {
  daemonSetCounts,
  lacksPodNetwork,
  networkDaemonSets,
  type DnsHealth,
  type NetworkHealth,
  type UnreadyPod,
} from '../../cluster/resources/built-in/pod-health.ts';
import { deletePod, podKey } from '../maintenance/drain.ts';
import { listCore, readCore, type AsJson, type Event, type Pod } from './core.ts';
import { readLiveObject } from './objects.ts';
import type { ApiServer } from './servers.ts';

const namespace = 'kube-system';
const pullFailures = new Set(['ErrImagePull', 'ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull']);

interface DnsState {
  health: DnsHealth;
  /** Names of the Ready nodes. Each of them needs a ready DNS cache pod. Nodes that are not Ready are reported separately. */
  readyNodes: readonly string[];
}

/** If DNS pods are not ready, adds the reason to `health`. Sends no requests if DNS is healthy. */
export async function explainDnsHealth(server: ApiServer, { health, readyNodes }: DnsState): Promise<DnsHealth> {
  const { cluster, nodes } = health;
  const allCachesReady = nodes.ready >= Math.max(nodes.wanted, readyNodes.length);
  const [unreadyClusterPod, unreadyCachePod] = await Promise.all([
    cluster.ready > 0 ? undefined : findUnreadyPod(server, builtIn(dnsNames.app), (pods) => pods),
    allCachesReady
      ? undefined
      : findUnreadyPod(server, builtIn(dnsNames.cache), (pods) => unreadyDaemonPods(pods, readyNodes)),
  ]);
  return {
    cluster: { ...cluster, ...(unreadyClusterPod && { idle: unreadyClusterPod }) },
    nodes: { ...nodes, ...(unreadyCachePod && { idle: unreadyCachePod }) },
  };
}

/** Counts the pods of the declared pod network. If a node that needs one has no ready pod, adds the reason. */
export async function observeNetwork(
  server: ApiServer,
  network: Exclude<PodNetwork, 'none'>,
  nodes: readonly KubernetesNode[],
): Promise<NetworkHealth> {
  const name = networkDaemonSets[network];
  const counts = daemonSetCounts(
    await readLiveObject(server, { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name, namespace } }),
  );
  const inNeed = nodes.filter((node) => node.ready === 'true' || lacksPodNetwork(node)).map((node) => node.name);
  const idle =
    counts.ready >= Math.max(counts.wanted, inNeed.length)
      ? undefined
      : await findUnreadyPod(server, { name, labelSelector: `k8s-app=${name}` }, (pods) =>
          unreadyDaemonPods(pods, inNeed),
        );
  const unannounced = network === 'flannel' ? await findUnannounced(server, nodes) : [];
  return { network, ...counts, ...(idle && { idle }), ...(unannounced.length > 0 && { unannounced }) };
}

async function findUnannounced(server: ApiServer, nodes: readonly KubernetesNode[]): Promise<string[]> {
  const candidates = nodes.filter(
    ({ ready, annotations }) => ready !== 'unknown' && !(flannelAnnotation in annotations),
  );
  if (candidates.length === 0) return [];
  const withPod = new Set((await readyFlannelPods(server)).map(({ spec }) => spec?.nodeName));
  return candidates.map(({ name }) => name).filter((name) => withPod.has(name));
}

async function readyFlannelPods(server: ApiServer, selection: { fieldSelector?: string } = {}): Promise<Pod[]> {
  const { labelSelector } = builtIn(flannelName);
  const { items } = await listCore(server, 'pods', { namespace, labelSelector, ...selection });
  return items.filter((pod) => isReady(pod) && pod.metadata?.deletionTimestamp === undefined);
}

/** Deletes the flannel pod of a node that is `unannounced`, so that its DaemonSet starts a new one. Does nothing for any other node. */
export async function restartFlannelAt(server: ApiServer, node: string): Promise<void> {
  const pods = await readyFlannelPods(server, { fieldSelector: `spec.nodeName=${node}` });
  // Read after the pods: a new flanneld announces itself before it is ready.
  const { metadata } = await readCore(server, 'nodes', { name: node });
  if (flannelAnnotation in (metadata?.annotations ?? {})) return;
  for (const pod of pods) await deletePod(server, podKey(pod));
}

/** A workload in kube-system. */
interface App {
  name: string;
  labelSelector: string;
}

const builtIn = (name: string): App => ({ name, labelSelector: `cke.cybozu.com/appname=${name}` });

/**
 * Returns the pod that best explains why `app` is not ready. `selectUnready` picks the candidates from the app's pods. If
 * `selectUnready` returns undefined, the app is healthy and no pod is returned.
 */
async function findUnreadyPod(
  server: ApiServer,
  { name, labelSelector }: App,
  selectUnready: (pods: Pod[]) => Pod[] | undefined,
): Promise<UnreadyPod | undefined> {
  const { items } = await listCore(server, 'pods', { namespace, labelSelector });
  const candidates = selectUnready(items.filter(({ metadata }) => metadata?.deletionTimestamp === undefined));
  if (candidates === undefined) return undefined;
  const mostRelevant = mostRelevantPod(candidates.map(explainUnreadyPod));
  if (mostRelevant === undefined) return missingPod(server, name);
  if (mostRelevant.state !== 'creating' && mostRelevant.state !== 'running') return mostRelevant;
  const fieldSelector = `involvedObject.name=${mostRelevant.name}`;
  return explainStart(mostRelevant, (await listCore(server, 'events', { namespace, fieldSelector })).items);
}

/**
 * Returns the pods of a DaemonSet that are unscheduled, or that are on one of `nodes` that has no ready pod. Returns undefined if each of
 * `nodes` has a ready pod. During a rolling update a node may have two pods, and one ready pod is enough.
 */
export function unreadyDaemonPods(pods: readonly Pod[], nodes: readonly string[]): Pod[] | undefined {
  const served = new Set(pods.filter(isReady).map(({ spec }) => spec?.nodeName));
  const unserved = new Set(nodes.filter((node) => !served.has(node)));
  if (unserved.size === 0) return undefined;
  return pods.filter(({ spec }) => spec?.nodeName === undefined || unserved.has(spec.nodeName));
}

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true;

/**
 * Explains why a pod was never created, e.g. because of a webhook or a quota. Only the events of the pod's controller show the
 * reason, and they expire after an hour.
 */
async function missingPod(server: ApiServer, app: string): Promise<UnreadyPod> {
  const { items } = await listCore(server, 'events', { namespace, fieldSelector: 'reason=FailedCreate,type=Warning' });
  return missingPodFromEvents(app, items, new Date());
}

export function missingPodFromEvents(app: string, events: readonly Event[], now: Date): UnreadyPod {
  const appEvents = events.filter(({ involvedObject: { name = '' } }) => name === app || name.startsWith(`${app}-`));
  const [first] = appEvents.flatMap(({ metadata }) => metadata.creationTimestamp ?? []).toSorted();
  return {
    name: app,
    since: (first === undefined ? now : new Date(first)).toISOString(),
    state: 'missing',
    because: latest(appEvents)?.message ?? 'it does not exist yet',
  };
}

/** Returns the pod that most recently became unready. Prefers scheduled pods, because an unscheduled pod may just lack a free node. */
export function mostRelevantPod(pods: readonly UnreadyPod[]): UnreadyPod | undefined {
  const scheduled = pods.filter(({ state }) => state !== 'unscheduled');
  return (scheduled.length > 0 ? scheduled : pods).toSorted((a, b) => b.since.localeCompare(a.since))[0];
}

/** The events of a pod's start. Only the first of each counts as progress, since a failing container repeats them. */
const progressReasons = new Set(['Pulling', 'Pulled', 'Created', 'Started']);

/**
 * Adds what only the events of a starting pod show: when it last made progress, that its image is being downloaded, or what has kept its
 * container from being created since.
 */
export function explainStart(pod: UnreadyPod, events: readonly Event[]): UnreadyPod {
  const progress = events.filter(({ reason = '' }) => progressReasons.has(reason));
  const progressedAt = Math.max(0, ...progress.map((event) => Date.parse(event.firstTimestamp ?? timeOf(event))));
  const since = new Date(Math.max(Date.parse(pod.since), progressedAt)).toISOString();
  if (pod.state !== 'creating') return { ...pod, since };
  const last = latest(events);
  if (last?.reason === 'Pulling') return { ...pod, since, state: 'downloading', because: last.message ?? pod.because };
  const warnings = events.filter((event) => event.type === 'Warning' && Date.parse(timeOf(event)) >= progressedAt);
  return { ...pod, since, because: latest(warnings)?.message ?? pod.because };
}

const timeOf = ({ lastTimestamp, metadata }: Event): string => lastTimestamp ?? metadata.creationTimestamp ?? '';

function latest(events: readonly Event[]): Event | undefined {
  return events.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b))).at(-1);
}

/** Reads from a pod's status why the pod is not ready. */
export function explainUnreadyPod({ metadata, spec, status }: Pod): UnreadyPod {
  const condition = (type: string) => status?.conditions?.find((one) => one.type === type);
  const since = condition('Ready')?.lastTransitionTime ?? metadata?.creationTimestamp;
  const pod = {
    name: metadata?.name ?? '',
    ...(spec?.nodeName && { node: spec.nodeName }),
    since: new Date(since ?? 0).toISOString(),
  };
  if (spec?.nodeName === undefined)
    return { ...pod, state: 'unscheduled', because: condition('PodScheduled')?.message ?? 'no node was chosen yet' };
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const container = containers.find(({ ready }) => !ready);
  return { ...pod, ...containerTrouble(container) };
}

function containerTrouble(container: AsJson<V1ContainerStatus> | undefined): Pick<UnreadyPod, 'state' | 'because'> {
  const { waiting, running, terminated } = container?.state ?? {};
  if (running !== undefined) return { state: 'running', because: 'its container runs and is not ready' };
  const reason = waiting?.reason ?? '';
  if (pullFailures.has(reason)) return { state: 'pulling', because: waiting?.message ?? reason };
  const ended = terminated ?? container?.lastState?.terminated;
  if (ended !== undefined) {
    // The message may be the last 80 lines of the container's log.
    const lastLine = ended.message?.trim().split('\n').at(-1);
    return {
      state: 'crashing',
      because: lastLine ? shorten(lastLine, 300) : `its container ended with exit code ${ended.exitCode}`,
    };
  }
  if (reason === '' || reason === 'ContainerCreating' || reason === 'PodInitializing')
    return { state: 'creating', because: 'its container is being created' };
  return { state: 'crashing', because: waiting?.message ?? reason };
}
