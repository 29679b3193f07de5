import type { Component } from '../components/component.ts';
import type { CertificateKind } from './certificate.ts';

/** The holder of a certificate: a component on the nodes, the Temporal worker, people, or applications and webhooks in the cluster. */
export type Holder = Component | 'worker' | 'people' | 'applications' | 'webhooks';

export interface CertificateLocation {
  holder: Holder;
  /**
   * Where the certificate is kept. Each entry is a path on the node without the extension (`.crt`, `.key`), the path of a kubeconfig, or a
   * description in words.
   */
  locations: string[];
  /** `declared`: `certificates.lifetime_hours` sets the lifetime. `as asked`: the person who requests the certificate chooses it. */
  lifetime: 'declared' | '2 hours' | 'as asked';
}

const pki = '/etc/kubernetes/pki';

/** Where each kind of certificate is kept. The private keys on nodes are readable only by root, and every component reads them as root. */
export const certificateLocations: Record<CertificateKind, CertificateLocation> = {
  'etcd-server': locationOnNode('etcd', '/etc/etcd/pki/server'),
  'etcd-peer': locationOnNode('etcd', '/etc/etcd/pki/peer'),
  'apiserver-etcd-client': locationOnNode('kube-apiserver', `${pki}/apiserver-etcd-client`),
  'etcd-rivers': locationOnNode('etcd-rivers', '/etc/rivers/etcd-rivers/client'),
  'etcd-root': { holder: 'worker', locations: ['memory of the worker'], lifetime: '2 hours' },
  apiserver: locationOnNode('kube-apiserver', `${pki}/apiserver`),
  'apiserver-kubelet-client': locationOnNode('kube-apiserver', `${pki}/apiserver-kubelet-client`),
  'controller-manager': locationOnNode(
    'kube-controller-manager',
    '/etc/kubernetes/controller-manager/controller-manager',
    '/etc/kubernetes/controller-manager/kubeconfig',
  ),
  scheduler: locationOnNode(
    'kube-scheduler',
    '/etc/kubernetes/scheduler/scheduler',
    '/etc/kubernetes/scheduler/kubeconfig',
  ),
  kubelet: locationOnNode('kubelet', `${pki}/kubelet`, '/etc/kubernetes/kubelet/kubeconfig'),
  'kube-proxy': locationOnNode('kube-proxy', '/etc/kubernetes/proxy/kubeconfig'),
  'front-proxy': locationOnNode('kube-apiserver', `${pki}/aggregation`),
  webhook: { holder: 'webhooks', locations: ['Secret of the webhook’s Service'], lifetime: 'declared' },
  'etcd-user': { holder: 'applications', locations: ['output of cke-client'], lifetime: 'as asked' },
  admin: { holder: 'people', locations: ['kubeconfig that cke-client prints'], lifetime: 'as asked' },
  'vault-kms': locationOnNode('vault-kms', '/etc/kubernetes/vault-kms/client'),
};

function locationOnNode(holder: Component, ...locations: string[]): CertificateLocation {
  return { holder, locations, lifetime: 'declared' };
}

/**
 * How a component picks up a new certificate. etcd reads its certificate files at each handshake, and the API server watches its files.
 * All other components read their files only at startup, so they need a restart.
 */
export function certificateReloadMethod(component: Component): 'reload' | 'restart' {
  return component === 'etcd' || component === 'kube-apiserver' ? 'reload' : 'restart';
}
