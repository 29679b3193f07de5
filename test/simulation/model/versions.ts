import { versionOfImage } from '../../../cluster/declaration/image-reference.ts';
import type { Version } from '../../../cluster/declaration/versions/versions.ts';
import { specOf } from './world.ts';
import type { ModelContainer, World } from './world.ts';

const versionByImage = new Map<string, Version | undefined>();

/** Cached, because there are few images and their versions are looked up constantly. */
export function cachedVersionOfImage(image: string): Version | undefined {
  if (!versionByImage.has(image)) versionByImage.set(image, versionOfImage(image));
  return versionByImage.get(image);
}

/** The image that a spec names. */
export const imageOf = (world: World, spec: string): string => specOf(world, { spec }).container.image;

/** The version that a container runs, taken from the image in its spec. */
export const versionOf = (world: World, { spec }: ModelContainer): Version | undefined =>
  cachedVersionOfImage(imageOf(world, spec));

/** Formats a version as a kubelet reports it: `v1.34.4`. */
export const kubeletVersionText = (version: Version | undefined): string =>
  version === undefined ? '' : `v${version.major}.${version.minor}.${version.patch}`;

/** The difference in minor versions, positive if the first version is newer. Major versions don't change in the model. */
export const minorsAhead = (one: Version, other: Version): number => one.minor - other.minor;
