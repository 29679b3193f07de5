/** The facts that preflight reads on a node that meets all requirements; see activities/nodes/needs/preflight-facts.ts. */
export const nodeFacts: readonly string[] = [
  'system debian',
  'memory 16000000 kB',
  'disk /dev/sda1 100000000 10000000 90000000 10% /',
  'cgroup 2',
  'filesystem overlay',
  'setting net/ipv4/ip_forward 1',
  'setting net/bridge/bridge-nf-call-iptables 1',
  'setting net/netfilter/nf_conntrack_count 0',
  'mount 1 0 8:1 / / rw shared:1 - ext4 /dev/sda1 rw',
  'program dockerd',
  'program containerd',
  'socket /run/containerd/containerd.sock',
];
