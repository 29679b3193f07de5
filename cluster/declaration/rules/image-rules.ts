import type { DeclarationParts } from '../declaration.ts';
import { imageNames } from '../images.ts';
import { resolveImages, resolvedImageFinding } from '../parse/resolved-images.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';

/** Checks that images match the declared Kubernetes version, and have a digest if `require_digests` is set. Rule D-09. */
export function imageProblems({
  fields: { kubernetes_version, images, secrets_encryption, network = 'none' },
}: DeclarationParts): Problem[] {
  if (kubernetes_version === undefined || images === undefined) return [];
  const resolved = resolveImages(kubernetes_version, images, { network });
  const context = { kubernetesVersion: kubernetes_version, requireDigests: images.require_digests };
  const used = imageNames.filter((name) => name !== 'vault-kms' || secrets_encryption?.provider === 'kms');
  return used.flatMap((name) => {
    const image = resolved[name];
    const finding = image && resolvedImageFinding(name, image, context);
    return finding ? [problemAt(['images', name], image, finding)] : [];
  });
}
