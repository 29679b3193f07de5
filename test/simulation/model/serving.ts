import type { Component } from '../../../cluster/components/component.ts';
import { controlPlanes } from '../../../cluster/declaration/nodes.ts';
import type { Health } from '../../../cluster/observation.ts';
import { hasQuorum, isSynced } from './etcd.ts';
import { hostOf, newestDeclaration, type Host, type World } from './world.ts';

/** Seconds that each component needs after its start to become healthy. */
const startUpSeconds: Record<Component, number> = {
  rivers: 0,
  'etcd-rivers': 0,
  etcd: 1,
  'vault-kms': 1,
  'kube-apiserver': 2,
  'kube-controller-manager': 1,
  'kube-scheduler': 1,
  kubelet: 1,
  'kube-proxy': 1,
};

/** The result that a health probe of this component would have. */
export function healthOf(world: World, host: Host, component: Component): Health {
  const container = host.containers.get(component);
  if (host.power === 'off' || container?.state !== 'running')
    return { state: 'unhealthy', because: container === undefined ? 'it is not there' : `it is ${container.state}` };
  if (world.now - container.startedAt < startUpSeconds[component])
    return { state: 'unhealthy', because: 'it is starting' };
  const dependencyFailure = whyDependencyFails(world, host, component);
  return dependencyFailure === undefined ? { state: 'healthy' } : { state: 'unhealthy', because: dependencyFailure };
}

export const serves = (world: World, host: Host, component: Component): boolean =>
  healthOf(world, host, component).state === 'healthy';

function whyDependencyFails(world: World, host: Host, component: Component): string | undefined {
  if (component === 'etcd') return isSynced(world, host.name) ? undefined : 'it is not in sync';
  if (component !== 'kube-apiserver') return undefined;
  if (host.containers.get('etcd-rivers')?.state !== 'running') return 'etcd-rivers does not run';
  return hasQuorum(world) && world.etcd.leader !== undefined ? undefined : 'etcd does not answer';
}

/** The hosts of the declared control planes whose API server is healthy. */
export function servingApiServers(world: World): Host[] {
  return controlPlanes(newestDeclaration(world))
    .map(({ name }) => hostOf(world, name))
    .filter((host) => serves(world, host, 'kube-apiserver'));
}
