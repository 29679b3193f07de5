import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { parseRuntimeFacts, runtimeScript } from '../../activities/nodes/needs/runtime-facts.ts';
import { containerdConfigOf } from '../../cluster/nodes/needs/cgroup-driver.ts';
import {
  cgroupDriverOf,
  type ConfigEdit,
  pauseImageOf,
  setCgroupDriver,
  setPauseImage,
} from '../../cluster/nodes/needs/containerd-config.ts';

/** A node that has only these files, by their path below /etc/containerd. */
function nodeWith(files: Record<string, string>, version: string) {
  const host = mkdtempSync(join(tmpdir(), 'node-'));
  const pathOf = (name: string) => join(host, 'etc/containerd', name);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(pathOf(name)), { recursive: true });
    writeFileSync(pathOf(name), text);
  }
  const shell = (script: string) => execFileSync('sh', ['-c', script], { encoding: 'utf8' });
  return {
    text: (name: string) => readFileSync(pathOf(name), 'utf8'),
    config() {
      const lines = shell(`host=${host}\n${runtimeScript.replace('/proc/[0-9]*/comm', '/dev/null')}`).split('\n');
      return containerdConfigOf({ ...parseRuntimeFacts(lines), version });
    },
    /** Runs the commands, except those that need containerd. */
    run({ draft, activate }: ConfigEdit) {
      for (const command of [...draft, ...activate].filter((one) => !/^(containerd|systemctl) /.test(one)))
        shell(command.replaceAll('/etc/containerd', pathOf('')));
    },
  };
}

const cri = 'plugins."io.containerd.grpc.v1.cri"';
const runtime = 'plugins."io.containerd.cri.v1.runtime"';
const systemdIn = (plugin: string, name = 'runc') =>
  `[${plugin}.containerd.runtimes.${name}.options]\nSystemdCgroup = true\n`;
const withImport = {
  'config.toml': `version = 2\nimports = [\n  "/etc/containerd/conf.d/*.toml",\n]\n${systemdIn(cri)}`,
  'conf.d/a.toml': `[${cri}]\nsandbox_image = "a"`,
};

test.each<[string, Record<string, string> | string, string, string | undefined]>([
  ['no file', {}, '1.7.24', 'cgroupfs'],
  ['version 1', systemdIn('plugins.cri'), '1.7.24', 'systemd'],
  ['version 2', `version = 2\n${systemdIn(cri)}`, '1.7.24', 'systemd'],
  ['version 2, read by containerd 2', `version = 2\n${systemdIn(cri)}`, '2.1.9', 'systemd'],
  ['version 3', `version = 3\n${systemdIn(runtime)}`, '2.1.9', 'systemd'],
  ['the names of version 2 without "version"', systemdIn(cri), '1.7.24', 'cgroupfs'],
  ['the names of version 2 in version 3', `version = 3\n${systemdIn(cri)}`, '2.1.9', 'cgroupfs'],
  ['a runtime that is not the default', `version = 2\n${systemdIn(cri, 'nvidia')}`, '1.7.24', 'cgroupfs'],
  [
    'another default runtime',
    `version = 2\n[${cri}.containerd]\ndefault_runtime_name = "nvidia"\n${systemdIn(cri, 'nvidia')}`,
    '1.7.24',
    'systemd',
  ],
  ['an import, which replaces the plugin’s settings in containerd 1', withImport, '1.7.24', 'cgroupfs'],
  ['an import, which containerd 2 merges', withImport, '2.1.9', 'systemd'],
  ['a file that is not TOML', '[plugins', '1.7.24', undefined],
])('the cgroup driver is read from %s', (_which, files, version, driver) => {
  const config = nodeWith(typeof files === 'string' ? { 'config.toml': files } : files, version).config();
  expect(config && cgroupDriverOf(config)).toBe(driver);
});

const dump = (version: number, plugin: string) => `imports = ["/etc/containerd/config.toml"]
version = ${version}
[${plugin}.containerd.runtimes.other.options]
  SystemdCgroup = 'untouched'
[${plugin}.containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"

  [${plugin}.containerd.runtimes.runc.options] # of runc
    BinaryName = ""
    SystemdCgroup = false
`;

test.each<[string, string | undefined, string]>([
  ['Debian’s file', `version = 2\n[plugins]\n  [${cri}]\n    [${cri}.cni]\n      bin_dir = "/usr/lib/cni"`, '1.7.24'],
  ['the file of containerd.io', '# Docker\ndisabled_plugins = []\n#[grpc]\n', '1.7.24'],
  ['a dump of containerd 1', dump(2, cri), '1.7.24'],
  ['a dump of containerd 2', dump(3, runtime.replaceAll('"', "'")), '2.1.9'],
  ['a missing file', undefined, '1.7.24'],
])('the driver and the pause image are set in %s', (_which, text, version) => {
  const node = nodeWith(text === undefined ? {} : { 'config.toml': text }, version);
  // Both edits are planned from one look at the node, and each may be repeated.
  const edits = [setPauseImage(node.config()!, 'mirror/pause:1'), setCgroupDriver(node.config()!, 'systemd')];
  for (const edit of [...edits, ...edits]) node.run(edit);
  expect([cgroupDriverOf(node.config()!), pauseImageOf(node.config()!)]).toEqual(['systemd', 'mirror/pause:1']);
  const lines = node.text('config.toml').split('\n');
  expect(lines).toContain('  runtime_type = "io.containerd.runc.v2"');
  expect(lines).toEqual(expect.arrayContaining((text ?? '').split('\n').filter((line) => !line.endsWith('= false'))));
  node.run(setCgroupDriver(node.config()!, 'cgroupfs'));
  expect(cgroupDriverOf(node.config()!)).toBe('cgroupfs');
  expect(node.text('config.toml.before-cke')).toBe(text ?? '');
});

test('a setting goes into the import that would hide it from containerd 1', () => {
  const node = nodeWith(withImport, '1.7.24');
  node.run(setCgroupDriver(node.config()!, 'systemd'));
  expect([cgroupDriverOf(node.config()!), pauseImageOf(node.config()!)]).toEqual(['systemd', 'a']);
});
