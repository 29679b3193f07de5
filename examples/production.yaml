# A typical cluster on your own servers: three control planes and three workers. docs/reference/declaration.md describes every field.
# `cke-client validate FILE` checks a file without contacting any server. Add `--output yaml` to see every default.

# The name must be lower case. It becomes part of paths, certificates and ids, and cannot be changed later.
name: production

# Give an exact version, and upgrade one minor version at a time. This program chooses the etcd and CoreDNS versions.
kubernetes_version: 1.37.3

nodes:
  - address: 10.20.0.11
    # The Kubernetes node name. It defaults to the address.
    hostname: cp-1
    # The SSH user must be in the docker group, and needs no other privileges.
    user: cke
    control_plane: true
    labels:
      topology.kubernetes.io/zone: rack-1
    ssh:
      # Get the fingerprint with: ssh-keyscan 10.20.0.11 | ssh-keygen -lf -
      # Without host_key, the manager pins the key that it sees on first contact.
      host_key: SHA256:n4VJq0mNQ7oMHNM9P3pYj2sVxQdIuT1kR8wA6bCzLfE
  - address: 10.20.0.12
    hostname: cp-2
    user: cke
    control_plane: true
    labels:
      topology.kubernetes.io/zone: rack-2
  - address: 10.20.0.13
    hostname: cp-3
    user: cke
    control_plane: true
    labels:
      topology.kubernetes.io/zone: rack-3
  - address: 10.20.0.21
    hostname: worker-1
    user: cke
    labels:
      topology.kubernetes.io/zone: rack-1
  - address: 10.20.0.22
    hostname: worker-2
    user: cke
    labels:
      topology.kubernetes.io/zone: rack-2
  - address: 10.20.0.23
    hostname: worker-3
    user: cke
    labels:
      topology.kubernetes.io/zone: rack-3
    annotations:
      example.com/rack-unit: '17'
    taints:
      - key: example.com/dedicated
        value: database
        effect: NoSchedule

# Ordinary pods stay off the control planes.
taint_control_plane: true

# The range of cluster IPs. It cannot be changed later, and must not overlap the node addresses or the pod subnet.
service_subnet: 10.96.0.0/16
# Each node gets a /24 of this subnet. With network: none, omit pod_subnet if your plug-in assigns pod addresses itself (Cilium, Coil, …).
pod_subnet: 10.244.0.0/16
node_cidr_mask_size: 24
# The network between pods: flannel, calico (which also enforces NetworkPolicies), or none if you bring your own.
network: flannel

# Upstream resolvers for names outside the cluster.
dns_servers: [10.20.0.2, 10.20.0.3]

options:
  etcd:
    extra_args:
      # Both timings are in milliseconds. The election timeout must be at least five heartbeat intervals.
      - --heartbeat-interval=100
      - --election-timeout=1000
      - --quota-backend-bytes=8589934592
  kube-api:
    extra_args:
      - --max-requests-inflight=800
    audit_log_enabled: true
    audit_log_path: '-'
    audit_log_policy: |
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [RequestReceived]
      rules:
        - level: None
          verbs: [get, list, watch]
        - level: Metadata
  kube-controller-manager:
    extra_args:
      - --terminated-pod-gc-threshold=1000
  kube-scheduler:
    config:
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      profiles:
        - schedulerName: default-scheduler
  kube-proxy:
    config:
      apiVersion: kubeproxy.config.k8s.io/v1alpha1
      kind: KubeProxyConfiguration
      mode: nftables
  kubelet:
    # Restart a running kubelet when its settings change. Pods keep running.
    in_place_update: true
    cri_endpoint: /run/containerd/containerd.sock
    config:
      apiVersion: kubelet.config.k8s.io/v1beta1
      kind: KubeletConfiguration
      containerLogMaxSize: 20Mi
      maxPods: 110
      # When a server shuts down, its pods get this long to end.
      shutdownGracePeriod: 30s

# Images are pulled from your mirror; `cke-client nodes prepare` points containerd’s pause image there too.
# You can also override a single image with its full name, preferably including its digest.
images:
  registry_mirror: registry.example.com/mirror
  rivers: registry.example.com/haproxy:3.0.25

ssh:
  port: 22
  # A new control plane gets the cluster's keys only if its host_key is declared, or if an operator has confirmed its host key.
  require_host_keys: true
  # The manager reaches all nodes through this machine. Omit bastion if the manager can reach them directly.
  bastion:
    address: 192.0.2.10
    user: cke

# How often the manager checks an idle cluster. Events trigger a check within seconds.
reconcile:
  interval_seconds: 60

certificates:
  lifetime_hours: 8760
  renew_before_hours: 720
  # Names and addresses of the load balancer in front of the API servers. To get a kubeconfig that uses the load balancer:
  # cke-client kubeconfig --server https://k8s.example.com:6443
  sans: [k8s.example.com, 10.20.0.10]

# The manager refuses a declaration with a different number of control planes, no matter who edited it.
constraints:
  control_plane_count: 3

# These kinds of change wait for `cke-client approve`.
approvals:
  required_for: [data-loss, control-plane-removal, version-upgrade]
  expire_after_hours: 24

notifications:
  webhooks:
    - name: operations
      # The webhook's URL contains a token, so the URL is stored in Vault under this name.
      url_secret: operations-webhook
      events: [blocked, approval-needed, crash-loop, failed, certificate-expiry]

update_strategy:
  max_concurrent_updates: 10
  api_server_drain_seconds: 5

# Take a snapshot at 02:30 UTC every night, and keep the latest 30.
etcd_backup:
  schedule: 30 2 * * *
  retention: 30
  s3:
    endpoint: https://s3.example.com
    bucket: production-etcd
    region: eu-central-1
    credentials_secret: etcd-backup-s3
