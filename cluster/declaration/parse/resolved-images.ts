import { defaultsOf, newestDefaultsGeneration } from '../defaults.ts';
import { parseImageReference, mirrored } from '../image-reference.ts';
import { defaultImages, imageNames } from '../images.ts';
import type { ImageName, Images } from '../images.ts';
import type { Finding } from '../problems/problem.ts';
import type { PodNetwork } from '../schema/schema.ts';
import { minorOf, parseVersion } from '../versions/versions.ts';

export type ImageSettings = { registry_mirror?: string; require_digests: boolean } & Partial<Record<ImageName, string>>;

/**
 * Resolves every image of a cluster. A declared image takes precedence. Otherwise the default image is used, with its registry replaced
 * by the mirror if a mirror is declared. `flannel` is present only for that network. Without an override, `pause` is present only with a
 * mirror and from generation 3 on, since the container runtime has a default of its own.
 */
export function resolveImages(
  kubernetesVersion: string,
  settings: ImageSettings,
  { network = 'none', defaults = newestDefaultsGeneration }: { network?: PodNetwork; defaults?: number } = {},
): Images {
  const { registry_mirror } = settings;
  const images = defaultImages(kubernetesVersion);
  for (const name of imageNames) {
    const override = settings[name];
    if (override !== undefined) images[name] = override;
    else if (registry_mirror !== undefined) images[name] = mirrored(images[name], registry_mirror);
  }
  const { 'cni-plugins': cniPlugins, flannel, pause, ...required } = images;
  // The defaults of `cni-plugins` and `pause` have no digest, so they are left out if digests are required.
  const mayUseDefaults = !settings.require_digests;
  const mirrorsPause = registry_mirror !== undefined && defaultsOf(defaults).pauseImage === 'from the mirror';
  return {
    ...required,
    ...((settings['cni-plugins'] !== undefined || mayUseDefaults) && { 'cni-plugins': cniPlugins }),
    ...(network === 'flannel' && { flannel }),
    ...((settings.pause !== undefined || (mayUseDefaults && mirrorsPause)) && { pause }),
  };
}

/**
 * Checks a resolved image. Reports a missing digest if digests are required, and a Kubernetes image whose minor version differs from the
 * declared version.
 */
export function resolvedImageFinding(
  name: ImageName,
  image: string,
  { kubernetesVersion, requireDigests }: { kubernetesVersion: string; requireDigests: boolean },
): Finding | undefined {
  const { tag, digest } = parseImageReference(image) ?? {};
  if (requireDigests && digest === undefined)
    return {
      code: 'digest-required',
      got: image.slice(0, 80),
      want: `${image.slice(0, 100)}@sha256:…`,
      hint: 'digest required: images.require_digests is true',
    };
  if (!name.startsWith('kube')) return undefined;
  const tagged = parseVersion(tag ?? '');
  const declared = parseVersion(kubernetesVersion);
  if (tagged === undefined || declared === undefined || minorOf(tagged) === minorOf(declared)) return undefined;
  return {
    code: 'image-version',
    want: `an image of Kubernetes ${minorOf(declared)}, to match kubernetes_version`,
    hint: 'all Kubernetes images must have the same minor version: change kubernetes_version instead',
  };
}
