import { isControlPlane } from '../../../cluster/declaration/nodes.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { peerUrl } from '../../../cluster/components/specs/etcd.ts';
import { etcdNodes } from '../../../cluster/etcd/etcd-nodes.ts';
import { departedNode } from '../../../cluster/declaration/enrolled.ts';
import type {
  ContainerObservation,
  EtcdMember,
  EtcdObservation,
  KubernetesObservation,
  NodeObservation,
  Observation,
} from '../../../cluster/observation.ts';
import { readLabels } from '../../../activities/components/container-labels.ts';
import { recordedDisk, isSynced, memberDisk } from './etcd.ts';
import { healthOf, servingApiServers } from './serving.ts';
import { kubeletVersionText, versionOf } from './versions.ts';
import {
  hostOf,
  isReachable,
  newestDeclaration,
  type Host,
  type ModelContainer,
  type ModelMember,
  type World,
} from './world.ts';

/** A part of the cluster that one observation misses, even though that part may be reachable. */
export type BlindSpot =
  | { kind: 'node'; node: string }
  | { kind: 'health'; node: string; component: Component }
  | { kind: 'etcd' }
  | { kind: 'member'; node: string }
  | { kind: 'kubernetes' };

/**
 * Observes the fleet. The observation may have gaps, but is never wrong. It shares objects with `world` instead of copying them. That
 * is safe because callers use the observation before `world` changes.
 */
export function observe(world: World, blindSpots: BlindSpot[] = []): Observation {
  const isHidden = (kind: BlindSpot['kind'], node?: string) =>
    blindSpots.some((spot) => spot.kind === kind && (node === undefined || ('node' in spot && spot.node === node)));
  const nodes = newestDeclaration(world).nodes.map(({ name }) => {
    const hiddenProbes = blindSpots.flatMap((spot) =>
      spot.kind === 'health' && spot.node === name ? [spot.component] : [],
    );
    return [
      name,
      isHidden('node', name) ? unreachable(name) : observeHost(world, hostOf(world, name), hiddenProbes),
    ] as const;
  });
  return {
    at: new Date(world.now * 1000).toISOString(),
    nodes: Object.fromEntries(nodes),
    etcd: isHidden('etcd')
      ? { state: 'unobservable', because: 'the observation timed out' }
      : observeEtcd(world, (name) => isHidden('member', name)),
    kubernetes: isHidden('kubernetes')
      ? { state: 'unobservable', because: 'the observation timed out' }
      : observeKubernetes(world),
    records: world.records,
    ...observeDeparting(world, (name) => isHidden('node', name)),
  };
}

/** Observes the nodes that are still recorded but no longer declared. */
function observeDeparting(world: World, isHidden: (name: string) => boolean): Pick<Observation, 'departing'> {
  const declared = new Set(newestDeclaration(world).nodes.map(({ name }) => name));
  const departing = Object.entries(world.records.nodes ?? {}).filter(([name]) => !declared.has(name));
  if (departing.length === 0) return {};
  const entries = departing.map(([name, record]) => {
    const observation = isHidden(name) ? unreachable(name) : observeHost(world, hostOf(world, name), []);
    return [name, { node: departedNode(name, record), seen: observation }] as const;
  });
  return { departing: Object.fromEntries(entries) };
}

const unreachable = (name: string): NodeObservation => ({
  state: 'unreachable',
  code: 'NodeUnreachable',
  because: `${name} does not answer`,
});

function observeHost(world: World, host: Host, hiddenProbes: Component[]): NodeObservation {
  if (!isReachable(host)) return unreachable(host.name);
  const containers: Partial<Record<Component, ContainerObservation>> = {};
  for (const container of host.containers.values()) {
    const { component, state } = container;
    const seen = observeContainer(world, host, container);
    if (hiddenProbes.includes(component) && state === 'running')
      seen.health = { state: 'unknown', because: 'the probe timed out' };
    if (component === 'kube-apiserver' && state === 'running' && !isControlPlane(newestDeclaration(world), host.name))
      seen.health = { state: 'unknown', because: 'the node is no control plane' };
    containers[component] = seen;
  }
  const isEtcdRunning = host.containers.get('etcd')?.state === 'running';
  return {
    state: 'observed',
    containers,
    preflight: host.hasFileContainer === 'yes' ? 'passed' : 'unknown',
    etcdDirectory:
      isEtcdRunning || host.hasFileContainer === 'no' || world.records.etcd.state === 'never'
        ? 'unknown'
        : directoryState(world, host),
  };
}

export function directoryState(world: World, host: Host): 'absent' | 'empty' | 'intact' {
  const disk = recordedDisk(world, host);
  if (disk === undefined) return 'absent';
  return disk.content === 'empty' || disk.emptied === 'while running' ? 'empty' : 'intact';
}

function observeContainer(world: World, host: Host, container: ModelContainer): ContainerObservation {
  const { id, state, startedAt, restarts, exitCode, log, labels } = container;
  const { epoch, spec, certificates } = readLabels(labels);
  const seen: ContainerObservation = {
    id,
    state,
    upSeconds: state === 'running' ? world.now - startedAt : 0,
    epoch,
    certificates,
    health: healthOf(world, host, container.component),
    restarts,
    lastLog: log,
  };
  if (spec !== undefined) seen.spec = spec;
  if (state !== 'running') seen.exitCode = exitCode;
  return seen;
}

/** Queries each member separately. If no member is seen to be in sync, etcd is unobservable. */
export function observeEtcd(world: World, isHidden: (node: string) => boolean = () => false): EtcdObservation {
  const { token, members, authentication } = world.etcd;
  if (token === undefined || world.records.etcd.state === 'never')
    return { state: 'unobservable', because: 'it was never bootstrapped' };
  const etcdNodeNames = etcdNodes(newestDeclaration(world), world.records).map(({ name }) => name);
  const seen = members.map((member) =>
    observeMember(world, member, { isHidden: isHidden(member.node), etcdNodeNames }),
  );
  if (seen.every(({ sync }) => sync !== 'synced')) return { state: 'unobservable', because: 'no member is in sync' };
  return { state: 'observed', clusterId: token, members: seen, authentication };
}

function observeMember(
  world: World,
  { memberId, node, role, started }: ModelMember,
  { isHidden, etcdNodeNames }: { isHidden: boolean; etcdNodeNames: string[] },
): EtcdMember {
  const host = hostOf(world, node);
  const base = {
    id: memberId,
    name: started === 'yes' ? host.address : '',
    peerUrls: [peerUrl(host.address)],
    role,
    ...(etcdNodeNames.includes(node) && { node }),
    alarms: [],
  };
  if (isHidden || !isReachable(host))
    return { ...base, sync: 'unknown', because: 'it does not answer', leader: 'unknown' };
  if (!isSynced(world, node)) return { ...base, sync: 'unsynced', because: 'it does not answer', leader: 'unknown' };
  const leader = world.etcd.leader === node ? 'leader' : 'follower';
  const appliedIndex = String(memberDisk(world, node)?.index ?? 0);
  const container = host.containers.get('etcd');
  const version = kubeletVersionText(container && versionOf(world, container)).slice(1);
  return { ...base, sync: 'synced', leader, appliedIndex, version };
}

function observeKubernetes(world: World): KubernetesObservation {
  if (!servingApiServers(world).some(isReachable)) return { state: 'unobservable', because: 'no API server answers' };
  const { nodes, endpoints, etcdEndpoints, outdatedObjects } = world.kubernetes;
  return {
    state: 'observed',
    nodes: [...nodes.values()],
    apiEndpoints: endpoints,
    etcdEndpoints,
    outdatedObjects: outdatedObjects.map((key) => ({ key, because: 'it is missing' })),
  };
}
