import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { factScript, parseFacts, type ScriptFacts } from './preflight-facts.ts';

const scriptOutput = `system rocky
like "rhel centos fedora"
memory 4030412 kB
swap Filename				Type		Size		Used		Priority
swap /dev/sda2                               partition	2097148		0		-2
tcp   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
tcp    0: 0100007F:1B1F 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1 1 0 100 0 0 10 0
tcp    1: 0B01580A:0016 0101580A:C350 01 00000000:00000000 02:000A 00000000     0        0 2 2 0 20 4 0 10 -1
tcp    0: 00000000000000000000000000000000:192B 00000000000000000000000000000000:0000 0A 00000000:0 00:0 0 0 0 3 1 0
cgroup 2
filesystem overlay
setting net/ipv4/ip_forward 0
disk /dev/vda 263174212 28000000 64000000  31% /host/var/lib
mount 21 1 254:1 / / rw,relatime shared:1 - ext4 /dev/vda1 rw
mount 90 21 254:2 / /var/lib rw,relatime - ext4 /dev/vda2 rw
program dockerd
program dockerd
socket /run/containerd/containerd.sock
cni 87-podman-bridge.conflist
containerd-disabled ["aufs",   'cri', ]
containerd-cni /usr/lib/cni
containerd-program bridge
containerd-configuration newer
firewalld on
firewalld-trusted 10.0.0.11
firewalld-open 6443
something else`.split('\n');

test('the output of the preflight script is parsed', () => {
  expect(parseFacts(scriptOutput)).toEqual({
    system: { id: 'rocky', like: ['rhel', 'centos', 'fedora'] },
    memoryKilobytes: 4_030_412,
    freeKilobytes: 64_000_000,
    cgroupVersion: 2,
    swaps: ['/dev/sda2'],
    listening: [6943, 6443],
    filesystems: ['overlay'],
    settings: { 'net/ipv4/ip_forward': '0' },
    mounts: [
      { path: '/', propagation: 'shared' },
      { path: '/var/lib', propagation: 'private' },
    ],
    programs: ['dockerd'],
    sockets: ['/run/containerd/containerd.sock'],
    cniFiles: ['87-podman-bridge.conflist'],
    containerd: {
      disabledPlugins: `["aufs",   'cri', ]`,
      cniDirectory: '/usr/lib/cni',
      cniPrograms: ['bridge'],
      configuration: 'newer than the process',
    },
    firewalld: { trusted: ['10.0.0.11'], open: [6443] },
    processor: undefined,
    runtime: { init: 'other', files: [] },
    crioPauseImage: undefined,
    ufw: 'off',
    forwardRules: [],
  } satisfies ScriptFacts);
});

/** Runs the script on a fake node that has only these files, and returns the parsed facts. */
function factsWith(files: Record<string, string>): ScriptFacts {
  const host = mkdtempSync(join(tmpdir(), 'node-'));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(host, path)), { recursive: true });
    writeFileSync(join(host, path), text);
  }
  const script = factScript('in a container')
    .replace('host=/host', `host=${host}`)
    .replace('/proc/[0-9]*/comm', `${host}/proc/[0-9]*/comm`);
  return parseFacts(
    execFileSync('sh', ['-c', script], { stdio: ['ignore', 'pipe', 'ignore'] })
      .toString()
      .split('\n'),
  );
}

test.each([
  ['as Docker ships it', '# disabled_plugins = []\ndisabled_plugins = ["cri"]\n', { disabledPlugins: '["cri"]' }],
  [
    'with a multi-line list',
    'disabled_plugins = [\n  "aufs",\n  "cri" ]\n',
    { disabledPlugins: '[   "aufs",   "cri" ]' },
  ],
  ['as Debian ships it', '  bin_dir = "/usr/lib/cni"\n', { cniDirectory: '/usr/lib/cni', cniPrograms: ['bridge'] }],
  [
    'without the relevant settings',
    'version = 2\n',
    { disabledPlugins: '[]', cniDirectory: undefined, cniPrograms: [] },
  ],
])('the script reads containerd’s config.toml %s', (_which, text, facts) => {
  const files = { 'etc/containerd/config.toml': text, 'usr/lib/cni/bridge': '', 'etc/os-release': 'ID=debian\n' };
  expect(factsWith(files)).toMatchObject({ system: { id: 'debian' }, containerd: facts });
});

test('Debian’s containerd has its own default directory for CNI programs', () => {
  const cniDirectoryFor = (text: string) =>
    factsWith({ 'usr/bin/containerd': `\0…${text}…\0` }).containerd.cniDirectory;
  expect(cniDirectoryFor('/usr/lib/cni')).toBe('/usr/lib/cni');
  expect(cniDirectoryFor('/opt/cni/bin')).toBeUndefined();
});

test.each<[string, Record<string, string>, ScriptFacts['firewalld']]>([
  ['is reported with its open ports if it is running', {}, { trusted: [], open: [6443] }],
  ['counts as off if it trusts all interfaces', { 'firewalld/firewalld.conf': 'DefaultZone=trusted\n' }, 'off'],
  [
    'counts as off if it trusts one interface',
    { 'firewalld/zones/trusted.xml': '<zone>\n  <interface name="eth1"/>\n</zone>\n' },
    'off',
  ],
  [
    'counts as off if it trusts a NetworkManager interface',
    { 'NetworkManager/system-connections/eth1.nmconnection': '[connection]\nzone=trusted\n' },
    'off',
  ],
])('firewalld %s', (_how, settings, firewalld) => {
  const files = {
    'proc/7/comm': 'firewalld\n',
    'etc/firewalld/zones/public.xml': '<zone>\n  <port port="6443" protocol="tcp"/>\n</zone>\n',
    ...Object.fromEntries(Object.entries(settings).map(([path, text]) => [`etc/${path}`, text])),
  };
  expect(factsWith(files).firewalld).toEqual(firewalld);
});

test('the rules by which ufw admits packets are read', () => {
  const tuples = [
    'allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 SSH - in comment=6f7574',
    'allow any 6443 0.0.0.0/0 any 0.0.0.0/0 out',
    'deny any any 0.0.0.0/0 any 10.0.0.11 in',
    'route:allow any any 10.244.0.0/16 any 0.0.0.0/0 in',
  ];
  const files = {
    'usr/sbin/ufw': '',
    'etc/ufw/ufw.conf': 'ENABLED=yes\n',
    'etc/default/ufw': 'DEFAULT_INPUT_POLICY="DROP"\nDEFAULT_FORWARD_POLICY="ACCEPT"\n',
    'etc/ufw/user.rules': tuples.map((tuple) => `### tuple ### ${tuple}\n`).join(''),
  };
  expect(factsWith(files).ufw).toEqual({
    admitsByDefault: { incoming: false, routed: true },
    rules: [
      { traffic: 'incoming', protocol: 'tcp', ports: '22', from: '0.0.0.0/0', to: '0.0.0.0/0' },
      { traffic: 'routed', protocol: 'any', ports: 'any', from: '0.0.0.0/0', to: '10.244.0.0/16' },
    ],
  });
  expect(factsWith({ ...files, 'etc/ufw/ufw.conf': 'ENABLED=no\n' }).ufw).toBe('off');
});
