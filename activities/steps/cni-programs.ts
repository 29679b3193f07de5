import { cniProgramDirectory, declaredCniPrograms } from '../../cluster/components/cni.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeMandate } from '../contracts/mandates.ts';
import type { Fence } from '../fence.ts';
import type { NodeAccess } from './node-lookup.ts';

interface CniInstallInput {
  nodeAccess: NodeAccess;
  fence: Fence;
  mandate: NodeMandate;
}

/**
 * Installs the CNI programs if the node lacks a required program. `loopback` is always required, because every pod needs it. The programs
 * named in the node's declared CNI configuration are required too. If the configuration names no program, a failed image pull is ignored,
 * because network add-ons install their own programs.
 */
export async function ensureCniPrograms({ nodeAccess, fence, mandate }: CniInstallInput): Promise<void> {
  const { declaration, node, docker, files } = nodeAccess;
  const image = declaration.images['cni-plugins'];
  if (image === undefined) return;
  const declared = declaredCniPrograms({ declaration, node });
  // `files` reaches the node's disk through a helper container. If an older release created that container, it does not mount the CNI
  // directory, so `prepare` must recreate it.
  if ((await files.stat(cniProgramDirectory)).state === 'absent') {
    await fence.mayAct(mandate);
    await files.prepare();
  }
  const missing = await missingCniPrograms(nodeAccess, ['loopback', ...declared]);
  if (missing.length === 0) return;
  await fence.mayAct(mandate);
  try {
    if (!(await docker.hasImage(image))) await nodeAccess.pull(image);
  } catch (error) {
    if (!isImageUnavailable(error)) throw error;
    if (declared.length === 0) return;
    throw missingProgramsError({ node: node.name, missing, error });
  }
  await fence.mayAct(mandate);
  await files.installCniPrograms(image);
}

async function missingCniPrograms({ files }: NodeAccess, programs: string[]): Promise<string[]> {
  const states = await Promise.all(programs.map((program) => files.stat(`${cniProgramDirectory}/${program}`)));
  return programs.filter((_, index) => states[index]?.state === 'absent');
}

function isImageUnavailable(error: unknown): error is CkeError {
  return error instanceof CkeError && ['ImageMissing', 'RegistryRefused'].includes(error.complaint.code);
}

function missingProgramsError({
  node,
  missing,
  error,
}: {
  node: string;
  missing: string[];
  error: CkeError;
}): CkeError {
  const { complaint } = error;
  const programs = missing.join(', ');
  return new CkeError({
    ...complaint,
    message: `${node} has no ${programs} in ${cniProgramDirectory}, and the image with the CNI programs can't be pulled: ${complaint.message}`,
    fix: `set images.cni-plugins to an image that ${node} can pull, or put ${programs} into ${cniProgramDirectory} of ${node}`,
  });
}
