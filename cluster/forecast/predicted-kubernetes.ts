import type { Component } from '../components/component.ts';
import { cniConfiguration } from '../components/specs/cni.ts';
import { nodeNamed } from '../declaration/nodes.ts';
import { machineAddress } from '../maintenance/repair.ts';
import { attributeChanges } from '../nodes/attribute-changes.ts';
import type { DrainPurpose, KubernetesNode, Observation } from '../observation.ts';
import { builtInObjects } from '../resources/built-in/built-in-objects.ts';
import { flannelAnnotation } from '../resources/built-in/labels.ts';
import { objectKey } from '../resources/kubernetes-object.ts';
import { predictCniPrograms, predictContainerRunning } from './predicted-nodes.ts';
import type { Draft } from './predicted-nodes.ts';

/** Predicts that all built-in objects are up to date. Also clears any failure of DNS or the pod network, because new pods may fix it. */
export function predictObjectsApplied(draft: Draft): void {
  const { observation } = draft;
  if (observation.kubernetes.state !== 'observed') return;
  const { dns: _, ...kubernetes } = observation.kubernetes;
  observation.kubernetes = { ...kubernetes, outdatedObjects: [] };
  predictFlannelRunning(draft);
}

/** Predicts that the pod network works, and that flanneld, if it is declared, has announced itself on every node. */
export function predictFlannelRunning(draft: Draft): void {
  const { observation, nodeObjects } = draft;
  if (observation.kubernetes.state !== 'observed') return;
  const { network: _, ...kubernetes } = observation.kubernetes;
  observation.kubernetes = kubernetes;
  for (const [name, node] of nodeObjects) nodeObjects.set(name, withPodNetwork(draft, node));
}

/** Predicts that flanneld, if it is declared, has run on the node. */
function withPodNetwork({ declaration }: Draft, node: KubernetesNode): KubernetesNode {
  if (declaration.network !== 'flannel') return node;
  return { ...node, annotations: { ...node.annotations, [flannelAnnotation]: 'true' } };
}

/** Predicts that the component is healthy. The first API server makes Kubernetes observable, and a kubelet registers its node. */
export function predictComponentHealthy(draft: Draft, name: string, component: Component): void {
  predictContainerRunning(draft, name, component);
  const { declaration, observation, nodeObjects } = draft;
  const { kubernetes } = observation;
  if (component === 'kube-apiserver' && kubernetes.state === 'unobservable') {
    const wanted = builtInObjects({ declaration, upstreams: declaration.dns_servers });
    const outdatedObjects = wanted.map((object) => ({ key: objectKey(object), because: 'it is missing' }));
    const none = { ready: [], notReady: [] };
    const endpoints = { apiEndpoints: none, etcdEndpoints: none };
    observation.kubernetes = { state: 'observed', nodes: [], ...endpoints, outdatedObjects };
  }
  if (component === 'kubelet' && kubernetes.state === 'observed')
    nodeObjects.set(name, { ...(nodeObjects.get(name) ?? withPodNetwork(draft, newNodeObject(name))), ready: 'true' });
}

const newNodeObject = (name: string): KubernetesNode => ({
  name,
  ready: 'true',
  readyMessage: '',
  schedulable: 'yes',
  labels: {},
  annotations: {},
  taints: [],
  podCidr: '(assigned when it registers)',
  kubeletVersion: '',
});

export function predictNodeAttributes(
  { declaration, observation: { records }, nodeObjects }: Draft,
  name: string,
): void {
  const node = nodeNamed(declaration, name);
  const live = nodeObjects.get(name);
  if (node === undefined || live === undefined) return;
  const owned = records.ownedAttributes[name] ?? { labels: [], annotations: [], taints: [] };
  const changes = attributeChanges({ declaration, node, live, owned });
  if (changes === undefined) return;
  nodeObjects.set(name, {
    ...live,
    labels: applyMergePatch(live.labels, changes.labels),
    annotations: applyMergePatch(live.annotations, changes.annotations),
    taints: changes.taints ?? live.taints,
  });
  records.ownedAttributes[name] = changes.owned;
}

function applyMergePatch(live: Record<string, string>, changes: Record<string, string | null>): Record<string, string> {
  const entries = Object.entries({ ...live, ...changes });
  return Object.fromEntries(entries.flatMap(([key, value]) => (value === null ? [] : [[key, value] as const])));
}

export function predictCniConfigured(draft: Draft, name: string): void {
  const { declaration, observation, nodeObjects } = draft;
  predictCniPrograms(draft, name);
  const node = nodeNamed(declaration, name);
  const wanted = node && cniConfiguration({ declaration, node, podCidr: nodeObjects.get(name)?.podCidr });
  if (wanted !== undefined) observation.records.cniConfigurations[name] = wanted.text;
}

/** Assumes that all pods are evicted at the first attempt, because a refused eviction can't be predicted. */
export function predictDrained(draft: Draft, name: string, purpose: DrainPurpose): void {
  const { kubernetes, records, at } = draft.observation;
  if (kubernetes.state !== 'observed') return;
  setSchedulable(draft, name, 'no');
  records.drains = { ...records.drains, [name]: { purpose, since: at, at, refused: [] } };
  kubernetes.podsToEvict = { ...kubernetes.podsToEvict, [name]: [] };
}

export function predictUncordoned(draft: Draft, name: string): void {
  const { kubernetes, records } = draft.observation;
  if (kubernetes.state !== 'observed') return;
  const { [name]: drain, ...drains } = records.drains ?? {};
  setSchedulable(draft, name, drain?.before === 'cordoned' ? 'no' : 'yes');
  records.drains = drains;
}

function setSchedulable({ nodeObjects }: Draft, name: string, schedulable: KubernetesNode['schedulable']): void {
  const live = nodeObjects.get(name);
  if (live !== undefined) nodeObjects.set(name, { ...live, schedulable });
}

/** Predicts that the reboot is done. The node still has to be uncordoned. */
export function predictRebooted({ observation: { records } }: Draft, name: string): void {
  const { [name]: _over, ...reboots } = records.reboots ?? {};
  records.reboots = reboots;
}

/** Predicts that the repair succeeds. The machine is assumed to be healthy after one repair step. */
export function predictRepaired({ declaration, observation: { records, at } }: Draft, machine: string): void {
  const address = machineAddress(declaration, machine);
  const record = records.repairs?.[address];
  if (record === undefined) return;
  const over = { result: 'succeeded' as const, at, because: 'the machine is healthy' };
  records.repairs = { ...records.repairs, [address]: { ...record, over } };
}

export function predictNodeObjectDeleted({ nodeObjects }: Draft, name: string): void {
  nodeObjects.delete(name);
}

/** Predicts that a node that was removed from the declaration is cleaned up, and that its records are deleted. */
export function predictNodeRemoved(draft: Draft, name: string): void {
  predictNodeObjectDeleted(draft, name);
  const { [name]: _gone, ...departing } = draft.observation.departing ?? {};
  draft.observation.departing = departing;
}

type ObservedKubernetes = Extract<Observation['kubernetes'], { state: 'observed' }>;

/** Predicts that all user-defined objects are applied or deleted according to their definitions. */
export function predictResourcesSynced(draft: Draft): void {
  const { kubernetes } = draft.observation;
  if (kubernetes.state !== 'observed' || kubernetes.resources === undefined) return;
  patchObservedKubernetes(draft, { resources: { ...kubernetes.resources, outdated: [], unwanted: [], refused: [] } });
}

export function patchObservedKubernetes(
  { observation }: Draft,
  change: Partial<Omit<ObservedKubernetes, 'nodes'>>,
): void {
  const { kubernetes } = observation;
  if (kubernetes.state === 'observed') observation.kubernetes = { ...kubernetes, ...change };
}
