import { controlPlanes, isControlPlane } from '../../../cluster/declaration/nodes.ts';
import { crashContainer, powerOff, powerOn, stop } from '../model/engine.ts';
import { recordedDisk, handleEtcdExit, hasQuorum, voters } from '../model/etcd.ts';
import { directoryState } from '../model/observe.ts';
import { hostOf, newestDeclaration, logTrace, type Host, type World } from '../model/world.ts';
import { pick } from '../schedules.ts';

/** Injects one fault, selected by `choice`. */
export function injectFault(world: World, choice: number): void {
  const host = pick([...world.hosts.values()], choice >> 3);
  const running = [...host.containers.values()].filter(({ state }) => state === 'running');
  const container = running.length === 0 ? undefined : pick(running, choice >> 6);
  switch (choice % 8) {
    case 0:
      return powerOff(world, host);
    case 1:
      logTrace(world, `${host.name} is cut off`);
      host.link = 'cut';
      return;
    case 2:
    case 3:
      if (container === undefined) return;
      logTrace(world, `docker kill ${container.component} on ${host.name}`);
      return stop(world, host, container, 'a person');
    case 4:
      if (container === undefined) return;
      logTrace(world, `docker rm -f ${container.component} on ${host.name}`);
      stop(world, host, container, 'a person');
      host.containers.delete(container.component);
      return;
    case 5:
      if (container === undefined) return;
      logTrace(world, `the process of ${container.component} on ${host.name} dies`);
      return crashContainer(world, host, container, 'segmentation fault');
    case 6:
      if (!world.kubernetes.nodes.delete(host.name)) return;
      return logTrace(world, `kubectl delete node ${host.name}`);
    default:
      return emptyEtcdDirectory(world, host);
  }
}

/**
 * Empties an etcd directory without the manager's knowledge. Only a minority of the voters may be affected, because nothing can save a
 * cluster that has lost a majority of its disks.
 */
function emptyEtcdDirectory(world: World, host: Host): void {
  const disk = recordedDisk(world, host);
  if (disk === undefined || disk.content === 'empty' || world.records.etcd.state !== 'done') return;
  const alreadyLost = [...world.hosts.values()].filter(
    (other) => other !== host && directoryState(world, other) !== 'intact' && recordedDisk(world, other),
  );
  const tolerableLosses = Math.floor((voters(world).length - 1) / 2);
  if (alreadyLost.length >= tolerableLosses) return;
  logTrace(world, `the etcd directory of ${host.name} is emptied`);
  disk.emptied = 'while running';
  const container = host.containers.get('etcd');
  if (container?.state !== 'running' || host.power === 'off') handleEtcdExit(world, host);
}

export function restoreHost(world: World, choice: number): void {
  const host = pick([...world.hosts.values()], choice);
  powerOn(world, host);
  host.link = 'up';
}

/** The declared control planes that have a recorded etcd member but have lost its data. */
export function lostMembers(world: World): string[] {
  const { etcd } = world.records;
  if (etcd.state !== 'done') return [];
  return controlPlanes(newestDeclaration(world))
    .map(({ name }) => name)
    .filter(
      (name) => etcd.memberships[name]?.state === 'settled' && directoryState(world, hostOf(world, name)) !== 'intact',
    );
}

/** Whether etcd has no quorum, and a voter that is no longer declared as a control plane has lost its data. */
export function lostQuorumWithLeavingVoter(world: World): boolean {
  const leavingWithoutData = voters(world).filter(
    ({ node }) =>
      !isControlPlane(newestDeclaration(world), node) && directoryState(world, hostOf(world, node)) !== 'intact',
  );
  return leavingWithoutData.length > 0 && !hasQuorum(world);
}
