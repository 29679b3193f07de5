# A cluster as you would keep it on servers of your own: three control planes, three workers. Every field is described in
# docs/declaration.md; `cke-client validate FILE` checks a file without any server, `--output yaml` shows every default.

# Lower case; it becomes part of paths, certificates and ids, and cannot be changed later.
name: production

# An exact version. Upgrades go one minor at a time; etcd and CoreDNS follow the release of this program.
kubernetes_version: 1.37.3

nodes:
  - address: 10.20.0.11
    # The Kubernetes node name; the address when absent.
    hostname: cp-1
    # Needs to be in the group docker, nothing else.
    user: cke
    control_plane: true
    labels:
      topology.kubernetes.io/zone: rack-1
    ssh:
      # ssh-keyscan 10.20.0.11 | ssh-keygen -lf - ; without it the key is pinned on first contact.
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

# Cluster IPs. Cannot be changed later; must overlap neither the nodes nor the pods.
service_subnet: 10.96.0.0/16
# Each node gets a /24 of it. Leave it out when your network plug-in hands out addresses by itself (Cilium, Coil, …).
pod_subnet: 10.244.0.0/16
node_cidr_mask_size: 24

# Where cluster DNS asks for names outside of the cluster.
dns_servers: [10.20.0.2, 10.20.0.3]

options:
  etcd:
    extra_args:
      # Milliseconds; the election timeout is at least five heartbeats.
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
    # A running kubelet is restarted when its settings change; pods go on running.
    in_place_update: true
    cri_endpoint: /run/containerd/containerd.sock
    config:
      apiVersion: kubelet.config.k8s.io/v1beta1
      kind: KubeletConfiguration
      cgroupDriver: systemd
      containerLogMaxSize: 20Mi
      maxPods: 110
    # Written once the node has its share of pod_subnet, which takes the place of $POD_CIDR.
    cni_conf_file:
      name: 10-bridge.conflist
      content: |
        {
          "cniVersion": "0.4.0",
          "name": "bridge",
          "plugins": [
            {
              "type": "bridge",
              "bridge": "cni0",
              "isGateway": true,
              "ipMasq": true,
              "hairpinMode": true,
              "ipam": {
                "type": "host-local",
                "ranges": [[{ "subnet": "$POD_CIDR" }]],
                "routes": [{ "dst": "0.0.0.0/0" }]
              }
            },
            { "type": "portmap", "capabilities": { "portMappings": true } }
          ]
        }

# Images come from a mirror of yours; a single one can be named in full, best with its digest.
images:
  registry_mirror: registry.example.com/mirror
  rivers: registry.example.com/haproxy:3.0.25

ssh:
  port: 22
  # A new control plane gets the cluster's keys only with a declared host_key, or after a person has confirmed its key.
  require_host_keys: true
  # All nodes are reached through this machine. Leave it out when the manager reaches them directly.
  bastion:
    address: 192.0.2.10
    user: cke

# The cluster is looked at this often when nothing happens; events wake it within seconds.
reconcile:
  interval_seconds: 60

certificates:
  lifetime_hours: 8760
  renew_before_hours: 720
  # Names and addresses of the load balancer in front of the API servers: cke-client kubeconfig --server https://k8s.example.com:6443
  sans: [k8s.example.com, 10.20.0.10]

# Refuses a declaration with another number of control planes, whoever edits it.
constraints:
  control_plane_count: 3

# These wait for `cke-client approve`.
approvals:
  required_for: [data-loss, control-plane-removal, version-upgrade]
  expire_after_hours: 24

notifications:
  webhooks:
    - name: operations
      # The address holds a token, so it is kept in Vault under this name.
      url_secret: operations-webhook
      events: [blocked, approval-needed, crash-loop, failed, certificate-expiry]

update_strategy:
  max_concurrent_updates: 10
  api_server_drain_seconds: 5

# Snapshots at 02:30 UTC every night; thirty are kept.
etcd_backup:
  schedule: 30 2 * * *
  retention: 30
  s3:
    endpoint: https://s3.example.com
    bucket: production-etcd
    region: eu-central-1
    credentials_secret: etcd-backup-s3
