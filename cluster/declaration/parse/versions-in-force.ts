import { mirrored, versionOfImage } from '../image-reference.ts';
import { defaultImages } from '../images.ts';
import { isMapping, type Mapping } from '../mapping.ts';
import { minorOf } from '../versions/versions.ts';

/** The versions that were stored when the cluster's declaration was accepted. */
export interface VersionsInForce {
  /** Exact version of Kubernetes. */
  kubernetesVersion: string;
  /**
   * Tag of the etcd image that was paired with this Kubernetes version, e.g. `v3.7.4`. Older releases of this program stored no tag;
   * the current default tag then applies.
   */
  etcd?: string;
}

/**
 * Adds the cluster's versions to a document that does not specify them. etcd keeps its minor version until `kubernetes_version` changes,
 * even if this release pairs that Kubernetes version with another etcd minor version. An unrequested etcd upgrade could be irreversible,
 * because an older etcd may be unable to read data that a newer etcd has written.
 */
export function withVersions(document: Mapping, { kubernetesVersion, etcd }: VersionsInForce): Mapping {
  const versioned =
    'kubernetes_version' in document ? document : { ...document, kubernetes_version: kubernetesVersion };
  if (etcd === undefined || versioned['kubernetes_version'] !== kubernetesVersion) return versioned;
  const images = versioned['images'] ?? {};
  const defaultImage = defaultImages(kubernetesVersion).etcd;
  const storedImage = defaultImage.replace(/:[^:]+$/u, `:${etcd}`);
  if (!isMapping(images) || 'etcd' in images || isSameMinor(defaultImage, storedImage)) return versioned;
  const { registry_mirror: mirror } = images;
  return {
    ...versioned,
    images: { ...images, etcd: typeof mirror === 'string' ? mirrored(storedImage, mirror) : storedImage },
  };
}

function isSameMinor(...images: [string, string]): boolean {
  const [one, other] = images.map(versionOfImage).map((version) => version && minorOf(version));
  return one === other;
}
