import { cniProgramDirectory, declaredCniPrograms } from '../../cluster/components/cni.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeMandate } from '../contracts/mandates.ts';
import type { Fence } from '../fence.ts';
import type { NodePlace } from './places.ts';

interface Bringing {
  place: NodePlace;
  fence: Fence;
  mandate: NodeMandate;
}

/**
 * Installs CNI programs on a node that lacks `loopback`, which every pod needs, or a program that its declared CNI configuration names. If
 * no program is declared, a failed pull of the image is ignored, since network add-ons install their own programs.
 */
export async function bringCniPrograms({ place, fence, mandate }: Bringing): Promise<void> {
  const { declaration, node, docker, files } = place;
  const image = declaration.images['cni-plugins'];
  if (image === undefined) return;
  const declared = declaredCniPrograms({ declaration, node });
  // The file container of an older release does not mount the directory.
  if ((await files.stat(cniProgramDirectory)).state === 'absent') {
    await fence.mayAct(mandate);
    await files.prepare();
  }
  const missing = await missingOf(place, ['loopback', ...declared]);
  if (missing.length === 0) return;
  await fence.mayAct(mandate);
  try {
    if (!(await docker.hasImage(image))) await place.pull(image);
  } catch (error) {
    if (!isOutOfReach(error)) throw error;
    if (declared.length === 0) return;
    throw withoutPrograms({ node: node.name, missing, error });
  }
  await fence.mayAct(mandate);
  await files.installCniPrograms(image);
}

async function missingOf({ files }: NodePlace, programs: string[]): Promise<string[]> {
  const states = await Promise.all(programs.map((program) => files.stat(`${cniProgramDirectory}/${program}`)));
  return programs.filter((_, index) => states[index]?.state === 'absent');
}

function isOutOfReach(error: unknown): error is CkeError {
  return error instanceof CkeError && ['ImageMissing', 'RegistryRefused'].includes(error.complaint.code);
}

function withoutPrograms({ node, missing, error }: { node: string; missing: string[]; error: CkeError }): CkeError {
  const { complaint } = error;
  const programs = missing.join(', ');
  return new CkeError({
    ...complaint,
    message: `${node} has no ${programs} in ${cniProgramDirectory}, and the image with the CNI programs can't be had: ${complaint.message}`,
    fix: `name an image that ${node} can pull in images.cni-plugins, or put ${programs} into ${cniProgramDirectory} of ${node}`,
  });
}
