# The cluster of `npm run demo`: three control planes and two workers. Each node is a set of Linux namespaces on this machine.
# The addresses belong to a lab (bridge 10.88.0.0/24, nodes from .11 upwards). The demo rewrites
# them if its lab uses other addresses.
name: demo
kubernetes_version: 1.37.3

nodes:
  - address: 10.88.0.11
    hostname: cp-1
    user: cke
    control_plane: true
  - address: 10.88.0.12
    hostname: cp-2
    user: cke
    control_plane: true
  - address: 10.88.0.13
    hostname: cp-3
    user: cke
    control_plane: true
  - address: 10.88.0.14
    hostname: worker-1
    user: cke
  - address: 10.88.0.15
    hostname: worker-2
    user: cke

service_subnet: 10.96.0.0/16
# Each node gets a /24 of this subnet.
pod_subnet: 10.244.0.0/16
network: flannel

options:
  kubelet:
    config:
      apiVersion: kubelet.config.k8s.io/v1beta1
      kind: KubeletConfiguration
      # The machine that hosts the lab may have swap.
      failSwapOn: false
  kube-proxy:
    config:
      apiVersion: kubeproxy.config.k8s.io/v1alpha1
      kind: KubeProxyConfiguration
      mode: nftables
      # A process in a network namespace can't change the host's connection tracking limits.
      conntrack:
        maxPerCore: 0
        min: 0
