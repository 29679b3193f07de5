import type { Component } from '../../../cluster/components/component.ts';
import { componentsOf } from '../../../cluster/components/component-spec.ts';
import { cniConfiguration } from '../../../cluster/components/specs/cni.ts';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { toEnrolledNode } from '../../../cluster/declaration/enrolled.ts';
import { controlPlanes, nodeNamed, controlPlaneNames } from '../../../cluster/declaration/nodes.ts';
import { attributeChanges } from '../../../cluster/nodes/attribute-changes.ts';
import type { OwnedAttributes } from '../../../cluster/observation.ts';
import { containerLabels } from '../../../activities/components/container-labels.ts';
import { create } from './engine.ts';
import type { SpecCache } from '../spec-cache.ts';
import { spareControlPlane, spareWorker, type FleetShape } from './fleet.ts';
import { hostOf, seededRandom, type Host, type World } from './world.ts';

const managedObjectKeys = [
  'ClusterRole//system:kube-apiserver-to-kubelet',
  'ClusterRoleBinding//system:kube-apiserver',
];

const noAttributes: OwnedAttributes = { labels: [], annotations: [], taints: [] };

interface WorldOptions {
  shape: FleetShape;
  seed: number;
  specCache: SpecCache;
}

/** A world with a declaration and with machines on which nothing is installed yet. */
export function freshWorld({ shape, seed, specCache }: WorldOptions): World {
  const declaration = specCache.declare(shape);
  const spareWorkers = Array.from({ length: shape.spares }, (_, index) => spareWorker(declaration, shape, index));
  const spareControlPlanes = Array.from({ length: shape.spareControlPlanes }, (_, index) =>
    spareControlPlane(declaration, shape, index),
  );
  const hosts = [...declaration.nodes, ...spareWorkers, ...spareControlPlanes].map(
    ({ name, address }) => [name, bareHost(name, address)] as const,
  );
  return {
    now: 0,
    random: seededRandom(seed),
    nextId: 0,
    hosts: new Map(hosts),
    etcd: { token: undefined, members: [], leader: undefined, acknowledged: 0, authentication: 'disabled' },
    kubernetes: {
      nodes: new Map(),
      endpoints: noEndpoints,
      etcdEndpoints: noEndpoints,
      outdatedObjects: [...managedObjectKeys],
    },
    records: { etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {}, nodes: {}, drains: {} },
    recordVersion: 0,
    approvals: [],
    epoch: 0,
    declarations: [declaration],
    specs: specCache.specs,
    excludedNodes: new Set(),
    files: 'assumed correct',
    violations: [],
    faults: 'on',
    trace: [],
  };
}

const noEndpoints = { ready: [], notReady: [] };

function bareHost(name: string, address: string): Host {
  return {
    name,
    address,
    power: 'on',
    link: 'up',
    hasFileContainer: 'no',
    containers: new Map(),
    directories: new Map(),
    fileSets: new Map(),
  };
}

/** A world whose cluster has converged and has been running for a while. */
export function convergedWorld(options: WorldOptions): World {
  const world = freshWorld(options);
  const [declaration] = world.declarations;
  if (declaration === undefined) return world;
  world.now = 1000;
  world.epoch = 1;
  seedBootstrappedEtcd(world, declaration);
  for (const node of declaration.nodes) {
    hostOf(world, node.name).hasFileContainer = 'yes';
    world.records.nodes = { ...world.records.nodes, [node.name]: toEnrolledNode(node) };
    for (const component of componentsOf(declaration, node))
      seedRunningContainer(options.specCache, world, { declaration, node, component });
  }
  const addresses = controlPlanes(declaration).map(({ address }) => address);
  const serving = { ready: addresses, notReady: [] };
  world.kubernetes = { nodes: new Map(), endpoints: serving, etcdEndpoints: serving, outdatedObjects: [] };
  declaration.nodes.forEach((node, index) => registerNode(world, declaration, node.name, index));
  return world;
}

function seedBootstrappedEtcd(world: World, declaration: Declaration): void {
  const token = 'first';
  const names = controlPlaneNames(declaration);
  const memberId = (name: string) => `${token}/${name}`;
  for (const name of names)
    hostOf(world, name).directories.set('m-0', {
      content: 'data',
      memberId: memberId(name),
      token,
      index: 1,
      emptied: 'no',
    });
  world.records.etcd = {
    state: 'done',
    token,
    memberships: Object.fromEntries(
      names.map((name) => [name, { directory: 'm-0', memberId: memberId(name), state: 'settled' as const }]),
    ),
  };
  const members = names.map((node) => ({
    memberId: memberId(node),
    node,
    role: 'voter' as const,
    started: 'yes' as const,
  }));
  world.etcd = { token, members, leader: names[0], acknowledged: 1, authentication: 'enabled' };
}

function seedRunningContainer(
  specCache: SpecCache,
  world: World,
  placement: { declaration: Declaration; node: NodeDeclaration; component: Component },
): void {
  const { declaration, node, component } = placement;
  const membership = { start: 'settled' as const, directory: 'm-0' };
  const wanted = { ...placement, ...(component === 'etcd' && { membership }) };
  const mandate = { cluster: declaration.name, revision: 1, epoch: 1 };
  const labels = containerLabels({ mandate, spec: specCache.specOf(wanted), certificates: [] });
  create(world, hostOf(world, node.name), { name: component, spec: specCache.textOf(wanted), labels });
  Object.assign(hostOf(world, node.name).containers.get(component) ?? {}, {
    state: 'running',
    startedAt: 0,
    registered: 'yes',
  });
}

function registerNode(world: World, declaration: Declaration, name: string, index: number): void {
  const node = nodeNamed(declaration, name);
  if (node === undefined) return;
  const podCidr = `10.244.${index}.0/24`;
  const live = { labels: {}, annotations: {}, taints: [] };
  const changes = attributeChanges({ declaration, node, live, owned: noAttributes });
  const withoutNulls = (values: Record<string, string | null> | undefined) =>
    Object.fromEntries(Object.entries(values ?? {}).filter((entry): entry is [string, string] => entry[1] !== null));
  world.kubernetes.nodes.set(name, {
    name,
    ready: 'true',
    readyMessage: 'kubelet is posting ready status',
    schedulable: 'yes',
    labels: withoutNulls(changes?.labels),
    annotations: withoutNulls(changes?.annotations),
    taints: changes?.taints ?? [],
    podCidr,
    kubeletVersion: `v${declaration.kubernetes_version}`,
  });
  if (changes) world.records.ownedAttributes[name] = changes.owned;
  const text = cniConfiguration({ declaration, node, podCidr })?.text;
  if (text === undefined) return;
  hostOf(world, name).cniConfiguration = text;
  world.records.cniConfigurations[name] = text;
}
