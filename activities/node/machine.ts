import type Docker from 'dockerode';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeConnection } from './connection.ts';
import {
  awaitContainer,
  createContainer,
  inspectContainer,
  lastLines,
  removeContainer,
  startContainer,
} from './container-calls.ts';
import type { Engine } from './engine.ts';
import { dockerFailed } from './node-errors.ts';

/** The machine of a node, outside of its containers. Throws CkeError as a login and as Docker does. */
export interface NodeHost {
  /** The kernel's boot id; each boot has a new one. */
  bootId(): Promise<string>;
  /** Reboots the machine with `systemctl reboot`. Returns when systemd has accepted the request. */
  reboot(): Promise<void>;
}

const containerName = 'cke-reboot';

/**
 * Milliseconds to wait for `systemctl reboot`. systemd answers before it stops anything, so a timeout means that the shutdown cut the
 * answer off.
 */
const agreeMilliseconds = 20_000;

/**
 * Runs a command in a privileged container, since our user may not be root. `image` needs a shell and chroot; the image of rivers has
 * both.
 */
export function createMachine(connection: NodeConnection, engine: Engine, image: string): NodeHost {
  return {
    bootId: async () => (await connection.run('cat /proc/sys/kernel/random/boot_id')).trim(),
    async reboot() {
      const standing = await inspectContainer(engine, containerName);
      if (standing) await removeContainer(engine, standing.id, 'running too');
      const { id } = await createContainer(engine, containerName, rebootRequest(image));
      await startContainer(engine, id);
      const code = await awaitContainer(engine, id, agreeMilliseconds).catch(isCutOff);
      const said = code === 0 ? [] : await lastLines(engine, id, 3);
      // Docker may be shutting down already. Then the next reboot removes the container.
      await removeContainer(engine, id, 'running too').catch(() => undefined);
      if (code === 0) return;
      throw dockerFailed(engine.target, 'reboot the machine', `exit code ${code}: ${said.join(' | ')}`);
    },
  };
}

function isCutOff(error: unknown): number {
  if (error instanceof CkeError && error.complaint.remedy === 'retry') return 0;
  throw error;
}

function rebootRequest(image: string): Docker.ContainerCreateOptions {
  return {
    Image: image,
    Entrypoint: ['chroot', '/proc/1/root'],
    Cmd: ['systemctl', 'reboot'],
    User: '0:0',
    HostConfig: { Privileged: true, PidMode: 'host', NetworkMode: 'host', RestartPolicy: { Name: 'no' } },
  };
}
