import { createHash } from 'node:crypto';
import type Docker from 'dockerode';
import { cniProgramDirectory } from '../../cluster/components/cni.ts';
import { rotatedLog } from './container-request.ts';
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
import { fileContainerName } from './our-names.ts';
import { damagedCode, hostPrefix, publishScript, setRoots } from './publish-script.ts';

export interface FileContainerOptions {
  /** The image of rivers, which has a POSIX shell and coreutils. */
  image: string;
  cluster: string;
  /** Directories to mount in addition to the roots of file sets, e.g. the directory of etcd's data. */
  directories: string[];
}

const digestLabel = 'cke.files';

/** Milliseconds for one run: a slow disk may take long to sync. */
const runMilliseconds = 60_000;

/**
 * Creates the container through which files are installed. The container only runs while files are published. Returns the container's id.
 */
export async function ensureFileContainer(engine: Engine, options: FileContainerOptions): Promise<string> {
  const standing = await inspectContainer(engine, fileContainerName);
  const request = fileContainerRequest(options);
  if (standing !== undefined) {
    if (standing.labels[digestLabel] === request.Labels?.[digestLabel]) return standing.id;
    await removeContainer(engine, standing.id, 'running too');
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
      // `z`: with `selinux-enabled` Docker labels our directories, so that containers of components can read them.
      Binds: [
        ...[...setRoots, ...directories].map((path) => `${path}:${hostPrefix}${path}:rw,z`),
        `${cniProgramDirectory}:${hostPrefix}${cniProgramDirectory}:ro`,
      ],
    },
  };
  const digest = createHash('sha256').update(JSON.stringify(request)).digest('hex');
  return { ...request, Labels: { 'cke.cluster': cluster, 'cke.component': fileContainerName, [digestLabel]: digest } };
}

/**
 * Runs the container once, after any run that is under way, and waits for its end. Returns `damaged` if the last check found damaged files
 * that were not installed again since. Throws CkeError DockerFailed with the script's message.
 */
export async function runFileContainer(engine: Engine, id: string): Promise<'sound' | 'damaged'> {
  // A run that another worker started may have missed our pending files, so the container has to run again.
  while ((await startContainer(engine, id)) === 'already-running') await awaitContainer(engine, id, runMilliseconds);
  const code = await awaitContainer(engine, id, runMilliseconds);
  if (code === 0) return 'sound';
  if (code === damagedCode) return 'damaged';
  const said = await lastLines(engine, id, 3);
  throw dockerFailed(engine.target, 'publish files', `exit code ${code}: ${said.join(' | ')}`);
}
