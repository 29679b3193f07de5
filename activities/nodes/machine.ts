import type Docker from 'dockerode';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeConnection } from './ssh/connection.ts';
import {
  awaitContainerExit,
  createContainer,
  inspectContainer,
  tailContainerLog,
  removeContainer,
  startContainer,
} from './docker/container-calls.ts';
import type { Engine } from './docker/engine.ts';
import { dockerFailed } from './node-errors.ts';

/** Operations on a node's host, as opposed to its containers. The methods throw CkeError when the SSH login or a Docker call fails. */
export interface NodeHost {
  /** Returns the kernel's boot id, which changes at every boot. */
  bootId(): Promise<string>;
  /** Reboots the machine with `systemctl reboot`. Returns when systemd has accepted the request. */
  reboot(): Promise<void>;
}

const containerName = 'cke-reboot';

/**
 * Milliseconds to wait for `systemctl reboot`. A timeout counts as success: systemd answers before it stops anything, so a missing answer
 * means that the shutdown has begun.
 */
const rebootRequestMilliseconds = 20_000;

/**
 * Creates a `NodeHost`. It reboots the machine from a privileged container, because the SSH user might not be root. `image` must contain a
 * shell and chroot, as the rivers image does.
 */
export function createNodeHost(connection: NodeConnection, engine: Engine, image: string): NodeHost {
  return {
    bootId: async () => (await connection.run('cat /proc/sys/kernel/random/boot_id')).trim(),
    async reboot() {
      const leftover = await inspectContainer(engine, containerName);
      if (leftover) await removeContainer(engine, leftover.id, 'running too');
      const { id } = await createContainer(engine, containerName, rebootContainerOptions(image));
      await startContainer(engine, id);
      const code = await awaitContainerExit(engine, id, rebootRequestMilliseconds).catch(exitCodeZeroIfNoAnswer);
      const output = code === 0 ? [] : await tailContainerLog(engine, id, 3);
      // Removal may fail because Docker is already shutting down. The next call of `reboot` then removes the container.
      await removeContainer(engine, id, 'running too').catch(() => undefined);
      if (code === 0) return;
      throw dockerFailed(engine.target, 'reboot the machine', `exit code ${code}: ${output.join(' | ')}`);
    },
  };
}

function exitCodeZeroIfNoAnswer(error: unknown): number {
  if (error instanceof CkeError && error.complaint.remedy === 'retry') return 0;
  throw error;
}

function rebootContainerOptions(image: string): Docker.ContainerCreateOptions {
  return {
    Image: image,
    Entrypoint: ['chroot', '/proc/1/root'],
    Cmd: ['systemctl', 'reboot'],
    User: '0:0',
    HostConfig: { Privileged: true, PidMode: 'host', NetworkMode: 'host', RestartPolicy: { Name: 'no' } },
  };
}
