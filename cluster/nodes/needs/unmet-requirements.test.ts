import { expect, test } from 'vitest';
import type { NodeRequirements } from './requirements.ts';
import type { NodeFacts } from './facts.ts';
import { fixText, unmetRequirementText } from './unmet-requirement.ts';
import { unmetRequirementsOf } from './unmet-requirements.ts';
import { ordinaryRequirements, readyNode } from './testing/ready-node.ts';

interface Case {
  /** Describes the node: completes the title "a node that …". */
  node: string;
  facts?: Partial<NodeFacts>;
  docker?: Partial<typeof readyNode.docker>;
  containerd?: Partial<NodeFacts['containerd']>;
  requirements?: Partial<NodeRequirements>;
  /** The expected unmet requirements, each with its fix. */
  lacks: string[];
}

const debian = { id: 'debian', like: [] };
const rocky = { id: 'rocky', like: ['rhel', 'centos', 'fedora'] };
const suse = { id: 'opensuse-leap', like: ['suse'] };
const withoutDocker: Partial<NodeFacts> = { docker: { state: 'silent' }, programs: [], sockets: [] };
const bridgeNetfilter = { name: 'net/bridge/bridge-nf-call-iptables', wanted: '1', module: 'br_netfilter' };
const restartContainerd = 'systemctl restart containerd';

test.each<Case>([
  { node: 'has all it needs', lacks: [] },

  // Docker
  {
    node: 'is a fresh Debian',
    facts: withoutDocker,
    lacks: [
      'Docker is not installed: apt-get update && apt-get install --yes --option DPkg::Lock::Timeout=600 docker.io',
    ],
  },
  {
    node: 'is a fresh Rocky Linux',
    facts: { ...withoutDocker, system: rocky },
    lacks: [
      String.raw`Docker is not installed: dnf list docker-ce >/dev/null 2>&1 || printf '%s\n' '[docker-ce-stable]' name=Docker 'baseurl=https://download.docker.com/linux/centos/$releasever/$basearch/stable' gpgcheck=1 gpgkey=https://download.docker.com/linux/centos/gpg >/etc/yum.repos.d/docker-ce.repo && dnf install --assumeyes docker-ce docker-ce-cli containerd.io && systemctl enable --now docker`,
    ],
  },
  {
    node: 'is a fresh install of an unknown distribution',
    facts: { ...withoutDocker, system: suse },
    lacks: [
      'Docker is not installed: install Docker 20.10 or newer with containerd, then: systemctl enable --now docker',
    ],
  },
  {
    node: 'has Docker installed but not running',
    facts: { docker: { state: 'silent' } },
    lacks: ['Docker is not running: systemctl enable --now docker'],
  },
  {
    node: 'has Docker and containerd installed but not running',
    facts: { docker: { state: 'silent' }, sockets: [] },
    lacks: [
      'there is no CRI socket at /run/containerd/containerd.sock: systemctl enable --now containerd',
      'Docker is not running: systemctl enable --now docker',
    ],
  },
  {
    node: 'has a user who may not use Docker',
    facts: { docker: { state: 'denied', user: 'cke' } },
    lacks: ['user cke may not use Docker: usermod --append --groups docker cke'],
  },
  {
    node: 'has an old Docker',
    docker: { version: '19.03.9' },
    lacks: [
      'Docker is 19.03.9, want 20.10.0 or newer: apt-get update && apt-get install --yes --option DPkg::Lock::Timeout=600 docker.io',
    ],
  },
  { node: 'has a new Docker', docker: { version: '29.1.2' }, lacks: [] },
  {
    node: 'runs Docker with user namespaces and SELinux',
    docker: { securityOptions: ['userns', 'selinux'] },
    lacks: [],
  },
  {
    node: 'has rootless Docker',
    docker: { securityOptions: ['seccomp', 'rootless'] },
    lacks: [
      'Docker runs in rootless mode, but the kubelet needs root: run dockerd-rootless-setuptool.sh uninstall as the user who runs Docker, then systemctl enable --now docker as root',
    ],
  },
  {
    node: 'has Podman listening on Docker’s socket',
    docker: { engine: 'Podman', version: '5.4.2' },
    lacks: [
      'Podman answers on /var/run/docker.sock, and can’t stand in for Docker: remove the package podman-docker, then: apt-get update && apt-get install --yes --option DPkg::Lock::Timeout=600 docker.io',
    ],
  },
  {
    node: 'has the Docker snap from Ubuntu’s installer',
    docker: { rootDirectory: '/var/snap/docker/common/var-lib-docker' },
    lacks: [
      'Docker is a snap, which can’t see /etc/kubernetes: snap remove docker && apt-get update && apt-get install --yes --option DPkg::Lock::Timeout=600 docker.io',
    ],
  },

  // The container runtime
  {
    node: 'has containerd installed but not running',
    facts: { sockets: [] },
    lacks: ['there is no CRI socket at /run/containerd/containerd.sock: systemctl enable --now containerd'],
  },
  {
    node: 'needs CRI-O but does not have it',
    requirements: { criSocket: '/run/crio/crio.sock' },
    lacks: [
      'there is no CRI socket at /run/crio/crio.sock: install and start the runtime, or correct cri_endpoint of the kubelet in the YAML',
    ],
  },
  { node: 'has its runtime’s socket elsewhere', requirements: { criSocket: '/opt/cri.sock' }, lacks: [] },
  {
    node: 'has Docker’s package containerd.io, which disables the CRI plugin',
    containerd: { disabledPlugins: '["cri"]' },
    lacks: [
      String.raw`containerd runs without its CRI plugin: sed -i.before-cke 's/^disabled_plugins = \["cri"]/disabled_plugins = []/' /etc/containerd/config.toml && ${restartContainerd}`,
    ],
  },
  { node: 'has a containerd plugin other than CRI disabled', containerd: { disabledPlugins: '["aufs"]' }, lacks: [] },
  {
    node: 'has containerd.io, and CRI-O for its pods',
    containerd: { disabledPlugins: '["cri"]' },
    facts: { sockets: ['/run/crio/crio.sock'] },
    requirements: { criSocket: '/run/crio/crio.sock' },
    lacks: [],
  },
  { node: 'has containerd 1, whose support is ending', docker: { containerd: '1.7.24' }, lacks: [] },
  {
    node: 'has containerd 1 for a kubelet that refuses it',
    facts: { system: rocky },
    docker: { containerd: 'v1.7.24' },
    requirements: { oldRuntimeSupport: 'refused' },
    lacks: [
      'its containerd is v1.7.24, want 2 or newer: dnf upgrade --refresh --assumeyes --setopt=tsflags=test docker-ce docker-ce-cli containerd.io && dnf upgrade --refresh --assumeyes docker-ce docker-ce-cli containerd.io',
    ],
  },
  {
    node: 'has containerd 2 for a kubelet that refuses containerd 1',
    docker: { containerd: '2.1.5' },
    requirements: { oldRuntimeSupport: 'refused' },
    lacks: [],
  },
  {
    node: 'has containerd 1 for Docker only, and CRI-O for its pods',
    facts: { sockets: ['/run/crio/crio.sock'] },
    docker: { containerd: '1.7.24' },
    requirements: { oldRuntimeSupport: 'refused', criSocket: '/run/crio/crio.sock' },
    lacks: [],
  },
  {
    node: 'has not restarted containerd since its configuration changed',
    containerd: { configuration: 'newer than the process' },
    lacks: [`/etc/containerd/config.toml was changed after containerd had started: ${restartContainerd}`],
  },
  {
    node: 'has Debian’s containerd',
    containerd: { cniDirectory: '/usr/lib/cni' },
    lacks: ['containerd looks for CNI programs in /usr/lib/cni, want /opt/cni/bin: ln -s /opt/cni/bin /usr/lib/cni'],
  },
  {
    node: 'has Debian’s containerd, and only some of the needed CNI programs in /usr/lib/cni',
    containerd: { cniDirectory: '/usr/lib/cni', cniPrograms: ['loopback'] },
    lacks: [
      'containerd looks for CNI programs in /usr/lib/cni, want /opt/cni/bin: mkdir -p /opt/cni/bin && cp --archive --no-clobber /usr/lib/cni/. /opt/cni/bin && mv /usr/lib/cni /usr/lib/cni.before-cke && ln -s /opt/cni/bin /usr/lib/cni',
    ],
  },
  {
    node: 'has Debian’s containerd, and all needed CNI programs in /usr/lib/cni',
    containerd: { cniDirectory: '/usr/lib/cni', cniPrograms: ['bridge', 'host-local', 'loopback'] },
    lacks: [],
  },

  // The kernel
  {
    node: 'has swap on',
    facts: { swaps: ['/swap'] },
    lacks: [
      'swap is on (/swap), and failSwapOn is not false in the kubelet’s config: swapoff --all && systemctl mask swap.target',
    ],
  },
  {
    node: 'has swap on, and a kubelet that tolerates swap',
    facts: { swaps: ['/swap'] },
    requirements: { swap: 'tolerated' },
    lacks: [],
  },
  {
    node: 'lacks a kernel module',
    requirements: { settings: [bridgeNetfilter] },
    lacks: [
      'the kernel has no net/bridge/bridge-nf-call-iptables: modprobe br_netfilter && echo br_netfilter >/etc/modules-load.d/cke-br_netfilter.conf',
    ],
  },
  {
    node: 'has IP forwarding off',
    facts: { settings: { 'net/ipv4/ip_forward': '0' } },
    lacks: [
      'net/ipv4/ip_forward is 0, want 1: sysctl -w net.ipv4.ip_forward=1 && echo net.ipv4.ip_forward=1 >/etc/sysctl.d/99-cke-ip_forward.conf',
    ],
  },
  {
    node: 'has cgroup version 1, and a kubelet that needs version 2',
    facts: { cgroupVersion: 1, system: rocky },
    requirements: { cgroup: 'only version 2' },
    lacks: [
      'it has cgroup version 1, and failCgroupV1 is not false in the kubelet’s config: grubby --update-kernel=ALL --args=systemd.unified_cgroup_hierarchy=1 && reboot',
    ],
  },
  {
    node: 'has private mount propagation on /var/lib',
    facts: {
      mounts: [
        { path: '/', propagation: 'shared' },
        { path: '/var/lib', propagation: 'private' },
        { path: '/var/lib/kube', propagation: 'shared' },
      ],
    },
    lacks: [
      String.raw`the mount /var/lib has private propagation, but the kubelet needs shared propagation: mount --make-rshared /var/lib && mkdir -p /etc/systemd/system/docker.service.d && printf '[Service]\nExecStartPre=/bin/%s\n' 'mount --make-rshared /var/lib' >/etc/systemd/system/docker.service.d/cke-share-var-lib.conf && systemctl daemon-reload`,
    ],
  },

  // The firewall
  {
    node: 'is a fresh RHEL with its firewall',
    facts: { firewalld: { trusted: [], open: [] } },
    lacks: [
      'firewalld blocks cluster traffic: 10.0.0.11, 10.0.0.12, 10.244.0.0/16, port 6443, port 2379, …: firewall-cmd --permanent --zone=trusted --add-source=10.0.0.11 --add-source=10.0.0.12 --add-source=10.244.0.0/16 && firewall-cmd --permanent --add-port=6443/tcp --add-port=2379/tcp --add-port=10248/tcp && firewall-cmd --reload',
    ],
  },
  {
    node: 'has a firewall that does not trust a new node yet',
    facts: { firewalld: { trusted: ['10.0.0.11', '10.244.0.0/16'], open: [2379, 6443, 10248] } },
    lacks: [
      'firewalld blocks cluster traffic: 10.0.0.12: firewall-cmd --permanent --zone=trusted --add-source=10.0.0.12 && firewall-cmd --reload',
    ],
  },

  {
    node: 'runs firewalld, which admits all nodes and pods but blocks the health ports for other hosts',
    facts: { firewalld: { trusted: ['10.0.0.0/24', '10.244.0.0/15'], open: [2379, 6443] } },
    lacks: [],
  },

  // Everything else
  {
    node: 'has a clock that is off',
    facts: { clockOffset: { milliseconds: -1_700, uncertainty: 100 }, system: debian },
    lacks: [
      'its clock is off by 1600 ms, want at most 500 ms: apt-get update && apt-get install --yes --option DPkg::Lock::Timeout=600 chrony && chronyc waitsync 12 0.1',
    ],
  },
  {
    node: 'has a clock offset that network latency may explain',
    facts: { clockOffset: { milliseconds: 900, uncertainty: 800 } },
    lacks: [],
  },
  {
    node: 'has too little memory and disk space',
    facts: { memoryKilobytes: 1024 ** 2, freeKilobytes: 1024 ** 2 },
    lacks: [
      'it has 1024 MiB of memory: give it 1536 MiB',
      '/var/lib has 1024 MiB free: free 5120 MiB, or give it a larger disk',
    ],
  },
  {
    node: 'has another program listening on kube-apiserver’s port',
    facts: { listening: [6443] },
    lacks: [
      "port 6443 is in use, and kube-apiserver needs it: find the program that uses it, and stop that program: ss -ltnp 'sport = :6443'",
    ],
  },
  {
    node: 'already runs this cluster’s kube-apiserver on port 6443',
    facts: { listening: [6443], running: ['kube-apiserver'] },
    lacks: [],
  },
  {
    node: 'has CNI configuration files from its distribution',
    facts: { cniFiles: ['README', '87-podman-bridge.conflist', '98-net.conflist', '99-loopback.conf'] },
    lacks: [
      '/etc/cni/net.d/87-podman-bridge.conflist comes before 98-net.conflist, so pods would get the wrong network: mv /etc/cni/net.d/87-podman-bridge.conflist /etc/cni/net.d/87-podman-bridge.conflist.unused',
    ],
  },
  {
    node: 'has a CNI configuration file when none is declared',
    facts: { cniFiles: ['10-a.conf'] },
    requirements: { cni: undefined },
    lacks: [],
  },
])('a node that $node', ({ facts = {}, docker, containerd, requirements, lacks }) => {
  const nodeFacts = {
    ...readyNode,
    ...facts,
    ...(docker && { docker: { ...readyNode.docker, ...docker } }),
    ...(containerd && { containerd: { ...readyNode.containerd, ...containerd } }),
  };
  expect(
    unmetRequirementsOf(nodeFacts, { ...ordinaryRequirements, ...requirements }).map(unmetRequirementText),
  ).toEqual(lacks);
});

test('all unmet requirements are reported at once', () => {
  const node: NodeFacts = {
    ...readyNode,
    swaps: ['/swap'],
    settings: {},
    containerd: { ...readyNode.containerd, disabledPlugins: '["cri"]', cniDirectory: '/usr/lib/cni' },
  };
  expect(unmetRequirementsOf(node, ordinaryRequirements).map(({ what }) => what)).toEqual([
    'swap is on (/swap), and failSwapOn is not false in the kubelet’s config',
    'the kernel has no net/ipv4/ip_forward',
    'containerd runs without its CRI plugin',
    'containerd looks for CNI programs in /usr/lib/cni, want /opt/cni/bin',
  ]);
});

test.each([
  ['a new node', [], 'commands'],
  ['a node in use, whose containers would restart', ['kubelet'], 'commands on a drained node'],
])('how containerd is upgraded on %s', (_question, running, by) => {
  const docker = { ...readyNode.docker, containerd: '1.7.24' };
  const lacks = unmetRequirementsOf(
    { ...readyNode, docker, running },
    { ...ordinaryRequirements, oldRuntimeSupport: 'refused' },
  );
  expect(lacks.map(({ cure }) => cure.by)).toEqual([by]);
});

/** The fixes, each on one line. */
const fixesFor = (facts: Partial<NodeFacts>, requirements: Partial<NodeRequirements> = {}) =>
  unmetRequirementsOf({ ...readyNode, ...facts }, { ...ordinaryRequirements, ...requirements }).map(({ cure }) =>
    fixText(cure),
  );
const having = (text: string) => expect.stringContaining(text);

test('ip_forward is set before Docker is installed, which would otherwise drop forwarded packets', () => {
  const bare = { docker: { state: 'silent' as const }, programs: [], sockets: [] };
  expect(fixesFor({ ...bare, settings: { 'net/ipv4/ip_forward': '0' } })).toEqual([
    having('sysctl -w'),
    having('docker.io'),
  ]);
});

test('an arm64 node is told which image to set', () => {
  expect(fixesFor({ processor: 'aarch64' })).toEqual([having('images.unbound ')]);
  expect(fixesFor({ processor: 'aarch64' }, { amd64Images: [] })).toEqual([]);
});

test('the pause image is set for containerd, and advised for CRI-O', () => {
  const pauseImage = { image: 'mirror/pause:1', needsLogin: false };
  const criSocket = '/run/crio/crio.sock';
  expect(fixesFor({}, { pauseImage })).toEqual([having('sandbox_image = "mirror/pause:1"')]);
  expect(fixesFor({ sockets: [criSocket] }, { pauseImage, criSocket })).toEqual([
    having('pause_image = "mirror/pause:1"'),
  ]);
  expect(fixesFor({ sockets: [criSocket], crioPauseImage: 'mirror/pause:1' }, { pauseImage, criSocket })).toEqual([]);
});

const podSubnet = '10.244.0.0/16';
const dropping = '-P FORWARD DROP';
const accepting = ['-s', '-d'].map((side) => `-A FORWARD ${side} 10.0.0.0/8 -j ACCEPT`);

test.each([
  ['the policy is DROP', [dropping], 'must be open', true],
  ['only one direction is accepted', [dropping, ...accepting.slice(1)], 'must be open', true],
  ['both directions are accepted', [dropping, ...accepting], 'must be open', false],
  ['the policy is ACCEPT', ['-P FORWARD ACCEPT'], 'must be open', false],
  ['the network adds its own rules', [dropping], 'opened by the network', false],
] as const)('is FORWARD opened for the pods if %s?', (_when, rules, forwarding, isOpened) => {
  expect(fixesFor({ forwardRules: [...rules] }, { packetFilter: { podSubnet, forwarding } })).toEqual(
    isOpened ? [expect.stringMatching(/docker\.service\.d.* iptables -w -A FORWARD -d 10\.244/)] : [],
  );
});

const anywhere = '0.0.0.0/0';
const allow = { traffic: 'incoming', protocol: 'any', ports: 'any', from: anywhere, to: anywhere } as const;
const incoming = [
  { ...allow, from: '10.0.0.0/8', ports: 'any' },
  { ...allow, protocol: 'tcp', ports: '2379,6000:7000' },
];
const routes = `ufw route allow from ${podSubnet} && ufw route allow to ${podSubnet}`;

test.each([
  [
    'only SSH',
    [{ ...allow, protocol: 'tcp', ports: '22' }],
    [
      `echo 10.0.0.11 10.0.0.12 ${podSubnet} | xargs -n 1 ufw allow from && ` +
        `echo 6443/tcp 2379/tcp 10248/tcp | xargs -n 1 ufw allow && ${routes}`,
    ],
  ],
  ['no routed packets', incoming, [routes]],
  ['all that is needed', [...incoming, { ...allow, traffic: 'routed' as const }], []],
])('ufw admits %s', (_what, rules, fixes) => {
  const ufw = { admitsByDefault: { incoming: false, routed: false }, rules };
  const packetFilter = { podSubnet, forwarding: 'must be open' } as const;
  expect(fixesFor({ ufw, forwardRules: [dropping] }, { packetFilter })).toEqual(fixes);
});
