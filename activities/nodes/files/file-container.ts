import { createHash } from 'node:crypto';
import type Docker from 'dockerode';
import { cniProgramDirectory } from '../../../cluster/components/specs/cni.ts';
import { rotatedLog } from '../docker/container-request.ts';
import {
  awaitContainerExit,
  createContainer,
  inspectContainer,
  tailContainerLog,
  removeContainer,
  startContainer,
} from '../docker/container-calls.ts';
import type { Engine } from '../docker/engine.ts';
import { dockerFailed } from '../node-errors.ts';
import { fileContainerName } from '../docker/container-names.ts';
import { damagedExitCode, hostPrefix, publishScript, fileSetRoots } from './publish-script.ts';

export interface FileContainerOptions {
  /** The container's image. We use the rivers image, because it has a POSIX shell and coreutils. */
  image: string;
  cluster: string;
  /**
   * Extra directories to mount, e.g. etcd's data directory. The directories of the components' files (`fileSetRoots`) are always mounted.
   */
  directories: string[];
}

const digestLabel = 'cke.files';

/** Time limit for one run of the container. A slow disk may take a long time to sync. */
const runTimeoutMilliseconds = 60_000;

/**
 * Ensures that the file container exists and is up to date, and returns its id. We read and write a node's files through this container's
 * mounts. The container runs only briefly, to publish uploaded files (move them into place) or to do another file operation.
 */
export async function ensureFileContainer(engine: Engine, options: FileContainerOptions): Promise<string> {
  const existing = await inspectContainer(engine, fileContainerName);
  const request = fileContainerRequest(options);
  if (existing !== undefined) {
    if (existing.labels[digestLabel] === request.Labels?.[digestLabel]) return existing.id;
    await removeContainer(engine, existing.id, 'running too');
  }
  return (await createContainer(engine, fileContainerName, request)).id;
}

export function fileContainerRequest({
  image,
  cluster,
  directories,
}: FileContainerOptions): Docker.ContainerCreateOptions {
  const request: Docker.ContainerCreateOptions = {
    Image: image,
    Entrypoint: ['/bin/sh', '-c'],
    Cmd: [publishScript],
    User: '0:0',
    HostConfig: {
      // Uses the host's network, since creating a network namespace would take most of the container's run time. The script uses no
      // network.
      NetworkMode: 'host',
      LogConfig: rotatedLog,
      RestartPolicy: { Name: 'no' },
      // If Docker runs with `selinux-enabled`, `z` relabels our directories, so that the components' containers can read them.
      Binds: [
        ...[...fileSetRoots, ...directories].map((path) => `${path}:${hostPrefix}${path}:rw,z`),
        `${cniProgramDirectory}:${hostPrefix}${cniProgramDirectory}:ro`,
      ],
    },
  };
  const digest = createHash('sha256').update(JSON.stringify(request)).digest('hex');
  return { ...request, Labels: { 'cke.cluster': cluster, 'cke.component': fileContainerName, [digestLabel]: digest } };
}

/**
 * Runs the container once and waits until it exits. If the container is already running, waits for that run first. Returns `damaged` if
 * the script's last integrity check of the published files found damaged files, and they have not been reinstalled since; otherwise
 * returns `sound`. If the script fails, throws CkeError DockerFailed with the script's output.
 */
export async function runFileContainer(engine: Engine, id: string): Promise<'sound' | 'damaged'> {
  // A run that another Temporal worker started may have missed the files that we just uploaded, so the container has to run again.
  while ((await startContainer(engine, id)) === 'already-running')
    await awaitContainerExit(engine, id, runTimeoutMilliseconds);
  const code = await awaitContainerExit(engine, id, runTimeoutMilliseconds);
  if (code === 0) return 'sound';
  if (code === damagedExitCode) return 'damaged';
  const logTail = await tailContainerLog(engine, id, 3);
  throw dockerFailed(engine.target, 'publish files', `exit code ${code}: ${logTail.join(' | ')}`);
}
