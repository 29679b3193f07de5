import { kubernetesMinorFacts } from './versions/minors.ts';

/** The images that a cluster needs. The `rivers` image is also used for etcd-rivers. */
export const imageNames = [
  'etcd',
  'rivers',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
  'kubelet',
  'coredns',
  'unbound',
  'unbound-exporter',
  'vault-kms',
  'cni-plugins',
  'flannel',
  'pause',
] as const;

export type ImageName = (typeof imageNames)[number];

/** Images that a cluster may be without; `resolveImages` says when. */
type OptionalImageName = 'cni-plugins' | 'flannel' | 'pause';

export type Images = Record<Exclude<ImageName, OptionalImageName>, string> & Partial<Record<OptionalImageName, string>>;

/** The default images for an exact Kubernetes version (`1.34.4`). Each is used unless the declaration overrides it. */
export function defaultImages(kubernetesVersion: string): Record<ImageName, string> {
  const { etcd, coredns } = kubernetesMinorFacts(kubernetesVersion);
  const kubernetes = (component: string) => `registry.k8s.io/${component}:v${kubernetesVersion}`;
  return {
    etcd: `quay.io/coreos/etcd:${etcd}`,
    rivers: 'haproxy:3.0.25',
    'kube-apiserver': kubernetes('kube-apiserver'),
    'kube-controller-manager': kubernetes('kube-controller-manager'),
    'kube-scheduler': kubernetes('kube-scheduler'),
    'kube-proxy': kubernetes('kube-proxy'),
    kubelet: `ghcr.io/siderolabs/kubelet:v${kubernetesVersion}`,
    coredns: `registry.k8s.io/coredns/coredns:${coredns}`,
    unbound: 'ghcr.io/cybozu/unbound:1.25.2.1',
    'unbound-exporter': 'ghcr.io/cybozu/unbound_exporter:0.5.0.4',
    'vault-kms': 'ghcr.io/falcosuessgott/vault-kubernetes-kms:v1.4.0',
    'cni-plugins': 'rancher/hardened-cni-plugins:v1.9.1-build20260903',
    flannel: 'ghcr.io/flannel-io/flannel:v0.28.11',
    pause: 'registry.k8s.io/pause:3.10',
  };
}
