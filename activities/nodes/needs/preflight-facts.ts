import type { ContainerdFacts, NodeFacts, UfwFacts } from '../../../cluster/nodes/needs/facts.ts';
import { parseRuntimeFacts, runtimeScript } from './runtime-facts.ts';

/** The node facts that `factScript` prints. The remaining facts come from Docker and from the clock. */
export type ScriptFacts = Omit<NodeFacts, 'docker' | 'clockOffset' | 'running'>;

/**
 * Returns a script that prints facts about the node, one per line. The script takes no input and works in any POSIX shell. It runs as
 * root, either directly on the node or in a container that mounts the node's directories below /host.
 */
export function factScript(where: 'in a container' | 'on the node'): string {
  return `host=${where === 'in a container' ? '/host' : ''}
sed -n 's/^ID=/system /p; s/^ID_LIKE=/like /p' $host/etc/os-release
echo "processor $(uname -m)"
sed -n 's/^MemTotal: */memory /p' /proc/meminfo
df -Pk $host/var/lib | tail -n 1 | sed 's/^/disk /'
[ ! -e /sys/fs/cgroup/cgroup.controllers ] || echo 'cgroup 2'
sed 's/^/swap /' /proc/swaps
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | sed 's/^/tcp /'
grep -q overlay /proc/filesystems && echo 'filesystem overlay'
for setting in net/ipv4/ip_forward net/bridge/bridge-nf-call-iptables net/netfilter/nf_conntrack_count; do
  [ ! -r "/proc/sys/$setting" ] || echo "setting $setting $(cat "/proc/sys/$setting")"
done
grep -vE ' /(run|var/lib)/(containerd|docker|kubelet/pods|netns|user)/' /proc/1/mountinfo | sed 's/^/mount /'
for program in dockerd containerd crio; do
  for directory in bin sbin local/bin local/sbin; do
    [ ! -x "$host/usr/$directory/$program" ] || echo "program $program"
  done
done
for socket in $(find $host/run -maxdepth 3 -type s 2>/dev/null); do echo "socket \${socket#$host}"; done
for file in $(ls $host/etc/cni/net.d 2>/dev/null); do echo "cni $file"; done
${runtimeScript}
programs=
config=$host/etc/containerd/config.toml
if [ -f "$config" ]; then
  list_of disabled_plugins "$config" | sed 's/^/containerd-disabled /'
  programs=$(sed -n 's/^[[:space:]]*bin_dir[[:space:]]*=[[:space:]]*.\\(.*\\).[[:space:]]*$/\\1/p' "$config" | head -n 1)
  [ "$config" -nt "$host/run/containerd/containerd.sock" ] && echo 'containerd-configuration newer'
fi
# Debian's containerd has another default.
[ -n "$programs" ] || ! grep -q /usr/lib/cni $host/usr/bin/containerd 2>/dev/null || programs=/usr/lib/cni
if [ -n "$programs" ]; then
  [ ! -L "$host$programs" ] || programs=$(readlink "$host$programs")
  echo "containerd-cni $programs"
  for program in $(ls "$host$programs" 2>/dev/null); do echo "containerd-program $program"; done
fi
# An interface in the trusted zone admits all traffic, so firewalld counts as off. NetworkManager stores zones in its own files.
if [ "\${processes#*:firewalld}" != "$processes" ] &&
  ! grep -qs '^DefaultZone=trusted' $host/etc/firewalld/firewalld.conf &&
  ! grep -qs '<interface ' $host/etc/firewalld/zones/trusted.xml &&
  ! grep -rqs '^zone=trusted' $host/etc/NetworkManager/system-connections; then
  echo 'firewalld on'
  sed -n 's/.*<source address="\\([^"]*\\)".*/firewalld-trusted \\1/p' $host/etc/firewalld/zones/trusted.xml 2>/dev/null
  grep -h '<port ' $host/etc/firewalld/zones/*.xml 2>/dev/null | sed 's/.* port="\\([0-9]*\\)".*/firewalld-open \\1/'
fi
if grep -qs '^ENABLED=yes' $host/etc/ufw/ufw.conf && [ -e $host/usr/sbin/ufw ]; then
  echo 'ufw on'
  sed -n 's/^DEFAULT_\\(INPUT\\|FORWARD\\)_POLICY=.\\?ACCEPT.*/ufw-admits \\1/p' $host/etc/default/ufw
  sed -n 's/^### tuple ### /ufw-rule /p' $host/etc/ufw/user.rules $host/etc/ufw/user6.rules
fi
[ ! -d $host/etc/crio ] ||
  cat $host/etc/crio/crio.conf $host/etc/crio/crio.conf.d/* 2>/dev/null | sed -n 's/^[[:space:]]*pause_image *= */crio-pause /p'
[ -n "$host" ] || iptables -w -S FORWARD 2>/dev/null | sed 's/^/forward /'
:
`;
}

/** Parses the script's output; unknown lines are ignored. */
export function parseFacts(lines: string[]): ScriptFacts {
  const valuesOf = (word: string) =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  return {
    system: { id: unquoted(valuesOf('system')[0]), like: unquoted(valuesOf('like')[0]).split(' ').filter(Boolean) },
    processor: valuesOf('processor')[0],
    memoryKilobytes: valuesOf('memory').map((line) => Number.parseInt(line, 10))[0],
    freeKilobytes: valuesOf('disk').map((line) => Number(line.trim().split(/\s+/)[3]))[0],
    cgroupVersion: valuesOf('cgroup').includes('2') ? 2 : 1,
    swaps: valuesOf('swap')
      .filter((line) => line.startsWith('/'))
      .map((line) => line.split(/\s+/)[0] ?? ''),
    listening: valuesOf('tcp').flatMap(listeningPort),
    filesystems: valuesOf('filesystem'),
    settings: Object.fromEntries(valuesOf('setting').map((line) => splitOnce(line))),
    mounts: valuesOf('mount').map(mountOf),
    programs: [...new Set(valuesOf('program'))],
    sockets: valuesOf('socket'),
    cniFiles: valuesOf('cni'),
    containerd: containerdOf(valuesOf),
    runtime: parseRuntimeFacts(lines),
    crioPauseImage: valuesOf('crio-pause')
      .map((value) => unquoted(value.replace(/#.*/, '')))
      .at(-1),
    firewalld: valuesOf('firewalld').includes('on')
      ? { trusted: valuesOf('firewalld-trusted'), open: valuesOf('firewalld-open').map(Number) }
      : 'off',
    ufw: valuesOf('ufw').includes('on') ? ufwOf(valuesOf) : 'off',
    forwardRules: valuesOf('forward'),
  };
}

/** ufw notes each rule as `ACTION PROTOCOL PORTS TO SOURCE-PORTS FROM [APPLICATIONS] DIRECTION [comment=…]`. */
function ufwOf(valuesOf: (word: string) => string[]): UfwFacts {
  const admitted = valuesOf('ufw-admits');
  return {
    admitsByDefault: { incoming: admitted.includes('INPUT'), routed: admitted.includes('FORWARD') },
    rules: valuesOf('ufw-rule').flatMap((line) => {
      const [action = '', protocol = '', ports = '', to = '', , from = '', ...rest] = line
        .replace(/ comment=.*/, '')
        .split(' ');
      const traffic = action.startsWith('route:') ? 'routed' : 'incoming';
      const isOutgoing = traffic === 'incoming' && rest.at(-1)?.startsWith('out');
      return /^(route:)?allow/.test(action) && !isOutgoing ? [{ traffic, protocol, ports, from, to }] : [];
    }),
  };
}

function containerdOf(valuesOf: (word: string) => string[]): ContainerdFacts {
  return {
    disabledPlugins: valuesOf('containerd-disabled')[0] ?? '[]',
    cniDirectory: valuesOf('containerd-cni')[0],
    cniPrograms: valuesOf('containerd-program'),
    configuration: valuesOf('containerd-configuration').includes('newer') ? 'newer than the process' : 'in force',
  };
}

function unquoted(value = ''): string {
  return value.trim().replaceAll(/^["']|["']$/g, '');
}

function splitOnce(line: string): [string, string] {
  const at = line.indexOf(' ');
  return [line.slice(0, at), line.slice(at + 1)];
}

/** Parses a line of /proc/net/tcp. The local address is hexadecimal, and state 0A means LISTEN. */
function listeningPort(line: string): number[] {
  const [, local = '', , state] = line.trim().split(/\s+/);
  const port = Number.parseInt(local.split(':')[1] ?? '', 16);
  return state === '0A' && Number.isInteger(port) ? [port] : [];
}

/** Parses a line of /proc/PID/mountinfo. The fifth field is the path. `shared:N` is one of the optional fields, which end at a dash. */
function mountOf(line: string): NodeFacts['mounts'][number] {
  const [, , , , path = '', , ...optional] = line.split(' ');
  const tags = optional.slice(0, optional.indexOf('-'));
  return { path, propagation: tags.some((tag) => tag.startsWith('shared:')) ? 'shared' : 'private' };
}
