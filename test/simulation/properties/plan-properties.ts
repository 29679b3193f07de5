import { componentsOf } from '../../../cluster/components/component-spec.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { wantedSpec } from '../../../cluster/components/rollout/wanted-spec.ts';
import { isSettledSpec } from '../../../cluster/components/specs/etcd.ts';
import { controlPlaneNames } from '../../../cluster/declaration/nodes.ts';
import type { Observation } from '../../../cluster/observation.ts';
import type { Plan } from '../../../cluster/plan.ts';
import { nodesOf, type Step } from '../../../cluster/reconcile/step.ts';
import { voters } from '../model/etcd.ts';
import { badFlag } from '../model/fleet.ts';
import { directoryState } from '../model/observe.ts';
import { serves } from '../model/serving.ts';
import { hostOf, isReachable, newestDeclaration, recordViolation, specOf } from '../model/world.ts';
import type { Host, World } from '../model/world.ts';
import type { SpecCache } from '../spec-cache.ts';

interface PlanCheckInput {
  world: World;
  specCache: SpecCache;
  plan: Plan;
  observation: Observation;
}

/** Checks the properties that every plan must have, whether or not it is carried out. */
export function checkPlan({ world, specCache, plan, observation }: PlanCheckInput): void {
  for (const step of plan.steps) {
    const unseen = nodesOf(step).filter(
      (name) => (observation.nodes[name] ?? observation.departing?.[name]?.seen)?.state !== 'observed',
    );
    if (unseen.length > 0 && !stepsNotNeedingObservedNode.includes(step.kind))
      recordViolation(world, 'P10', `${step.kind} is planned on ${unseen.join(', ')}, which could not be observed`);
    if (step.disruption === 'restart') checkRestartsOnlyHealthy(world, step, observation);
  }
  const disruptiveSteps = plan.steps.filter(stopsEtcdOrApiServer);
  if (disruptiveSteps.length > 1)
    recordViolation(
      world,
      'E-06',
      `${disruptiveSteps.map(({ kind }) => kind).join(' and ')} are planned for the same round`,
    );
  const isDone = plan.steps.length + plan.blockers.length + plan.waits.length + (plan.pending ?? []).length === 0;
  const difference = isDone ? whyNotConverged(world, specCache) : undefined;
  if (difference !== undefined)
    recordViolation(world, 'converged', `the plan says that nothing is to be done, but ${difference}`);
}

/** These steps act through Kubernetes, etcd or commands on the Temporal worker's machine, so the node need not be observable. */
const stepsNotNeedingObservedNode: Step['kind'][] = [
  'update-node-attributes',
  'delete-node-object',
  'drain-node',
  'remove-etcd-member',
  'check-repair',
  'repair-machine',
  'postpone-repair',
];

const stopsEtcdOrApiServer = (step: Step): boolean =>
  step.disruption !== 'none' &&
  (step.kind === 'restart-etcd-member' || (step.kind === 'run-component' && step.component === 'kube-apiserver'));

/**
 * P10, A-01: a step may restart only a component that was observed healthy. Restarting an API server also requires that all other API
 * servers were observed healthy.
 */
function checkRestartsOnlyHealthy(world: World, step: Step, observation: Observation): void {
  if (step.kind !== 'run-component') return;
  const healthy = (name: string) => {
    const seen = observation.nodes[name];
    return seen?.state === 'observed' && seen.containers[step.component]?.health.state === 'healthy';
  };
  const notHealthy = nodesOf(step).filter((name) => !healthy(name));
  if (notHealthy.length > 0)
    recordViolation(
      world,
      'P10',
      `${step.component} on ${notHealthy.join(', ')} is planned for a restart, but was not observed healthy`,
    );
  if (step.component !== 'kube-apiserver') return;
  const peers = newestDeclaration(world).nodes.filter(
    ({ control_plane, name }) => control_plane && !nodesOf(step).includes(name) && !world.excludedNodes.has(name),
  );
  const unhealthy = peers.filter(({ name }) => !healthy(name));
  if (unhealthy.length > 0)
    recordViolation(
      world,
      'A-01',
      `an API server is to be replaced while the one on ${unhealthy.map(({ name }) => name).join(', ')} was not seen serving`,
    );
}

/** Describes how the true state still differs from the declaration. Returns undefined if there is no difference. */
export function whyNotConverged(world: World, specCache: SpecCache): string | undefined {
  const declaration = newestDeclaration(world);
  for (const node of declaration.nodes) {
    const host = hostOf(world, node.name);
    if (!isReachable(host)) return `${node.name} can't be reached`;
    for (const component of componentsOf(declaration, node)) {
      const wanted = wantedSpec({ declaration, observation: world, node }, component);
      if (wanted === undefined) return `${component} on ${node.name} has no recorded etcd membership`;
      if (host.containers.get(component)?.spec !== specCache.textOf(wanted))
        return `${component} on ${node.name} does not have the wanted spec`;
      if (!serves(world, host, component)) return `${component} on ${node.name} does not serve`;
    }
    const registered = world.kubernetes.nodes.get(node.name);
    if (registered === undefined) return `${node.name} is not registered`;
    if (registered.ready !== 'true') return `${node.name} is not Ready`;
    if (Object.entries(node.labels).some(([key, value]) => registered.labels[key] !== value))
      return `${node.name} lacks a label`;
  }
  const missing = declaration.nodes.filter(
    ({ control_plane, address }) => control_plane && !world.kubernetes.endpoints.ready.includes(address),
  );
  if (missing.length > 0) return `the endpoints lack ${missing.map(({ name }) => name).join(', ')}`;
  const unlisted = voters(world).filter(
    ({ node }) => !world.kubernetes.etcdEndpoints.ready.includes(addressOf(world, node)),
  );
  if (unlisted.length > 0) return `the endpoints of etcd lack ${unlisted.map(({ node }) => node).join(', ')}`;
  if (world.etcd.authentication !== 'enabled') return 'etcd has no authentication';
  return whyMembersDiffer(world);
}

/**
 * Like `whyNotConverged`, but ignores versions and etcd membership. Checks only rivers, labels, and that existing containers are
 * healthy. Voters are checked on undeclared nodes, too: a rejected removal leaves them their vote.
 */
export function whyUnrelatedWorkRemains(world: World, specCache: SpecCache): string | undefined {
  const declaration = newestDeclaration(world);
  const down = voters(world).find(({ node }) => isNeedlesslyDown(world, hostOf(world, node), 'etcd'));
  if (down) return `the voter on ${down.node} does not serve`;
  // If all control planes are being replaced, a change that a person rejected may keep the first new API server from being created.
  // All other work waits for that API server, so skip the remaining checks.
  if (!controlPlaneNames(declaration).some((name) => hostOf(world, name).containers.has('kube-apiserver')))
    return undefined;
  for (const node of declaration.nodes) {
    const host = hostOf(world, node.name);
    if (host.containers.get('rivers')?.spec !== specCache.textOf({ declaration, node, component: 'rivers' }))
      return `rivers on ${node.name} does not have the wanted spec`;
    const unhealthy = [...host.containers.keys()].find((component) => isNeedlesslyDown(world, host, component));
    if (unhealthy !== undefined) return `${unhealthy} on ${node.name} does not serve`;
    const labels = world.kubernetes.nodes.get(node.name)?.labels;
    if (labels && Object.entries(node.labels).some(([key, value]) => labels[key] !== value))
      return `${node.name} lacks a label`;
  }
  return undefined;
}

/**
 * Whether a container exists and does not serve, although it could. An etcd member that has lost its data can't. Neither can a container
 * that crashes on the bad flag: it needs a new spec, and the new spec may also contain a version upgrade that a person rejected.
 */
function isNeedlesslyDown(world: World, host: Host, component: Component): boolean {
  const container = host.containers.get(component);
  if (container === undefined || serves(world, host, component)) return false;
  if (component === 'etcd' && directoryState(world, host) !== 'intact') return false;
  // An undeclared voter stays down if its container would have to be recreated (`startVotersAwaitingRemoval`).
  const isUndeclared = !controlPlaneNames(newestDeclaration(world)).includes(host.name);
  if (component === 'etcd' && isUndeclared && !isSettledSpec(container.spec)) return false;
  return !specOf(world, container).container.command.includes(badFlag);
}

const addressOf = (world: World, node: string): string => hostOf(world, node).address;

function whyMembersDiffer(world: World): string | undefined {
  const wanted = controlPlaneNames(newestDeclaration(world));
  const voterNodes = voters(world).map(({ node }) => node);
  if (voterNodes.length !== world.etcd.members.length) return 'etcd still has a learner';
  if (wanted.toSorted().join() === voterNodes.toSorted().join()) return undefined;
  return `the voters are ${voterNodes.join(', ')}, but the declared control planes are ${wanted.join(', ')}`;
}

/** Describes a reachable node that still has our containers after leaving the cluster. Returns undefined if there is none. */
export function whyNodesRemain(world: World): string | undefined {
  const declared = newestDeclaration(world).nodes.map(({ name }) => name);
  const departed = [...world.hosts.values()].find(
    (host) => !declared.includes(host.name) && isReachable(host) && host.containers.size > 0,
  );
  return (
    departed && `${departed.name} has left, but still has containers: ${[...departed.containers.keys()].join(', ')}`
  );
}
