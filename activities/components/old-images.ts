import { CkeError } from '../../cluster/errors.ts';
import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { Fence } from '../fence.ts';
import type { InspectedContainer, ListedContainer } from '../nodes/docker/container-calls.ts';
import type { NodeDocker } from '../nodes/docker/docker.ts';
import { readLabels } from './container-labels.ts';

type ReplacedContainer = Pick<InspectedContainer, 'image' | 'labels'>;

/**
 * Returns the value for the new container's previous-image label: the replaced container's image. If both containers have the same image,
 * the replaced container's previous-image label is carried over.
 */
export function previousImage(replaced: ReplacedContainer | undefined, image: string): string | undefined {
  if (replaced === undefined) return undefined;
  return replaced.image === image ? readLabels(replaced.labels).previousImage : replaced.image;
}

/**
 * Returns the image that can be removed after a container was replaced. The current and the previous image are kept. The candidate is
 * the image before those two, which the replaced container's previous-image label names. The label proves that we used the image.
 * Returns undefined if any of our containers on the node still uses the image, or names it as its previous image.
 */
export function obsoleteImage(
  replaced: ReplacedContainer | undefined,
  listed: readonly ListedContainer[],
): string | undefined {
  const candidateImage = replaced && readLabels(replaced.labels).previousImage;
  const isKept = (one: Pick<ListedContainer, 'image' | 'labels'>) =>
    one.image === candidateImage || readLabels(one.labels).previousImage === candidateImage;
  return candidateImage === undefined || listed.some(isKept) ? undefined : candidateImage;
}

interface ImageCleanup {
  docker: Pick<NodeDocker, 'list' | 'removeImage'>;
  fence: Fence;
  mandate: Mandate;
  /** The container that was replaced. */
  replaced: ReplacedContainer | undefined;
}

/**
 * Removes the unneeded image, if there is one. A failure is ignored: the component is already running, and the image only takes up disk
 * space.
 */
export async function removeObsoleteImage({ docker, fence, mandate, replaced }: ImageCleanup): Promise<void> {
  if (replaced === undefined || readLabels(replaced.labels).previousImage === undefined) return;
  try {
    const image = obsoleteImage(replaced, await docker.list());
    if (image === undefined) return;
    await fence.mayAct(mandate);
    await docker.removeImage(image);
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
  }
}
