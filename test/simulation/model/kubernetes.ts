import { serves, servingApiServers } from './serving.ts';
import { kubeletVersionText, versionOf } from './versions.ts';
import { hostOf, newestDeclaration, type Host, type World } from './world.ts';
import { nodeNamed } from '../../../cluster/declaration/nodes.ts';

/** Simulates one second of kubelets and controllers: nodes register, get their pod CIDR, and become Ready or NotReady. */
export function tickKubernetes(world: World): void {
  if (servingApiServers(world).length === 0) return;
  for (const host of world.hosts.values()) register(world, host);
  const hasControllerManager = [...world.hosts.values()].some((host) => serves(world, host, 'kube-controller-manager'));
  for (const node of world.kubernetes.nodes.values()) {
    const host = hostOf(world, node.name);
    if (hasControllerManager) node.podCidr ??= `10.244.${[...world.hosts.keys()].indexOf(node.name)}.0/24`;
    const ready = serves(world, host, 'kubelet') && host.cniConfiguration !== undefined;
    node.ready = ready ? 'true' : 'false';
    node.readyMessage = ready ? 'kubelet is posting ready status' : 'cni plugin not initialized';
  }
}

/** A kubelet registers once after each start. */
function register(world: World, host: Host): void {
  const kubelet = host.containers.get('kubelet');
  if (kubelet === undefined || kubelet.registered === 'yes' || !serves(world, host, 'kubelet')) return;
  if (
    host.containers.get('rivers')?.state !== 'running' ||
    nodeNamed(newestDeclaration(world), host.name) === undefined
  )
    return;
  kubelet.registered = 'yes';
  const kubeletVersion = kubeletVersionText(versionOf(world, kubelet));
  const existing = world.kubernetes.nodes.get(host.name);
  if (existing !== undefined) {
    existing.kubeletVersion = kubeletVersion;
    return;
  }
  world.kubernetes.nodes.set(host.name, {
    name: host.name,
    ready: 'false',
    readyMessage: 'it has just registered',
    schedulable: 'yes',
    labels: {},
    annotations: {},
    taints: [],
    kubeletVersion,
  });
}
