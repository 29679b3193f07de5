import { CkeError } from '../../cluster/errors.ts';
import type { Fence } from '../fence.ts';
import type { Mandate } from '../contracts/mandates.ts';
import { readLabels } from '../labels.ts';
import type { InspectedContainer, ListedContainer, NodeDocker } from '../node/docker.ts';

type Standing = Pick<InspectedContainer, 'image' | 'labels'>;

/** The previous image, for the label of the new container. If the image does not change, the old label's value is kept. */
export function previousImage(standing: Standing | undefined, image: string): string | undefined {
  if (standing === undefined) return undefined;
  return standing.image === image ? readLabels(standing.labels).previousImage : standing.image;
}

/**
 * The image that is not needed any more after a replacement: the present and the previous image are kept, and the third newest is removed.
 * That image is ours, since a label of our container names it. Undefined while any of our containers on the node uses it, or has it as the
 * previous image in a label.
 */
export function needlessImage(standing: Standing | undefined, listed: readonly ListedContainer[]): string | undefined {
  const oldest = standing && readLabels(standing.labels).previousImage;
  const isKept = (one: Pick<ListedContainer, 'image' | 'labels'>) =>
    one.image === oldest || readLabels(one.labels).previousImage === oldest;
  return oldest === undefined || listed.some(isKept) ? undefined : oldest;
}

interface Dropping {
  docker: Pick<NodeDocker, 'list' | 'removeImage'>;
  fence: Fence;
  mandate: Mandate;
  /** The container that was replaced. */
  standing: Standing | undefined;
}

/** Removes the unneeded image, if there is one. A failure only costs disk space, since the component already runs. */
export async function dropNeedlessImage({ docker, fence, mandate, standing }: Dropping): Promise<void> {
  if (standing === undefined || readLabels(standing.labels).previousImage === undefined) return;
  try {
    const image = needlessImage(standing, await docker.list());
    if (image === undefined) return;
    await fence.mayAct(mandate);
    await docker.removeImage(image);
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
  }
}
