import type { Component } from '../../../cluster/components/component.ts';
import { startMember, type MemberStart } from './etcd-process.ts';
import { handleEtcdExit } from './etcd.ts';
import { badFlag } from './fleet.ts';
import { logTrace, specOf, type Host, type ModelContainer, type World } from './world.ts';

/** Finds a container by name or id, as `docker inspect` does. */
export function findContainer(host: Host, idOrName: string): ModelContainer | undefined {
  return [...host.containers.values()].find(({ id, component }) => id === idOrName || component === idOrName);
}

interface CreateContainerInput {
  name: Component;
  labels: Record<string, string>;
  spec: string;
}

/** Creates a container, unless the host already has a container with that name. */
export function create(
  world: World,
  host: Host,
  { name, labels, spec }: CreateContainerInput,
): { outcome: 'created' | 'exists'; id: string } {
  const existing = host.containers.get(name);
  if (existing !== undefined) return { outcome: 'exists', id: existing.id };
  world.nextId += 1;
  const id = `c${world.nextId}`;
  host.containers.set(name, {
    id,
    component: name,
    state: 'created',
    startedAt: 0,
    labels,
    spec,
    restarts: 0,
    exitCode: 0,
    log: [],
    stoppedBy: 'nobody',
    filesAtStart: undefined,
    registered: 'no',
  });
  return { outcome: 'created', id };
}

/** Starts the container's process. If the process exits immediately, Docker restarts it later according to its restart policy. */
export function start(world: World, host: Host, container: ModelContainer): 'started' | 'no mount source' {
  const outcome = launchProcess(world, host, container);
  container.startedAt = world.now;
  container.registered = 'no';
  container.stoppedBy = 'nobody';
  const files = host.fileSets.get(container.component);
  if (container.filesAtStart !== undefined && container.filesAtStart !== files)
    container.restartedWithNewFilesAt = world.now;
  container.filesAtStart = files;
  if (outcome.state === 'no directory') return 'no mount source';
  if (outcome.state === 'up') container.state = 'running';
  else crashContainer(world, host, container, outcome.message);
  return 'started';
}

function launchProcess(world: World, host: Host, container: ModelContainer): MemberStart {
  const spec = specOf(world, container);
  if (spec.container.command.includes(badFlag)) return { state: 'ends', message: `unknown flag: ${badFlag}` };
  return container.component === 'etcd' ? startMember(world, host, spec) : { state: 'up' };
}

/** Simulates the container's process exiting with an error. */
export function crashContainer(world: World, host: Host, container: ModelContainer, message: string): void {
  const restart = specOf(world, container).container.restart === 'always';
  Object.assign(container, { state: restart ? 'restarting' : 'exited', exitCode: 1, log: [message] });
  if (container.component === 'etcd') handleEtcdExit(world, host);
}

/** Simulates `docker stop`. Docker does not restart a container that was stopped this way. */
export function stop(world: World, host: Host, container: ModelContainer, by: 'us' | 'a person'): void {
  Object.assign(container, { state: 'exited', exitCode: 137, stoppedBy: by });
  if (container.component === 'etcd') handleEtcdExit(world, host);
}

/** Docker restarts crashed containers. The real Docker backs off more each time; the model retries every 2 s. */
export function tickEngine(world: World, host: Host): void {
  for (const container of host.containers.values()) {
    if (container.state !== 'restarting' || world.now - container.startedAt < 2) continue;
    container.restarts += 1;
    start(world, host, container);
  }
}

export function powerOff(world: World, host: Host): void {
  if (host.power === 'off') return;
  host.power = 'off';
  for (const container of host.containers.values()) {
    if (container.state === 'running' && container.component === 'etcd') handleEtcdExit(world, host);
  }
  logTrace(world, `${host.name} is powered off`);
}

/** At boot, Docker restarts the containers that were running and whose restart policy is `always`. */
export function powerOn(world: World, host: Host): void {
  if (host.power === 'on') return;
  host.power = 'on';
  logTrace(world, `${host.name} is powered on`);
  for (const container of host.containers.values()) {
    if (container.state !== 'running' && container.state !== 'restarting') continue;
    container.restarts = 0;
    if (specOf(world, container).container.restart === 'always') start(world, host, container);
    else Object.assign(container, { state: 'exited', exitCode: 137 });
  }
}
