import type { Fence } from '../../../activities/fence.ts';
import type { FileSet } from '../../../activities/nodes/files/file-set.ts';
import type { NodeDocker } from '../../../activities/nodes/docker/docker.ts';
import { fileContainerName } from '../../../activities/nodes/docker/container-names.ts';
import type { NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { filesDigest } from '../../../activities/components/render-files.ts';
import type { LimitedNodeAccess, NodeAccess, NodeLookup } from '../../../activities/nodes/node-lookup.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { shouldRunComponent } from '../../../cluster/components/component-spec.ts';
import type { ComponentSpec } from '../../../cluster/components/spec.ts';
import { wantedSpec } from '../../../cluster/components/rollout/wanted-spec.ts';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { departedNode } from '../../../cluster/declaration/enrolled.ts';
import { nodeNamed } from '../../../cluster/declaration/nodes.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { checkStopApproved, checkTeardownApproved } from '../properties/approval-properties.ts';
import type { Run } from './calls.ts';
import { create, findContainer, start, stop } from '../model/engine.ts';
import { parseInstalledSet } from '../model/file-sets.ts';
import { directoryState } from '../model/observe.ts';
import { hostOf, recordViolation, type Host, type ModelContainer } from '../model/world.ts';
import { afterCreate, beforeStart, beforeStop } from '../properties/properties.ts';
import type { Simulation } from '../simulation.ts';
import { checkVersionSkew } from '../properties/version-properties.ts';

/** Lets the real activities act on the model's hosts, through the same interfaces as on real hosts. */
export function modelNodeLookup(simulation: Simulation, run: Run): NodeLookup {
  const { world, specCache } = simulation;
  const limitedAccess = (
    declaration: Declaration,
    node: NodeDeclaration,
    specTextOf: (component: Component) => string,
  ): LimitedNodeAccess => {
    const host = hostOf(world, node.name);
    const docker = modelDocker({ simulation, run, host, specTextOf }) as NodeDocker;
    return {
      declaration,
      node,
      docker,
      files: modelFiles(simulation, run, host) as unknown as LimitedNodeAccess['files'],
    };
  };
  const declarationOf = ({ revision }: NodeMandate) => {
    const declaration = world.declarations[revision - 1];
    if (declaration === undefined) throw stalePlanError(`there is no revision ${revision}`);
    return declaration;
  };
  const departed = async (mandate: NodeMandate): Promise<LimitedNodeAccess> => {
    const declaration = declarationOf(mandate);
    const known = world.records.nodes?.[mandate.node];
    if (known === undefined) throw stalePlanError(`${mandate.node} is not on record`);
    if (nodeNamed(declaration, mandate.node))
      throw stalePlanError(`${mandate.node} is still declared, so it must not be cleaned up`);
    return limitedAccess(declaration, departedNode(mandate.node, known), throwNoSpecWanted);
  };
  const fullAccess = (declaration: Declaration, node: NodeDeclaration): NodeAccess => {
    const wanted = (component: Component) => {
      const specInput = wantedSpec({ declaration, observation: world, node }, component);
      if (specInput === undefined) throw stalePlanError(`${node.name} has no membership`);
      return specInput;
    };
    return {
      ...limitedAccess(declaration, node, (component) =>
        shouldRunComponent(declaration, node, component) ? specCache.textOf(wanted(component)) : throwNoSpecWanted(),
      ),
      pull: async () => undefined,
      openLocalPort: async () => 'nobody listens',
      // A stub, because the simulation's random schedules never request a reboot.
      machine: { bootId: async () => 'b-1', reboot: async () => undefined },
      preflight: async () => [],
      wanted: async (component) => specCache.specOf(wanted(component)),
    };
  };
  return {
    departed,
    declaredOrDeparted: async (mandate) => {
      const declaration = declarationOf(mandate);
      const node = nodeNamed(declaration, mandate.node);
      return node === undefined ? departed(mandate) : limitedAccess(declaration, node, throwNoSpecWanted);
    },
    ofMember: async (mandate) => {
      const declaration = declarationOf(mandate);
      return fullAccess(declaration, nodeNamed(declaration, mandate.node) ?? (await departed(mandate)).node);
    },
    declared: async (mandate) => {
      const declaration = declarationOf(mandate);
      const node = nodeNamed(declaration, mandate.node);
      if (node === undefined) throw stalePlanError(`${mandate.node} is not in revision ${mandate.revision}`);
      return fullAccess(declaration, node);
    },
  };
}

function throwNoSpecWanted(): string {
  throw stalePlanError('no spec is wanted for this component on this node');
}

function stalePlanError(message: string): CkeError {
  return new CkeError({ code: 'StalePlan', message, remedy: 'never' });
}

interface DockerInput {
  simulation: Simulation;
  run: Run;
  host: Host;
  specTextOf: (component: Component) => string;
}

/** Docker on one host. Reads return immediately; a call that changes something waits until the simulation schedules it. */
function modelDocker({ simulation, run, host, specTextOf }: DockerInput): Partial<NodeDocker> {
  const { world, safety, calls } = simulation;
  const find = (id: string) => findContainer(host, id);
  const effect = <T>(what: string, act: () => T) =>
    calls.effect({
      what: `${what} on ${host.name}`,
      run,
      host,
      act,
      ...(what === 'stop etcd' && { delay: 'none' as const }),
    });
  return {
    hasImage: () => Promise.resolve(true),
    list: () => calls.read(host, () => [...host.containers.values()].map(toListEntry)),
    removeImage: () => Promise.resolve('in-use'),
    inspect: (idOrName) =>
      calls.read(host, () => {
        if (idOrName === fileContainerName) return host.hasFileContainer === 'yes' ? fileContainer : undefined;
        return toInspectResult(find(idOrName));
      }),
    create: ({ name, labels }) =>
      effect(`create ${name}`, () => {
        const component = name as Component;
        const created = create(world, host, { name: component, labels, spec: labels['cke.spec'] ?? '' });
        const container = find(created.id);
        if (created.outcome === 'created' && container) afterCreate({ world, safety, host, container });
        return created;
      }),
    start: (id) =>
      effect(`start ${find(id)?.component ?? id}`, () => {
        const container = find(id);
        if (container === undefined) return 'gone';
        if (container.state === 'running' || container.state === 'restarting') return 'already-running';
        beforeStart({ world, safety, host, container });
        checkVersionSkew({ world, host, container, decision: run.decision });
        container.restarts = 0;
        const answer = start(world, host, container);
        if (answer !== 'started')
          throw dockerFailed(`${container.component} on ${host.name}: bind source path does not exist`);
        return 'started';
      }),
    stop: (id) =>
      effect(`stop ${find(id)?.component ?? id}`, () => {
        const container = find(id);
        if (container === undefined) return 'gone';
        const wanted = wantedSpecTextOf(specTextOf, container);
        beforeStop({ world, safety, host, container, run }, wanted);
        checkStopApproved({ world, host, container, decision: run.decision }, wanted);
        if (container.state === 'exited' || container.state === 'created') return 'already-stopped';
        stop(world, host, container, 'us');
        return 'stopped';
      }),
    remove: (id) =>
      id === fileContainer.id
        ? effect('remove the file container', () => removeFileContainer(host))
        : effect(`remove ${find(id)?.component ?? id}`, () => {
            const container = find(id);
            if (container === undefined) return 'gone';
            if (container.state === 'running')
              throw dockerFailed(`${container.component} on ${host.name} is running and cannot be removed`);
            host.containers.delete(container.component);
            return 'removed';
          }),
  };
}

const fileContainer = {
  id: 'file-container',
  name: fileContainerName,
  image: 'model',
  labels: {},
  state: 'created' as const,
  exitCode: 0,
  restarts: 0,
};

function removeFileContainer(host: Host): 'removed' {
  host.hasFileContainer = 'no';
  return 'removed';
}

function wantedSpecTextOf(
  specTextOf: (component: Component) => string,
  { component }: ModelContainer,
): string | undefined {
  try {
    return specTextOf(component);
  } catch {
    return undefined;
  }
}

function dockerFailed(message: string): CkeError {
  return new CkeError({ code: 'DockerFailed', message, remedy: 'retry' });
}

function toInspectResult(container: ModelContainer | undefined) {
  if (container === undefined) return undefined;
  const { id, component, labels, state, exitCode, restarts } = container;
  const startedAt = new Date(container.startedAt * 1000).toISOString();
  return { id, name: component, image: 'model', labels, state, startedAt, exitCode, restarts };
}

function toListEntry({ id, component, labels, state, exitCode }: ModelContainer) {
  return { id, name: component, image: 'model', labels, state, exitCode, upSeconds: 0 };
}

function modelFiles({ world, safety, calls }: Simulation, run: Run, host: Host) {
  const checkDirectory = () => {
    const state = directoryState(world, host);
    if (state === 'intact') safety.seenIntact.add(host.name);
    else safety.seenIntact.delete(host.name);
    return state;
  };
  return {
    readManifest: (spec: ComponentSpec) =>
      calls.read(host, () => {
        if (world.files === 'simulated') return host.fileSets.get(spec.component);
        return { certificates: [], digest: filesDigest(spec) };
      }),
    damage: () => calls.read(host, () => []),
    stat: async () => ({ state: 'file' }),
    resolvConf: () => calls.read(host, () => '/etc/resolv.conf'),
    runtime: async () => ({ init: 'systemd', files: [] }),
    installFileSet: (set: FileSet) =>
      calls.effect({
        what: `install the files of ${set.component} on ${host.name}`,
        run,
        host,
        act: () => {
          const component = set.component as Component;
          if ((host.fileSets.get(component)?.epoch ?? 0) > set.by.epoch) throw filesFencedError(set);
          host.fileSets.set(component, parseInstalledSet(set));
          return { generation: set.manifest.digest };
        },
      }),
    directoryState: () => calls.read(host, checkDirectory),
    removeFileSets: () =>
      calls.effect({
        what: `remove files on ${host.name}`,
        run,
        host,
        act: () => {
          checkTeardownApproved({ world, decision: run.decision }, host.name, 'files were removed');
          host.fileSets.clear();
        },
      }),
    renamePath: ({ from }: { from: string }) =>
      calls.effect({
        what: `put ${from} on ${host.name} into the trash`,
        run,
        host,
        act: () => {
          const name = from.split('/').at(-1) ?? '';
          const disk = host.directories.get(name);
          if (disk && world.etcd.members.some(({ memberId }) => memberId === disk.memberId))
            recordViolation(
              world,
              'W-01',
              `the directory of the member on ${host.name} was moved to the trash while the member was still listed`,
            );
          host.directories.delete(name);
        },
      }),
    makeDirectories: (directories: { path: string }[]) =>
      calls.effect({
        what: `make data directory on ${host.name}`,
        run,
        host,
        act: () => {
          for (const { path } of directories) {
            const name = path.split('/').at(-1) ?? '';
            if (!host.directories.has(name))
              host.directories.set(name, { content: 'empty', memberId: '', token: '', index: 0, emptied: 'no' });
          }
        },
      }),
  };
}

function filesFencedError({ component, by }: FileSet): CkeError {
  const message = `the files of ${component} were installed by a newer operation than ${by.epoch}`;
  return new CkeError({ code: 'Fenced', message, remedy: 'never' });
}

/** Models the fencing check against the management etcd: an activity with an older epoch is refused (E-02). */
export function modelFence({ world }: Simulation): Fence {
  return {
    mayAct: async ({ epoch }) => {
      if (epoch === world.epoch) return;
      throw new CkeError({ code: 'Fenced', message: `epoch ${epoch} is older than ${world.epoch}`, remedy: 'never' });
    },
  };
}
