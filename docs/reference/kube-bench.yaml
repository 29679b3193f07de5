# kube-bench configuration for the nodes that this program builds. For usage, see docs/reference/cis-benchmark.md.
master:
  components: [apiserver, scheduler, controllermanager, etcd]
  apiserver:
    bins: [kube-apiserver]
    defaultconf: /etc/kubernetes/.sets/kube-apiserver/..data/apiserver/encryption.yml
  scheduler:
    bins: [kube-scheduler]
    defaultconf: /etc/kubernetes/.sets/kube-scheduler/..data/scheduler/config.yml
    defaultkubeconfig: /etc/kubernetes/.sets/kube-scheduler/..data/scheduler/kubeconfig
  controllermanager:
    bins: [kube-controller-manager]
    defaultconf: /etc/kubernetes/.sets/kube-controller-manager/..data/controller-manager/kubeconfig
    defaultkubeconfig: /etc/kubernetes/.sets/kube-controller-manager/..data/controller-manager/kubeconfig
  etcd:
    bins: [etcd]
    defaultdatadir: /var/lib/etcd-cke
etcd:
  components: [etcd]
  etcd:
    bins: [etcd]
controlplane:
  components: [apiserver]
  apiserver:
    bins: [kube-apiserver]
node:
  components: [kubelet, proxy]
  kubelet:
    bins: [kubelet]
    defaultconf: /etc/kubernetes/.sets/kubelet/..data/kubelet/config.yml
    defaultkubeconfig: /etc/kubernetes/.sets/kubelet/..data/kubelet/kubeconfig
    defaultsvc: /etc/kubernetes/.sets/kubelet/..data/kubelet/config.yml
    defaultcafile: /etc/kubernetes/.sets/kubelet/..data/kubelet/ca.crt
  proxy:
    bins: [kube-proxy]
    defaultkubeconfig: /etc/kubernetes/.sets/kube-proxy/..data/proxy/kubeconfig
target_mapping:
  cis-1.12: [master, etcd, controlplane, node]
