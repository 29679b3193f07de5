import { olderKubernetes, currentVersions, previousVersions } from '../versions.ts';
import type { KubernetesProgram, ToolName } from '../versions.ts';
import { conformanceImages } from './conformance-images.ts';
import { publishedImages } from './published-images.ts';
import type { ImageRecipe } from './published-images.ts';

/** The sandbox image of pods. It is only in the registry, under several tags; a node's runtime pulls the tag that it wants. */
export const pauseImage = 'registry.k8s.io/pause:3.10';

export const debianImage = 'cke.lab/debian:12';
export const busyboxImage = 'cke.lab/busybox:1';

/** Recipe that imitates a published image. The lab builds only the image's main program. */
const publishedImageRecipe = (
  image: keyof typeof publishedImages,
  { name, tool, forPods = 'no' }: { name: string; tool: ToolName; forPods?: ImageRecipe['forPods'] },
): ImageRecipe => ({
  name,
  facts: publishedImages[image],
  programs: { [publishedImages[image].program]: tool },
  forPods,
});

/** Recipe for an image with one program, where no other detail of the image matters. */
const singleProgramRecipe = (name: string, program: string, tool: ToolName): ImageRecipe => ({
  name,
  facts: { root: 'distroless', program, user: '0', directory: '/', entrypoint: [program] },
  programs: { [program]: tool },
  forPods: 'yes',
});

/** The images of one Kubernetes version. `programOf` maps a Kubernetes program to the lab's tool name for that version. */
const kubernetesImages = (version: string, programOf: (name: KubernetesProgram) => ToolName): ImageRecipe[] => [
  ...(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'] as const).map((name) =>
    publishedImageRecipe(name, { name: `registry.k8s.io/${name}:v${version}`, tool: programOf(name) }),
  ),
  publishedImageRecipe('kubelet', { name: `ghcr.io/siderolabs/kubelet:v${version}`, tool: programOf('kubelet') }),
];

const etcdImage = (version: string, programs: Record<'etcd' | 'etcdctl' | 'etcdutl', ToolName>): ImageRecipe => ({
  ...publishedImageRecipe('etcd', { name: `quay.io/coreos/etcd:v${version}`, tool: programs.etcd }),
  programs: {
    '/usr/local/bin/etcd': programs.etcd,
    '/usr/local/bin/etcdctl': programs.etcdctl,
    '/usr/local/bin/etcdutl': programs.etcdutl,
  },
});

/** The images that every lab has, except the plain Debian and BusyBox base images. */
export const imageRecipes: readonly ImageRecipe[] = [
  ...kubernetesImages(currentVersions.kubernetes, (name) => name),
  etcdImage(currentVersions.etcd, { etcd: 'etcd', etcdctl: 'etcdctl', etcdutl: 'etcdutl' }),
  {
    name: 'haproxy:3.0.25',
    facts: publishedImages.rivers,
    programs: {},
    arrange: [
      'mv /usr/sbin/haproxy /usr/local/sbin/',
      String.raw`printf '#!/bin/sh\nexec "$@"\n' >/usr/local/bin/docker-entrypoint.sh && chmod +x /usr/local/bin/docker-entrypoint.sh`,
    ],
    forPods: 'no',
  },
  publishedImageRecipe('coredns', { name: 'registry.k8s.io/coredns/coredns:v1.14.7', tool: 'coredns', forPods: 'yes' }),
  {
    name: 'ghcr.io/cybozu/unbound:1.25.2.1',
    facts: publishedImages.unbound,
    programs: {},
    arrange: ['mkdir -p /usr/local/unbound/sbin && mv /usr/sbin/unbound* /usr/local/unbound/sbin/'],
    forPods: 'yes',
  },
  publishedImageRecipe('unbound-exporter', {
    name: 'ghcr.io/cybozu/unbound_exporter:0.5.0.4',
    tool: 'cke-lab-unbound-exporter',
    forPods: 'yes',
  }),
  {
    name: 'rancher/hardened-cni-plugins:v1.9.1-build20260903',
    facts: publishedImages['cni-plugins'],
    programs: { '/flannel': 'flannel-cni' },
    packaged: { '/opt/cni/bin': '/usr/lib/cni' },
    arrange: ['mv /flannel /opt/cni/bin/'],
    forPods: 'no',
  },
  publishedImageRecipe('flannel', { name: 'ghcr.io/flannel-io/flannel:v0.28.11', tool: 'flanneld', forPods: 'yes' }),
  publishedImageRecipe('pause', { name: pauseImage, tool: 'cke-lab-pause', forPods: 'yes' }),
  singleProgramRecipe('cke.lab/echo:1', '/echo', 'cke-lab-echo'),
];

const previousEtcdImage = etcdImage(previousVersions.etcd, {
  etcd: `etcd-${previousVersions.etcd}`,
  etcdctl: `etcdctl-${previousVersions.etcd}`,
  etcdutl: `etcdutl-${previousVersions.etcd}`,
});

const olderImages = (versions: readonly (typeof olderKubernetes)[number][]): ImageRecipe[] => [
  ...versions.flatMap((version) => kubernetesImages(version, (name) => `${name}-${version}` as const)),
  previousEtcdImage,
];

/** For labs in which `kubectl top` has to work. */
const metricsServer: ImageRecipe = singleProgramRecipe(
  'registry.k8s.io/metrics-server/metrics-server:v0.8.0',
  '/metrics-server',
  'metrics-server',
);

/**
 * For labs whose Secrets are encrypted by Vault. The Go module of the published KMS plugin is not available, so the image holds our own
 * plugin, which takes the same flags.
 */
const vaultKms: ImageRecipe = publishedImageRecipe('vault-kms', {
  name: 'ghcr.io/falcosuessgott/vault-kubernetes-kms:v1.4.0',
  tool: 'vault-kubernetes-kms',
});

/**
 * Additional images for the nodes of some labs; built only when a lab asks for them. Users type these keys after `--images`; "too" means
 * "in addition to `imageRecipes`".
 */
export const moreImages = {
  /** The previous versions of Kubernetes and etcd, from which an upgrade starts. */
  'older too': olderImages([previousVersions.kubernetes]),
  /** Every older Kubernetes version that the lab can build, and the previous etcd. */
  'all older too': olderImages(olderKubernetes),
  /** The versions that release 0.1.0 of this program deployed. */
  'first release too': olderImages(['1.34.4']),
  'metrics-server too': [metricsServer],
  /** The KMS plugin, which encrypts Secrets through Vault. */
  'kms too': [vaultKms],
  /** The images of Kubernetes' conformance tests. */
  'conformance too': conformanceImages,
} as const satisfies Record<string, readonly ImageRecipe[]>;

/** The programs that are needed to build these images. */
export function toolsOf(recipes: readonly ImageRecipe[]): ToolName[] {
  return recipes.flatMap(({ programs }) => Object.values(programs));
}
