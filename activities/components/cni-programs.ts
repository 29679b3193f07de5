import { cniProgramDirectory, declaredCniPrograms } from '../../cluster/components/specs/cni.ts';
import { criSocketOf } from '../../cluster/components/specs/kubelet-config.ts';
import { optionsOf } from '../../cluster/declaration/pools.ts';
import { runtimeOf } from '../../cluster/nodes/needs/cgroup-driver.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { Fence } from '../fence.ts';
import type { NodeAccess } from '../nodes/node-lookup.ts';

interface CniInstallInput {
  nodeAccess: NodeAccess;
  fence: Fence;
  mandate: NodeMandate;
}

/**
 * Like `ensureCniPrograms`, for a node that is not Ready yet. A network add-on may bring the programs itself, but only once the kubelet
 * runs. So if the node's CNI configuration names no program, a failed pull returns `missing` instead of throwing.
 */
export async function tryCniPrograms(input: CniInstallInput): Promise<'missing' | undefined> {
  try {
    await ensureCniPrograms(input);
    return undefined;
  } catch (error) {
    const { declaration, node } = input.nodeAccess;
    if (!isImageUnavailable(error) || declaredCniPrograms({ declaration, node }).length > 0) throw error;
    // CRI-O sets up the loopback interface itself.
    return runtimeOf(criSocketOf(optionsOf(declaration, node).kubelet)) === 'containerd' ? 'missing' : undefined;
  }
}

/**
 * Installs the CNI programs if the node lacks `loopback`, which every pod needs, or a program that its CNI configuration names.
 * @throws CkeError ImageMissing or RegistryRefused, with the missing programs, if their image can't be pulled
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
