import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { join, basename, dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { run } from '../command.ts';
import { copyStore } from '../images/image-store.ts';
import { withLock } from '../lock.ts';
import { connectNode, deleteLink, linkExists, setLink } from '../network.ts';
import { silentProgress } from '../progress.ts';
import { applyNodeRoutes, readRoutes } from '../routes.ts';
import { machineKindOf, writeAtomically, freshPartialPath } from '../state.ts';
import type { NodeContext, LabPaths } from '../state.ts';
import { powerOffVirtualMachine } from '../virtual-machine/power.ts';
import { nodeFiles } from './files.ts';
import { bootMachine, removeMachineCgroups, initPid, killMachine, waitForServices } from './machine.ts';
import type { Machine } from './machine.ts';
import { runtimeForNodes } from './runtime.ts';

/** Name of the host's network interface that connects to a node: at most 15 characters, and different in each lab. */
export function linkName(labId: string, nodeName: string): string {
  return `ckv${labId}${createHash('sha256').update(nodeName).digest('hex').slice(0, 6)}`;
}

function machineOf({ lab, paths, node }: NodeContext, rootFileSystem: string): Machine {
  return {
    directory: paths.node(node.name),
    lower: rootFileSystem,
    cgroup: `${lab.cgroup}/${node.name}`,
    record: paths.record(`node-${node.name}`),
    log: paths.log(`node-${node.name}`),
    life: 'its own',
  };
}

/** The directories from which a node is created. */
export interface NodeSourceDirectories {
  /** The node's read-only root file system. */
  readonly rootFileSystem: string;
  /** The image store that provides the node's initial images. */
  readonly imageStore: string;
}

/**
 * Fills a node's disk, unless the disk is already complete. The marker file `machine-id` is written last, so that a half-filled disk is
 * filled again.
 */
export async function prepareDisk(
  { paths, node }: NodeContext,
  { rootFileSystem: lower, imageStore }: NodeSourceDirectories,
): Promise<void> {
  const markerFile = join(paths.node(node.name), 'machine-id');
  if (existsSync(markerFile)) return;
  rmSync(paths.node(node.name), { recursive: true, force: true });
  const disk = join(paths.node(node.name), 'disk');
  await copyStore(await linkableStore(imageStore, paths), disk);
  // The disk is mounted over /var/lib and would hide apt's package database, so copy the root file system's /var/lib onto the disk.
  if (machineKindOf(node).setup === 'as-installed') await run('cp', ['-an', `${lower}/var/lib/.`, disk]);
  writeAtomically(markerFile, randomBytes(16).toString('hex'));
}

/** Switches a node on and returns when its Docker, containerd and sshd answer. A node that is already on is not rebooted. */
export async function powerOn(context: NodeContext, rootFileSystem: string): Promise<void> {
  const { lab, paths, node } = context;
  const machine = machineOf(context, rootFileSystem);
  if (initPid(machine) === undefined || !(await linkExists(node.link))) {
    await killMachine(machine);
    await deleteLink(node.link);
    writeNodeFiles(context);
    const pid = await bootMachine(machine);
    await connectNode(lab, node, pid);
  } else {
    await setLink(node.link, 'up');
  }
  await waitForServices(machine, node.address);
  await applyNodeRoutes(context, readRoutes(paths));
}

function writeNodeFiles({ lab, paths, node }: NodeContext): void {
  const machineId = readFileSync(join(paths.node(node.name), 'machine-id'), 'utf8');
  const authorizedKey = readFileSync(`${paths.sshKey}.pub`, 'utf8');
  const caCertificate = readFileSync(paths.pki('ca.crt'), 'utf8');
  for (const file of nodeFiles({ lab, node, machineId, authorizedKey, caCertificate, runtime: runtimeForNodes() })) {
    writeAtomically(join(paths.node(node.name), 'files', file.path), file.text, file.mode);
  }
}

/** Simulates a power failure: takes the link down first, so that no dying process can close its connections, then kills every process. */
export async function powerOff(context: NodeContext): Promise<void> {
  if (initPid(machineOf(context, '')) !== undefined) await setLink(context.node.link, 'down');
  const machine = machineOf(context, '');
  await killMachine(machine);
  await deleteLink(context.node.link);
}

/** Removes a node completely: processes, link, cgroups and disk. Returns the paths that could not be removed. */
export async function destroyNode(context: NodeContext): Promise<string[]> {
  const machine = machineOf(context, '');
  await (context.node.machine ? powerOffVirtualMachine(context) : killMachine(machine));
  await deleteLink(context.node.link);
  const busyCgroups = await removeMachineCgroups(machine);
  for (let attempts = 0; ; attempts++) {
    try {
      rmSync(machine.directory, { recursive: true, force: true });
      return busyCgroups;
    } catch (error) {
      if (attempts === 20) return [...busyCgroups, `${machine.directory}: ${String(error)}`];
      await sleep(100);
    }
  }
}

/**
 * Returns a path to the image store that is on the same file system as the lab's directory. The nodes share the store's layers through
 * hard links, which can't cross file systems. A store on another file system is copied once, to `.images` next to the lab's directory.
 */
async function linkableStore(store: string, { directory }: LabPaths): Promise<string> {
  if (statSync(store).dev === statSync(directory).dev) return store;
  const copy = join(dirname(directory), '.images', basename(store));
  mkdirSync(dirname(copy), { recursive: true });
  await withLock(`${copy}.lock`, silentProgress(), async () => {
    if (existsSync(copy)) return;
    const partial = freshPartialPath(copy);
    await run('cp', ['-a', store, partial]);
    renameSync(partial, copy);
  });
  return copy;
}
