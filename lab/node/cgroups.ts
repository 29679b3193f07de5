import { existsSync, mkdirSync, readFileSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const cgroupMountPoint = '/sys/fs/cgroup';

/** The cgroup version that this machine's kernel gives the nodes. */
export function cgroupVersion(): 1 | 2 {
  return existsSync(join(cgroupMountPoint, 'cgroup.controllers')) ? 2 : 1;
}

/** The machine's cgroup hierarchies: one directory on v2, one per controller on v1. */
function hierarchies(): string[] {
  if (cgroupVersion() === 2) return [cgroupMountPoint];
  return readFileSync('/proc/self/cgroup', 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split(':')[1] ?? '')
    .filter((controllers) => controllers !== '')
    .map((controllers) => join(cgroupMountPoint, controllers.replace(/^name=/, '')))
    .filter((directory) => existsSync(directory));
}

/** Creates a cgroup such as "cke-lab-1a2b3c/cp-1" in every hierarchy and returns its directories. */
export function makeCgroup(path: string): string[] {
  return hierarchies().map((hierarchy) => {
    let parent = hierarchy;
    for (const part of path.split('/')) {
      delegateControllers(parent);
      const directory = join(parent, part);
      mkdirSync(directory, { recursive: true });
      inheritCpuset(parent, directory);
      parent = directory;
    }
    return parent;
  });
}

/**
 * On v2, moves the parent process of a node's init out of the node's cgroup, because a cgroup that contains processes
 * can't delegate its controllers.
 */
export function moveInitParentOut(path: string, pid: number): void {
  if (cgroupVersion() === 1) return;
  for (const group of makeCgroup(join(dirname(path), 'outside')))
    writeFileSync(join(group, 'cgroup.procs'), String(pid));
}

/** On v2 a controller is available in a cgroup only if the parent cgroup delegates it. */
function delegateControllers(directory: string): void {
  const file = join(directory, 'cgroup.subtree_control');
  if (!existsSync(file)) return;
  for (const controller of readFileSync(join(directory, 'cgroup.controllers'), 'utf8').trim().split(' ')) {
    try {
      writeFileSync(file, `+${controller}`);
    } catch {
      // The host does not delegate this controller, so the node runs without it.
    }
  }
}

/** On v1 a new cpuset has no CPUs, and no process can join it until CPUs are assigned. */
function inheritCpuset(parent: string, directory: string): void {
  for (const name of ['cpuset.cpus', 'cpuset.mems']) {
    const file = join(directory, name);
    if (!existsSync(file) || existsSync(join(directory, 'cgroup.controllers'))) continue;
    if (readFileSync(file, 'utf8').trim() === '') writeFileSync(file, readFileSync(join(parent, name), 'utf8'));
  }
}

/** Removes a cgroup and the cgroups below it; returns the directories that are still busy after two seconds. */
export async function removeCgroup(path: string): Promise<string[]> {
  let busy: string[] = [];
  for (let attempts = 0; attempts < 40; attempts++) {
    busy = hierarchies()
      .map((hierarchy) => join(hierarchy, path))
      .filter((directory) => existsSync(directory) && !tryRemoveTree(directory));
    if (busy.length === 0) return [];
    await sleep(50);
  }
  return busy;
}

function tryRemoveTree(directory: string): boolean {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory() && !tryRemoveTree(join(directory, entry.name))) return false;
  }
  try {
    rmdirSync(directory);
    return true;
  } catch {
    return false;
  }
}

/** Processor time that a node has used so far, in milliseconds, or undefined when its cgroup is gone. */
export function processorMilliseconds(path: string): number | undefined {
  const v1 = join(cgroupMountPoint, 'cpuacct', path, 'cpuacct.usage');
  if (existsSync(v1)) return Number(readFileSync(v1, 'utf8')) / 1e6;
  const v2 = join(cgroupMountPoint, path, 'cpu.stat');
  const usage = existsSync(v2) ? /usage_usec (\d+)/.exec(readFileSync(v2, 'utf8'))?.[1] : undefined;
  return usage === undefined ? undefined : Number(usage) / 1e3;
}
