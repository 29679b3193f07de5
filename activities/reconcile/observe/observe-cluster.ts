import type { Component } from '../../../cluster/components/component.ts';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { departedNodes } from '../../../cluster/declaration/enrolled.ts';
import { controlPlanes } from '../../../cluster/declaration/nodes.ts';
import { kubernetesMinorFacts } from '../../../cluster/declaration/versions/minors.ts';
import { etcdNodes } from '../../../cluster/etcd/etcd-nodes.ts';
import type {
  ClusterRecords,
  EtcdObservation,
  Health,
  KubernetesObservation,
  NodeObservation,
  Observation,
} from '../../../cluster/observation.ts';
import { probeComponent } from '../../components/probe.ts';
import { mapWithConcurrency } from '../../concurrency.ts';
import { knownMembersOf } from '../../etcd/observe.ts';
import type { ListedContainer } from '../../nodes/docker/container-calls.ts';
import { nodeTarget } from '../../nodes/target.ts';
import type { ObserveDeps } from './deps.ts';
import { observeNode, assumeHealthySeconds, type NodeToObserve } from './observe-node.ts';
import { observeResources } from './observe-resources.ts';
import type { NodeQueryPolicy } from './quiet-nodes.ts';

/** Maximum number of nodes that are observed concurrently. */
const maxConcurrentNodes = 100;

export interface ObserveOptions {
  /**
   * Whether to run the periodic check of the installed files on nodes where it is due. Only callers that may repair files should request
   * the check.
   */
  files?: 'as checked last' | 'check when due';
  /** `judged`: also read the facts that only upgrade checks need: the version of etcd's data, and the cgroup version of each node. */
  upgrades?: 'not judged' | 'judged';
  /** Decides for each declared node whether to query it or to reuse an earlier observation. By default all nodes are queried. */
  lookAtNode?: NodeQueryPolicy;
}

/**
 * Observes a cluster: its nodes (concurrently), each etcd member, the API servers, and Kubernetes. An unhealthy cluster causes no error:
 * missing facts are marked as unknown. Throws CkeError only when the management etcd or Vault doesn't answer.
 */
export async function observeCluster(
  deps: ObserveDeps,
  declaration: Declaration,
  { files = 'as checked last', upgrades = 'not judged', lookAtNode = (_query, ask) => ask() }: ObserveOptions = {},
): Promise<Observation> {
  const at = new Date().toISOString();
  const records = await deps.store.records.all(declaration.name);
  const etcd = observeEtcdOf({ deps, declaration, records, upgrades });
  const servers = apiServerProbes(deps, declaration);
  const departed = departedNodes(declaration, records.nodes);
  const podsOn = [...new Set([...departed.map(({ name }) => name), ...Object.keys(records.drains ?? {})])];
  const kubernetes = observeKubernetesOf({ deps, declaration, servers, podsOn, at });
  const health = createHealthChecker({ deps, declaration, etcd, servers });
  // From Kubernetes 1.35 on, kubelet refuses cgroup v1 by default, so an upgrade from an older version must check each node's cgroups.
  // Later upgrades need no check: a kubelet of 1.35 or newer that runs on cgroup v1 already has `failCgroupV1: false`.
  const needsCgroupVersion =
    upgrades === 'judged' && kubernetesMinorFacts(declaration.kubernetes_version).cgroup1 === 'yes';
  const cgroups = needsCgroupVersion ? 'asked for' : 'not asked for';
  const queryNode = nodeObserver(deps, { declaration, records, fileCheck: files, cgroups }, health);
  const observeByPolicy = (node: NodeDeclaration) => lookAtNode({ declaration, node, records }, () => queryNode(node));
  // Await all promises together. Otherwise a rejection, for example when Vault is sealed, could go unhandled and end this process.
  const [nodes, departing, seenEtcd, seenKubernetes] = await Promise.all([
    mapWithConcurrency(
      declaration.nodes,
      maxConcurrentNodes,
      async (node) => [node.name, await observeByPolicy(node)] as const,
    ),
    mapWithConcurrency(
      departed,
      maxConcurrentNodes,
      async (node) => [node.name, { node, seen: await queryNode(node) }] as const,
    ),
    etcd,
    kubernetes,
  ]);
  return {
    at,
    nodes: Object.fromEntries(nodes),
    etcd: seenEtcd,
    kubernetes: seenKubernetes,
    records,
    ...(departing.length > 0 && { departing: Object.fromEntries(departing) }),
  };
}

/**
 * Observes the given worker nodes, and checks their files if a check is due. Does not read the cluster's records, and queries neither etcd
 * nor the API servers. Some nodes, such as former control planes, can't be fully observed without these sources; `observeCluster` queries
 * those nodes again before the plan is computed. Never throws.
 */
export function observeWorkerNodes(
  deps: ObserveDeps,
  {
    declaration,
    nodes,
    lookAtNode,
  }: { declaration: Declaration; nodes: NodeDeclaration[]; lookAtNode: NodeQueryPolicy },
): Promise<(readonly [NodeDeclaration, NodeObservation])[]> {
  const records: ClusterRecords = { etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {} };
  const etcd = Promise.resolve({ state: 'unobservable', because: 'it was not asked' } as const);
  const health = createHealthChecker({ deps, declaration, etcd, servers: new Map() });
  const queryNode = nodeObserver(deps, { declaration, records, fileCheck: 'check when due' }, health);
  return mapWithConcurrency(nodes, maxConcurrentNodes, async (node) => [
    node,
    await lookAtNode({ declaration, node, records }, () => queryNode(node)),
  ]);
}

function nodeObserver(
  deps: ObserveDeps,
  common: Pick<NodeToObserve, 'declaration' | 'records' | 'fileCheck' | 'cgroups'>,
  health: ReturnType<typeof createHealthChecker>,
): (node: NodeDeclaration) => Promise<NodeObservation> {
  const { declaration } = common;
  return (node) =>
    observeNode({
      ...common,
      node,
      docker: deps.nodes.docker(nodeTarget(declaration, node)),
      files: () => deps.nodes.files(declaration, node),
      authorityBundle: (authority) => deps.vault.authorityBundle({ cluster: declaration.name, authority }),
      health: (component, container) => health(node, component, container),
    });
}

interface EtcdInput extends Required<Pick<ObserveOptions, 'upgrades'>> {
  deps: ObserveDeps;
  declaration: Declaration;
  records: ClusterRecords;
}

async function observeEtcdOf({ deps, declaration, records, upgrades }: EtcdInput): Promise<EtcdObservation> {
  if (records.etcd.state === 'never') return { state: 'unobservable', because: 'it was never bootstrapped' };
  const etcdAccess = {
    cluster: declaration.name,
    nodes: etcdNodes(declaration, records),
    credentials: await deps.credentials.etcd(declaration),
    knownMembers: knownMembersOf(records.etcd),
  };
  const seen = await deps.etcd.observe(etcdAccess);
  return upgrades === 'judged' ? deps.etcd.withDataVersions(etcdAccess, seen) : seen;
}

type ServerProbes = Map<string, Promise<Health>>;

function apiServerProbes(deps: ObserveDeps, declaration: Declaration): ServerProbes {
  const probe = async ({ address }: NodeDeclaration): Promise<Health> => {
    const credentials = await deps.credentials.kubernetes(declaration);
    return deps.kubernetes.probe({ cluster: declaration.name, address, credentials });
  };
  const probes: ServerProbes = new Map(controlPlanes(declaration).map((node) => [node.name, probe(node)]));
  // Mark the promises as handled. They are awaited one after the other, so a probe may fail before it is awaited.
  for (const pending of probes.values()) pending.catch(() => undefined);
  return probes;
}

interface KubernetesInput {
  deps: ObserveDeps;
  declaration: Declaration;
  servers: ServerProbes;
  /** Nodes whose pods are listed. */
  podsOn: string[];
  /** When the observation began, RFC 3339. */
  at: string;
}

async function observeKubernetesOf({
  deps,
  declaration,
  servers,
  podsOn,
  at,
}: KubernetesInput): Promise<KubernetesObservation> {
  const healthy: string[] = [];
  for (const { name, address } of controlPlanes(declaration))
    if ((await servers.get(name))?.state === 'healthy') healthy.push(address);
  if (healthy.length === 0) return { state: 'unobservable', because: 'no API server answers that it is ready' };
  const credentials = await deps.credentials.kubernetes(declaration);
  const healthyServers = { cluster: declaration.name, addresses: healthy, credentials };
  const [seen, resources] = await Promise.all([
    deps.kubernetes.observe({ declaration, podsOn, addresses: healthy, credentials }),
    observeResources({ deps, declaration, servers: healthyServers, at }),
  ]);
  return seen.state === 'observed' && resources ? { ...seen, resources } : seen;
}

interface HealthInput {
  deps: Pick<ObserveDeps, 'credentials' | 'nodes'>;
  declaration: Declaration;
  etcd: Promise<EtcdObservation>;
  servers: ServerProbes;
}

function createHealthChecker({ deps, declaration, etcd, servers }: HealthInput) {
  return async (node: NodeDeclaration, component: Component, container: ListedContainer): Promise<Health> => {
    if (component === 'etcd') return healthOfMember(await etcd, node);
    if (component === 'kube-apiserver') return (await servers.get(node.name)) ?? notAControlPlane;
    if (container.upSeconds >= assumeHealthySeconds) return { state: 'healthy' };
    const { ca } = await deps.credentials.kubernetes(declaration);
    const openLocalPort = (port: number) => deps.nodes.openLocalPort(nodeTarget(declaration, node), port);
    return probeComponent({ declaration, node, component, ca, openLocalPort });
  };
}

const notAControlPlane: Health = { state: 'unknown', because: 'the node is no control plane' };

function healthOfMember(etcd: EtcdObservation, { name }: NodeDeclaration): Health {
  if (etcd.state === 'unobservable') return { state: 'unknown', because: etcd.because };
  const member = etcd.members.find(({ node }) => node === name);
  if (member === undefined) return { state: 'unhealthy', because: 'it is not in the member list' };
  if (member.sync === 'synced') return { state: 'healthy' };
  return { state: member.sync === 'unknown' ? 'unknown' : 'unhealthy', because: member.because ?? 'it is not in sync' };
}
