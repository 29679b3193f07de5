import { packagePort } from '../servers/packages.ts';
import { registryHosts } from '../servers/registry.ts';
import { machineKindOf } from '../state.ts';
import type { LabRecord, NodeRecord } from '../state.ts';
import type { System } from '../systems.ts';

/** A file that is copied into a node's root file system at each boot. */
export interface NodeFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
}

export interface NodeFilesOptions {
  readonly lab: Pick<LabRecord, 'gateway' | 'prefixLength' | 'nodes'>;
  readonly node: NodeRecord;
  /** 32 hexadecimal digits, the same at each boot. */
  readonly machineId: string;
  readonly authorizedKey: string;
  /** The lab's CA in PEM, which signs the registry's certificate. */
  readonly caCertificate: string;
  /** `wrapped-runc` if the kernel refuses CAP_SYS_RESOURCE: a wrapper then keeps runc from requesting that capability. */
  readonly runtime: 'runc' | 'wrapped-runc';
}

const runcWrapperPath = '/usr/local/sbin/runc-lab';

/** Path of the program that a node's container runtimes call: runc or its wrapper. */
export const runcPath = (runtime: NodeFilesOptions['runtime']): string =>
  runtime === 'runc' ? '/usr/sbin/runc' : runcWrapperPath;

/** The files that both namespace nodes and virtual machines get. */
export function commonNodeFiles({
  lab,
  node,
  machineId,
  caCertificate,
}: Omit<NodeFilesOptions, 'authorizedKey' | 'runtime'>): NodeFile[] {
  return [
    nodeFile('etc/hostname', `${node.name}\n`),
    nodeFile('etc/hosts', etcHostsText(lab, node)),
    nodeFile('etc/machine-id', `${machineId}\n`),
    nodeFile('usr/local/share/ca-certificates/cke-lab.crt', caCertificate),
  ];
}

/** Returns all files that are specific to one namespace node. */
export function nodeFiles(options: NodeFilesOptions): NodeFile[] {
  const { lab, node } = options;
  const { system, setup } = machineKindOf(node);
  const authorizedKey = `${options.authorizedKey.trim()}\n`;
  return [
    ...commonNodeFiles(options),
    nodeFile(
      'etc/lab-node.env',
      `NODE_ADDRESS=${node.address}\nNODE_PREFIX=${lab.prefixLength}\nNODE_GATEWAY=${lab.gateway}\nNODE_SETUP=${setup}\n`,
    ),
    ...(setup === 'prepared'
      ? preparedFiles({ ...options, authorizedKey })
      : [
          ...Object.entries(asInstalledNodeFiles({ system, gateway: lab.gateway, authorizedKey })).map(([path, text]) =>
            nodeFile(path, text),
          ),
          // Docker and containerd keep their default settings here, so the wrapper is put on PATH under the name runc.
          ...(options.runtime === 'wrapped-runc' ? [nodeFile('usr/local/sbin/runc', runcWrapper, 0o755)] : []),
        ]),
  ];
}

function preparedFiles({ authorizedKey, runtime }: NodeFilesOptions): NodeFile[] {
  return [
    nodeFile('etc/resolv.conf', 'options timeout:1 attempts:1\n'),
    nodeFile('etc/ssh/sshd_config', sshdConfig),
    nodeFile('etc/ssh/authorized_keys/cke', authorizedKey),
    nodeFile('etc/docker/daemon.json', dockerConfig(runtime)),
    nodeFile('etc/containerd/config.toml', containerdConfig(runtime)),
    ...(runtime === 'wrapped-runc' ? [nodeFile(runcWrapperPath.slice(1), runcWrapper, 0o755)] : []),
  ];
}

function nodeFile(path: string, text: string, mode = 0o644): NodeFile {
  return { path, text, mode };
}

function etcHostsText({ nodes, gateway }: NodeFilesOptions['lab'], self: NodeRecord): string {
  const lines = [...nodes.filter(({ name }) => name !== self.name), self].map(
    ({ address, name }) => `${address} ${name}`,
  );
  return ['127.0.0.1 localhost', '::1 localhost', `${gateway} ${registryHosts.join(' ')}`, ...lines, ''].join('\n');
}

const sshdConfig = `Port 22
HostKey /etc/ssh/ssh_host_ed25519_key
AuthorizedKeysFile /etc/ssh/authorized_keys/%u
PermitRootLogin no
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
UseDNS no
MaxStartups 100
MaxSessions 200
`;

function dockerConfig(runtime: NodeFilesOptions['runtime']): string {
  const wrapped = { runtimes: { lab: { path: runcWrapperPath } }, 'default-runtime': 'lab' };
  const settings = {
    'storage-driver': 'overlay2',
    'exec-opts': ['native.cgroupdriver=cgroupfs'],
    'shutdown-timeout': 3,
    ...(runtime === 'wrapped-runc' ? wrapped : {}),
  };
  return `${JSON.stringify(settings, null, 2)}\n`;
}

function containerdConfig(runtime: NodeFilesOptions['runtime']): string {
  return `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  restrict_oom_score_adj = ${runtime === 'wrapped-runc'}
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/opt/cni/bin"
    conf_dir = "/etc/cni/net.d"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
      SystemdCgroup = false
${runtime === 'wrapped-runc' ? `      BinaryName = "${runcWrapperPath}"\n` : ''}`;
}

/**
 * Edits the bundle's config (or the process spec of an `exec`), then runs runc. The edit removes CAP_SYS_RESOURCE, which the host does not
 * grant. It also resets a negative oomScoreAdj to 0, because a negative value needs that capability.
 */
const runcWrapper = `#!/bin/sh
verb=
bundle=.
process=
previous=
for argument in "$@"; do
  case $previous in
    --bundle | -b) bundle=$argument ;;
    --process | -p) process=$argument ;;
  esac
  case $argument in
    --bundle=*) bundle=\${argument#--bundle=} ;;
    --process=*) process=\${argument#--process=} ;;
    create | run | exec) [ -n "$verb" ] || verb=$argument ;;
  esac
  previous=$argument
done
case $verb in
  create | run) file=$bundle/config.json ;;
  exec) file=$process ;;
  *) file= ;;
esac
if [ -n "$file" ]; then
  sed -i -z -e 's/"CAP_SYS_RESOURCE",//g' -e 's/,[[:space:]]*"CAP_SYS_RESOURCE"//g' -e 's/"oomScoreAdj": *-[0-9]*/"oomScoreAdj":0/g' "$file"
fi
exec /usr/sbin/runc "$@"
`;

interface InstalledOptions {
  readonly system: System;
  readonly gateway: string;
  readonly authorizedKey: string;
}

/**
 * The files of an `as-installed` node, by path. Such a node resembles a server on which only Docker's installation guide was followed:
 * sshd and Docker keep their default settings. The node's DNS server is the lab's gateway, so DNS works only while a test runs a DNS server
 * on that address. The gateway also proxies the Debian package archives that the host uses.
 */
function asInstalledNodeFiles({ system, gateway, authorizedKey }: InstalledOptions): Readonly<Record<string, string>> {
  const proxyUrl = `http://${gateway}:${packagePort}`;
  return {
    'home/cke/.ssh/authorized_keys': authorizedKey,
    'etc/containerd/config.toml': '# As the package containerd.io ships it.\ndisabled_plugins = ["cri"]\n',
    'etc/systemd/resolved.conf.d/lab.conf': `[Resolve]\nDNS=${gateway}\n`,
    'etc/apt/sources.list': [
      `deb ${proxyUrl}/debian ${system} main`,
      `deb ${proxyUrl}/debian ${system}-updates main`,
      `deb ${proxyUrl}/debian-security ${system}-security main`,
      '',
    ].join('\n'),
    // The Release file of an unreleased Debian suite expires after one week, and the mirror's copy may be older than that.
    'etc/apt/apt.conf.d/90lab': 'Acquire::Check-Valid-Until "false";\n',
  };
}
