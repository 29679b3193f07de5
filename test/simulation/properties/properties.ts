import type { Component } from '../../../cluster/components/component.ts';
import { isControlPlane } from '../../../cluster/declaration/nodes.ts';
import { quorum } from '../../../cluster/etcd/quorum.ts';
import type { Run } from '../calls/calls.ts';
import { isSynced, memberOn, voters } from '../model/etcd.ts';
import { badFlag } from '../model/fleet.ts';
import { directoryState } from '../model/observe.ts';
import { serves } from '../model/serving.ts';
import { hostOf, newestDeclaration, recordViolation, specOf } from '../model/world.ts';
import type { Host, ModelContainer, World } from '../model/world.ts';

/** State that the safety checks keep between simulation events. */
export interface SafetyState {
  /** Hosts whose API server we took down. A host leaves the set when its API server is healthy again or the machine is powered off. */
  apiServersDown: Set<string>;
  /** For each component, the hosts on which we replaced a healthy container with a spec that crashes. */
  badSpecHosts: Map<Component, Set<string>>;
  /** Healthy components that this operation has stopped for replacement and not yet recreated, as `host component`. */
  beingReplaced: Set<string>;
  /** Nodes that had a Node object in the last observation. */
  registered: Set<string>;
  /** Hosts whose etcd directory was intact when it was last checked before a start. */
  seenIntact: Set<string>;
  /** Whether a snapshot has been taken since the last membership change. */
  snapshot: 'none' | 'taken';
  /** Hosts whose voter we stopped while it was in sync. A host leaves the set when its voter is in sync again. */
  votersDown: Set<string>;
}

export function createSafetyState(): SafetyState {
  return {
    apiServersDown: new Set(),
    badSpecHosts: new Map(),
    beingReplaced: new Set(),
    registered: new Set(),
    seenIntact: new Set(),
    snapshot: 'none',
    votersDown: new Set(),
  };
}

export interface ContainerCheckInput {
  world: World;
  safety: SafetyState;
  host: Host;
  container: ModelContainer;
}

/** Called just before we stop a container. `wanted` is the desired spec as text, or undefined if the container should not exist. */
export function beforeStop(
  { world, safety, host, container, run }: ContainerCheckInput & { run: Pick<Run, 'state'> },
  wanted: string | undefined,
): void {
  const { component } = container;
  if (!serves(world, host, component)) return;
  // During etcd's bootstrap, stopping a member does not count as a replacement: all members must get the same spec, and etcd has no
  // clients yet.
  const isReplaced = wanted !== undefined && (component !== 'etcd' || world.records.etcd.state === 'done');
  if (isReplaced) safety.beingReplaced.add(`${host.name} ${component}`);
  if (component === 'etcd' && world.records.etcd.state === 'done') checkVoterStop({ world, safety, host }, wanted);
  if (component === 'kube-apiserver') checkApiServerWithdrawn(world, host);
  // A Temporal worker may crash after it has asked Docker to stop an unhealthy API server, and that server may recover before the request
  // arrives. So a stop by a crashed worker counts only if the API server is healthy and has been up for over 10 s.
  const stopsApiServer =
    component === 'kube-apiserver' && (run.state === 'alive' || isEstablishedApiServer(world, host));
  const takesApiServerDown = stopsApiServer || (component === 'etcd-rivers' && isEstablishedApiServer(world, host));
  if (takesApiServerDown && wanted !== undefined) checkOneApiServerDown(world, safety, host);
  // P15 forbids replacing a healthy container that has the wanted spec. A kubelet without a Node object is exempt, because a restart
  // registers it again. A kubelet younger than 10 s is exempt too: it may have registered only after the plan was made.
  const mayNeedRegistration = !safety.registered.has(host.name) || world.now - container.startedAt < 10;
  // A container is also exempt if Docker restarted it between two activities of its renewal: installing the files and replacing it.
  const hasJustLoadedNewFiles = world.now - (container.restartedWithNewFilesAt ?? -Infinity) < 10;
  if (
    container.spec === wanted &&
    !hasJustLoadedNewFiles &&
    !(component === 'kubelet' && mayNeedRegistration) &&
    container.filesAtStart === host.fileSets.get(component)
  )
    recordViolation(
      world,
      'P15',
      `${component} on ${host.name} was replaced although it was healthy and had the wanted spec`,
    );
}

/** Whether the API server is healthy and has been up for over 10 s. A younger server may have started after a replacement began. */
function isEstablishedApiServer(world: World, host: Host): boolean {
  const server = host.containers.get('kube-apiserver');
  return server !== undefined && world.now - server.startedAt > 10 && serves(world, host, 'kube-apiserver');
}

/**
 * We take down at most one voter at a time. The voter must not be the leader when it is stopped (I-08). If it is leaving the
 * cluster, it must already be removed from the member list (W-08).
 */
function checkVoterStop(
  { world, safety, host }: Omit<ContainerCheckInput, 'container'>,
  wanted: string | undefined,
): void {
  const all = voters(world);
  if (!all.some(({ node }) => node === host.name)) return;
  checkQuorumKept(world, host);
  safety.votersDown.add(host.name);
  if (safety.votersDown.size > 1)
    recordViolation(
      world,
      'one at a time',
      `the voters on ${[...safety.votersDown].join(' and ')} are down at the same time because we stopped them`,
    );
  const others = all.filter(({ node }) => node !== host.name && isSynced(world, node));
  if (world.etcd.leader === host.name && others.length > 0)
    recordViolation(world, 'leader', `the etcd member on ${host.name} was stopped while it was the leader`);
  if (wanted === undefined)
    recordViolation(world, 'W-08', `the etcd member on ${host.name} was stopped while still in the member list`);
}

/** before an API server is stopped, clients are directed to another API server, if there is one. */
function checkApiServerWithdrawn(world: World, host: Host): void {
  const { ready } = world.kubernetes.endpoints;
  if (ready.length > 1 && ready.includes(host.address))
    recordViolation(world, 'A-01', `the API server on ${host.name} was stopped while clients were sent to it`);
}

/**
 * P2, P3: our steps never cost etcd its quorum. Clusters of one or two voters are exempt, because they lose their quorum
 * whenever a voter stops.
 */
function checkQuorumKept(world: World, host: Host): void {
  const all = voters(world);
  if (all.length <= 2 || !all.some(({ node }) => node === host.name)) return;
  const others = all.filter(({ node }) => node !== host.name && isSynced(world, node)).length;
  if (others < quorum(all.length))
    recordViolation(
      world,
      'P2',
      `the etcd member on ${host.name} was stopped with only ${others} of ${all.length} voters left in sync`,
    );
}

/** P6: we never have more than one API server down at a time. */
function checkOneApiServerDown(world: World, safety: SafetyState, host: Host): void {
  if (!isDeclaredControlPlane(world, host.name)) return;
  safety.apiServersDown.add(host.name);
  if (safety.apiServersDown.size > 1)
    recordViolation(
      world,
      'P6',
      `API servers on ${[...safety.apiServersDown].join(' and ')} are down at the same time because we stopped them`,
    );
}

/** Called just after we create a container. */
export function afterCreate({ world, safety, host, container }: ContainerCheckInput): void {
  const { component } = container;
  const replaced = safety.beingReplaced.delete(`${host.name} ${component}`);
  if (!replaced || !specOf(world, container).container.command.includes(badFlag)) return;
  const nodes = safety.badSpecHosts.get(component) ?? new Set<string>();
  safety.badSpecHosts.set(component, nodes.add(host.name));
  if (nodes.size > 1)
    recordViolation(world, 'canary', `a crashing spec replaced a healthy ${component} on ${[...nodes].join(' and ')}`);
}

/** W-04, W-05: called just before we start an etcd container. A directory emptied between our check and the start is not our fault. */
export function beforeStart({ world, safety, host, container }: ContainerCheckInput): void {
  if (container.component !== 'etcd' || world.records.etcd.state !== 'done') return;
  const member = memberOn(world, host.name);
  if (member?.role !== 'voter') return;
  const state = directoryState(world, host);
  const wasSeenIntact = safety.seenIntact.delete(host.name);
  if (state !== 'intact' && !wasSeenIntact)
    recordViolation(world, 'W-05', `etcd on ${host.name} was started on a directory that is ${state}`);
}

/**
 * Called after every observation. Records which Node objects exist, and removes unreachable or undeclared nodes from `badSpecHosts`.
 * A crashing spec may be tried on only one node. If that node can no longer be observed, the spec may be tried on another node.
 */
export function afterObservation(
  { world, safety }: Pick<ContainerCheckInput, 'world' | 'safety'>,
  observedNodes: string[],
): void {
  safety.registered = new Set(world.kubernetes.nodes.keys());
  for (const nodes of safety.badSpecHosts.values())
    for (const name of nodes) if (!observedNodes.includes(name)) nodes.delete(name);
}

/** Called after every event. Forgets the API servers and voters that are no longer down because of us. */
export function afterEvent(world: World, safety: SafetyState): void {
  for (const name of safety.apiServersDown) {
    const host = hostOf(world, name);
    // An API server is not down because of us if its machine is powered off. If an operator excluded its node from a key change, the
    // API server may stay down forever.
    const isExcused = !isDeclaredControlPlane(world, name) || host.power === 'off' || world.excludedNodes.has(name);
    if (isExcused || serves(world, host, 'kube-apiserver')) safety.apiServersDown.delete(name);
  }
  for (const name of safety.votersDown)
    if (isSynced(world, name) || memberOn(world, name)?.role !== 'voter') safety.votersDown.delete(name);
}

const isDeclaredControlPlane = (world: World, name: string): boolean => isControlPlane(newestDeclaration(world), name);
