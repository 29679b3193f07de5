import { createHash } from 'node:crypto';
import type { IssuedCertificate } from '../../cluster/certificates/certificate.ts';
import { specText, type ComponentSpec } from '../../cluster/components/spec.ts';
import { memoByIdentity } from '../../cluster/memo.ts';
import type { Mandate } from '../../cluster/reconcile/mandates.ts';

/** The Docker labels on our containers. Operators read them, and we compare them with the desired spec. They contain no secrets. */
const label = {
  cluster: 'cke.cluster',
  component: 'cke.component',
  epoch: 'cke.epoch',
  revision: 'cke.revision',
  digest: 'cke.digest',
  spec: 'cke.spec',
  certificates: 'cke.certificates',
  previousImage: 'cke.previous-image',
  cniPrograms: 'cke.cni-programs',
} as const;

interface LabelInput {
  mandate: Mandate;
  spec: ComponentSpec;
  certificates: IssuedCertificate[];
  /** The image that the component ran before. That image is kept on the node for a rollback. */
  previousImage?: string | undefined;
  /** Set for a kubelet whose node lacked the CNI programs when the kubelet was created. */
  cniPrograms?: 'missing' | undefined;
}

export function containerLabels({
  mandate,
  spec,
  certificates,
  previousImage,
  cniPrograms,
}: LabelInput): Record<string, string> {
  const text = specText(spec);
  return {
    [label.cluster]: mandate.cluster,
    [label.component]: spec.component,
    [label.epoch]: String(mandate.epoch),
    [label.revision]: String(mandate.revision),
    [label.digest]: specDigest(spec),
    [label.spec]: text,
    [label.certificates]: JSON.stringify(certificates),
    ...(previousImage !== undefined && { [label.previousImage]: previousImage }),
    ...(cniPrograms !== undefined && { [label.cniPrograms]: cniPrograms }),
  };
}

const specDigest = memoByIdentity((spec: ComponentSpec) =>
  createHash('sha256').update(specText(spec)).digest('hex').slice(0, 16),
);

export interface ParsedLabels {
  cluster: string | undefined;
  epoch: number;
  spec: string | undefined;
  certificates: IssuedCertificate[];
  previousImage: string | undefined;
  cniPrograms: string | undefined;
}

/** Parses the labels of a container. A container that we did not create has no spec label, and a missing spec counts as drift. */
export const readLabels = memoByIdentity((labels: Record<string, string>): ParsedLabels => ({
  cluster: labels[label.cluster],
  epoch: Number(labels[label.epoch] ?? 0),
  spec: labels[label.spec],
  certificates: certificatesOf(labels[label.certificates]),
  previousImage: labels[label.previousImage],
  cniPrograms: labels[label.cniPrograms],
}));

function certificatesOf(text: string | undefined): IssuedCertificate[] {
  try {
    const parsed: unknown = JSON.parse(text ?? '[]');
    return Array.isArray(parsed) ? (parsed as IssuedCertificate[]) : [];
  } catch {
    return [];
  }
}
