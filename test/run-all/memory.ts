import { freemem } from 'node:os';
import { availableMemory } from 'node:process';
import { tryRun } from '../../lab/command.ts';

const gibibyte = 2 ** 30;

/** A test run needs up to 5 GiB for its files, and about as much again for its processes. */
const neededBytes = 12 * gibibyte;

/**
 * Mounts a tmpfs on an empty directory, for speed: Docker, etcd and Vault flush every write, and deleting a used lab takes a minute on
 * some disks. No test depends on the flushes, because a lab simulates a power failure by killing processes. Without enough memory, or
 * without the right to mount, the directory stays on the disk.
 */
export async function tryMountTmpfs(directory: string): Promise<void> {
  // `freemem` ignores a container's memory limit, and `availableMemory` ignores how much memory the host has left.
  if (Math.min(freemem(), availableMemory()) < neededBytes) return;
  await tryRun('mount', ['-t', 'tmpfs', '-o', `size=${neededBytes},mode=755`, 'cke-test', directory]);
}

/** Unmounts the tmpfs of `tryMountTmpfs`, if there is one. */
export async function unmountTmpfs(directory: string): Promise<void> {
  await tryRun('umount', ['--lazy', directory]);
}
