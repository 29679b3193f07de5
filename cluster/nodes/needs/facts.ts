import type { Json } from '../../declaration/service-options.ts';

/** Facts about a server, read by the preflight container or by a shell over SSH. */
export interface NodeFacts {
  system: OsRelease;
  /** As `uname -m` prints it, such as `x86_64` or `aarch64`. */
  processor: string | undefined;
  docker: DockerState;
  /** The node's clock minus our clock, and the uncertainty of that measurement. Both are in milliseconds. */
  clockOffset: { milliseconds: number; uncertainty: number };
  memoryKilobytes: number | undefined;
  /** Free disk space below /var/lib. */
  freeKilobytes: number | undefined;
  cgroupVersion: 1 | 2;
  /** Active swap areas. */
  swaps: string[];
  /** TCP ports in use. */
  listening: number[];
  /** Components of this cluster that already run on the node. Their ports are expected to be in use. */
  running: string[];
  /** Contains `overlay` if the kernel supports that file system. Other file systems are not checked. */
  filesystems: string[];
  /** Kernel settings by their path below /proc/sys. */
  settings: Record<string, string>;
  mounts: { path: string; propagation: 'shared' | 'private' }[];
  /** Which of the programs dockerd, containerd and crio are installed. */
  programs: string[];
  /** Unix sockets below /run. */
  sockets: string[];
  /** File names in /etc/cni/net.d. */
  cniFiles: string[];
  containerd: ContainerdFacts;
  runtime: Omit<RuntimeFacts, 'version'>;
  /** `pause_image` of CRI-O's configuration. */
  crioPauseImage: string | undefined;
  /**
   * `off` if firewalld is not running. Also `off` if `trusted` is the default zone or contains a network interface, because that zone
   * admits all traffic. Otherwise the addresses in zone `trusted`, and the ports open in any zone.
   */
  firewalld: 'off' | { trusted: string[]; open: number[] };
  ufw: 'off' | UfwFacts;
  /** The chain FORWARD as `iptables -S` prints it. Empty in the preflight container, which can't read it. */
  forwardRules: string[];
}

/** What an enabled ufw admits. */
export interface UfwFacts {
  /** Whether incoming and routed packets pass if no rule matches them. */
  admitsByDefault: Record<'incoming' | 'routed', boolean>;
  /** The rules that admit packets. `ports` is `any`, or a list such as `80,6000:7000`. `from` and `to` are addresses or CIDRs. */
  rules: { traffic: 'incoming' | 'routed'; protocol: string; ports: string; from: string; to: string }[];
}

export type CgroupDriver = 'systemd' | 'cgroupfs';

/** What decides the cgroup driver of a node's pods. */
export interface RuntimeFacts {
  /** The program that runs as PID 1. */
  init: 'systemd' | 'other';
  /** containerd's main configuration file, then its imports. A missing main file has no content. Empty if the files can't be read. */
  files: ContainerdFile[];
  /** Version of containerd, such as `1.7.24`; absent when Docker does not report it. */
  version?: string;
}

export interface ContainerdFile {
  path: string;
  content: Json;
  /** The headers of the file's tables as they are written, such as `[plugins.cri]`. */
  headers: string[];
}

/** ID and ID_LIKE of /etc/os-release. */
export interface OsRelease {
  id: string;
  like: string[];
}

export type DockerState =
  | {
      state: 'answers';
      version: string;
      /** Version of Docker's containerd, such as `1.7.24`; absent when Docker does not report it. */
      containerd?: string;
      engine: 'Docker' | 'Podman';
      rootDirectory: string;
      /** Names such as `selinux`, `rootless`, `userns`. */
      securityOptions: string[];
    }
  // Docker does not answer: it is not installed or not running.
  | { state: 'silent' }
  // The SSH user may not use Docker's socket.
  | { state: 'denied'; user: string }
  // sshd does not forward the SSH user's connection to Docker's socket.
  | { state: 'not forwarded'; user: string };

/** Settings of containerd that matter to pods. */
export interface ContainerdFacts {
  /** The `disabled_plugins` list as written in /etc/containerd/config.toml, on one line, e.g. `["cri"]`. */
  disabledPlugins: string;
  /** Directory in which containerd looks for CNI plug-ins; undefined if it uses its default. */
  cniDirectory: string | undefined;
  /** The programs in containerd's CNI directory. */
  cniPrograms: string[];
  /** Whether config.toml was changed after containerd had started. */
  configuration: 'in force' | 'newer than the process';
}
