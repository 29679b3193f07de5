import type { Component } from '../../../cluster/components/component.ts';
import { isControlPlane, nodeNamed } from '../../../cluster/declaration/nodes.ts';
import { minorOf, type Version } from '../../../cluster/declaration/versions/versions.ts';
import type { Decision } from '../calls/calls.ts';
import { minorsAhead, versionOf } from '../model/versions.ts';
import { recordViolation, type Host, type ModelContainer, type World } from '../model/world.ts';

interface ContainerStart {
  world: World;
  host: Host;
  container: ModelContainer;
  decision: Decision | undefined;
}

interface RunningComponent {
  host: string;
  /** True if the node is no longer declared as a control plane. No clients are sent to its API server. */
  isDeparting: boolean;
  component: Component;
  version: Version;
}

/**
 * Property P7 (docs/reference/rules.md): the version of a container that is about to start must be compatible with every container that is running
 * or restarting. Ignores machines that were off when the plan was made, and undeclared machines that are unreachable or have no record.
 */
export function checkVersionSkew({ world, host, container, decision }: ContainerStart): void {
  const version = versionOf(world, container);
  if (version === undefined || decision === undefined) return;
  for (const other of runningComponents(world, decision)) {
    if (other.host === host.name && other.component === container.component) continue;
    const broken = ruleBroken(container.component, version, other);
    if (broken !== undefined) recordViolation(world, broken, skewViolationText({ host, container }, version, other));
  }
  const { clusterVersion } = world.etcd;
  if (container.component === 'etcd' && clusterVersion && minorsAhead(clusterVersion, version) > 0)
    recordViolation(
      world,
      'S-04',
      `etcd ${minorOf(version)} was started on ${host.name} on data of ${minorOf(clusterVersion)}`,
    );
}

function skewViolationText(
  { host, container }: Pick<ContainerStart, 'host' | 'container'>,
  version: Version,
  other: RunningComponent,
): string {
  const whatStarted = `${container.component} ${minorOf(version)} was started on ${host.name}`;
  return `${whatStarted} beside ${other.component} ${minorOf(other.version)} on ${other.host}`;
}

/** Checks the version skew between API servers (S-01), between them and other components (S-02), and between etcd members (S-05). */
function ruleBroken(component: Component, version: Version, other: RunningComponent): string | undefined {
  if (component === 'etcd' || other.component === 'etcd') {
    const apart = component === other.component ? Math.abs(minorsAhead(version, other.version)) : 0;
    return apart > 1 ? 'S-05' : undefined;
  }
  if (component === 'kube-apiserver' && other.component === 'kube-apiserver')
    return Math.abs(minorsAhead(version, other.version)) > 1 ? 'S-01' : undefined;
  if (component === 'kube-apiserver')
    return componentSkewViolation(other.component, minorsAhead(version, other.version));
  if (other.component === 'kube-apiserver' && !other.isDeparting)
    return componentSkewViolation(component, minorsAhead(other.version, version));
  return undefined;
}

const maxMinorsBehind: Partial<Record<Component, number>> = {
  'kube-controller-manager': 1,
  'kube-scheduler': 1,
  kubelet: 3,
  'kube-proxy': 3,
};

/** `behind` is the number of minors by which the component is older than an API server. It is negative if the component is newer. */
function componentSkewViolation(component: Component, behind: number): string | undefined {
  const maxBehind = maxMinorsBehind[component];
  return maxBehind !== undefined && (behind < 0 || behind > maxBehind) ? 'S-02' : undefined;
}

/** Running and restarting containers. Reachable nodes that are being removed are included, because they still write to the same etcd. */
function runningComponents(world: World, { declaration, powered }: Decision): RunningComponent[] {
  return [...world.hosts.values()].flatMap((host) => {
    if (host.power === 'off' || !powered.has(host.name)) return [];
    const declared = nodeNamed(declaration, host.name) !== undefined;
    if (!declared && (host.link === 'cut' || world.records.nodes?.[host.name] === undefined)) return [];
    return [...host.containers.values()].flatMap((container): RunningComponent[] => {
      if (container.state !== 'running' && container.state !== 'restarting') return [];
      const version = versionOf(world, container);
      const isDeparting = !isControlPlane(declaration, host.name);
      return version === undefined ? [] : [{ host: host.name, isDeparting, component: container.component, version }];
    });
  });
}
