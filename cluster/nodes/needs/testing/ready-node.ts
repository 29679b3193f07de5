import type { NodeRequirements } from '../requirements.ts';
import type { CgroupDriver, NodeFacts } from '../facts.ts';

export const containerdSocket = '/run/containerd/containerd.sock';

const docker: Extract<NodeFacts['docker'], { state: 'answers' }> = {
  state: 'answers',
  version: '20.10.24+dfsg1',
  engine: 'Docker',
  rootDirectory: '/var/lib/docker',
  securityOptions: ['seccomp'],
};

/** A node under systemd whose containerd has this cgroup driver. */
export function runtimeWith(driver: CgroupDriver): NodeFacts['runtime'] {
  const runc = { options: { SystemdCgroup: driver === 'systemd' } };
  const content = { version: 2, plugins: { 'io.containerd.grpc.v1.cri': { containerd: { runtimes: { runc } } } } };
  return { init: 'systemd', files: [{ path: '/etc/containerd/config.toml', content, headers: [] }] };
}

/** A node that meets all requirements. */
export const readyNode: NodeFacts & { docker: typeof docker } = {
  system: { id: 'debian', like: [] },
  processor: 'x86_64',
  docker,
  clockOffset: { milliseconds: 12, uncertainty: 3 },
  memoryKilobytes: 4 * 1024 ** 2,
  freeKilobytes: 60_000_000,
  cgroupVersion: 2,
  swaps: [],
  listening: [22],
  running: [],
  filesystems: ['overlay'],
  settings: { 'net/ipv4/ip_forward': '1' },
  mounts: [{ path: '/', propagation: 'shared' }],
  programs: ['dockerd', 'containerd'],
  sockets: [containerdSocket],
  cniFiles: [],
  containerd: { disabledPlugins: '[]', cniDirectory: undefined, cniPrograms: [], configuration: 'in force' },
  runtime: runtimeWith('cgroupfs'),
  crioPauseImage: undefined,
  firewalld: 'off',
  ufw: 'off',
  forwardRules: [],
};

export const ordinaryRequirements: NodeRequirements = {
  settings: [{ name: 'net/ipv4/ip_forward', wanted: '1' }],
  cgroup: 'any version',
  cgroupDriver: { declared: undefined, overridden: 'refused', systemdOn: 'no node' },
  amd64Images: ['unbound'],
  ports: [{ port: 6443, component: 'kube-apiserver' }],
  swap: 'refused',
  criSocket: containerdSocket,
  oldRuntimeSupport: 'loses support',
  cni: { file: '98-net.conflist', programs: ['bridge', 'loopback'] },
  sharedPaths: ['/var/lib/kubelet'],
  peers: ['10.0.0.11', '10.0.0.12', '10.244.0.0/16'],
  publicPorts: [6443, 2379],
  healthPorts: [10248],
};
