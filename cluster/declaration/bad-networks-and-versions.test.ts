import { describe } from 'vitest';
import { bad, testBadInputs } from './testing/bad-input.ts';
import { document, options } from './testing/minimal.ts';

// One line per bad input.
// prettier-ignore
const cases = [
  bad('empty cluster name', { source: document({ name: 'name: ""' }), code: 'invalid-name' }),
  bad('cluster name ../x', { source: document({ name: 'name: ../x' }), code: 'invalid-name' }),
  bad('cluster name of 300 characters', { source: document({ name: `name: ${'a'.repeat(300)}` }), code: 'invalid-name', says: /300 characters/, }),
  bad('cluster name in upper case', { source: document({ name: 'name: Demo' }), code: 'invalid-name' }),
  bad('no cluster name', { source: document({ name: '' }), code: 'required', path: '/name' }),
  bad('service subnet /33', { source: document({ service_subnet: 'service_subnet: 10.0.0.0/33' }), code: 'invalid-subnet', }),
  bad('service subnet with host bits', { source: document({ service_subnet: 'service_subnet: 10.96.0.1/16' }), code: 'subnet-not-canonical', says: /10\.96\.0\.0\/16/, }),
  bad('service subnet /8', { source: document({ service_subnet: 'service_subnet: 11.0.0.0/8' }), code: 'subnet-size', says: /larger than Kubernetes accepts/, }),
  bad('service subnet /30', { source: document({ service_subnet: 'service_subnet: 10.96.0.0/30' }), code: 'subnet-size', says: /too few addresses/, }),
  bad('pod and service subnet overlap', { source: document({ x: 'pod_subnet: 10.96.0.0/14' }), code: 'subnet-overlap', path: '/pod_subnet', }),
  bad('DNS address outside of the service subnet', { source: document({ x: 'cluster_dns_address: 10.97.0.10' }), code: 'dns-address', says: /must be inside/, }),
  bad('kubelet’s clusterDNS outside of the service subnet', { source: document(options('kubelet', 'config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, clusterDNS: [8.8.8.8]}')), code: 'dns-address', path: '/options/kubelet/config/clusterDNS/0', }),
  bad('version latest', { source: document({ x: 'kubernetes_version: latest' }), code: 'invalid-version' }),
  bad('version 1.35', { source: document({ x: 'kubernetes_version: 1.35' }), code: 'invalid-version', says: /three numbers/, }),
  bad('version v1.35.0-evil;', { source: document({ x: 'kubernetes_version: v1.35.0-evil;' }), code: 'invalid-version', }),
  bad('an unsupported minor version', { source: document({ x: 'kubernetes_version: 1.31.2' }), code: 'unsupported-version', says: /1\.33, 1\.34, 1\.35/, }),
  bad('etcd below the minimum version', { source: document({ x: 'images: {etcd: "quay.io/coreos/etcd:v3.5.9"}' }), code: 'etcd-version', says: /3\.6 from 3\.6\.14 on/, }),
  bad('etcd 3.7.0, which has known vulnerabilities', { source: document({ x: 'images: {etcd: "quay.io/coreos/etcd:v3.7.0"}' }), code: 'etcd-version', says: /3\.7 from 3\.7\.1 on.*older versions are insecure/, }),
  bad('an etcd newer than the supported versions', { source: document({ x: 'images: {etcd: "quay.io/coreos/etcd:v3.8.0"}' }), code: 'etcd-version', says: /3\.6 from .* or 3\.7 from/, }),
  bad('image without digest where digests are required', { source: document({ x: 'images: {require_digests: true}' }), code: 'digest-required', path: '/images/etcd', }),
  bad('image of a different minor version than kubernetes_version', { source: document({ x: 'images: {kube-apiserver: "registry.k8s.io/kube-apiserver:v1.33.1"}' }), code: 'image-version', }),
  bad('image with neither tag nor digest', { source: document({ x: 'images: {rivers: haproxy}' }), code: 'floating-image', }),
  bad('image registry/../../x', { source: document({ x: `images: {rivers: "registry/../../x@sha256:${'a'.repeat(64)}"}` }), code: 'invalid-image', says: /reference grammar/, }),
];

describe('a name, a network, a version or an image is bad', () => {
  testBadInputs(cases);
});
