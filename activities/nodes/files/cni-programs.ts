import type Docker from 'dockerode';
import { cniProgramDirectory } from '../../../cluster/components/specs/cni.ts';
import {
  awaitContainerExit,
  createContainer,
  tailContainerLog,
  removeContainer,
  startContainer,
} from '../docker/container-calls.ts';
import { rotatedLog } from '../docker/container-request.ts';
import type { Engine } from '../docker/engine.ts';
import { dockerFailed } from '../node-errors.ts';
import { hostPrefix } from './publish-script.ts';

const containerName = 'cke-cni-programs';

/** Time limit for copying the programs (about 80 MB). It allows for a slow disk. */
const copyTimeoutMs = 120_000;

/**
 * Copies the programs that the node lacks. Each program is copied to a temporary name, synced, and then hard-linked to its final name.
 * Unlike a rename, a hard link can't overwrite a program that a network add-on has installed during the copy.
 */
export const cniProgramScript = `set -eu
umask 022
cd ${cniProgramDirectory}
to=${hostPrefix}${cniProgramDirectory}
stands() { [ -e "$1" ] || [ -L "$1" ]; }
for program in *; do
  next=$to/.$program.next~
  stands "$to/$program" && continue
  cp "$program" "$next"
  sync "$next"
  ln "$next" "$to/$program" || stands "$to/$program"
  rm "$next"
done
`;

/** Copies the CNI programs to the node with a short-lived container. The programs have the same path in the image as on the node. */
export async function installCniPrograms(engine: Engine, image: string): Promise<void> {
  const { id, outcome } = await createContainer(engine, containerName, copyContainerOptions(image));
  if (outcome === 'exists') {
    await removeContainer(engine, id, 'running too');
    return installCniPrograms(engine, image);
  }
  try {
    await startContainer(engine, id);
    const code = await awaitContainerExit(engine, id, copyTimeoutMs);
    if (code === 0) return;
    const logTail = await tailContainerLog(engine, id, 3);
    throw dockerFailed(engine.target, 'install CNI programs', `exit code ${code}: ${logTail.join(' | ')}`);
  } finally {
    await removeContainer(engine, id, 'running too');
  }
}

function copyContainerOptions(image: string): Docker.ContainerCreateOptions {
  return {
    Image: image,
    Entrypoint: ['/bin/sh', '-c'],
    Cmd: [cniProgramScript],
    User: '0:0',
    HostConfig: {
      NetworkMode: 'host',
      LogConfig: rotatedLog,
      // Disables SELinux confinement, so that the node's programs do not have to be relabelled.
      SecurityOpt: ['label=disable'],
      Binds: [`${cniProgramDirectory}:${hostPrefix}${cniProgramDirectory}:rw`],
    },
  };
}
