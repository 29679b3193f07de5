import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { installDocker } from '../../cluster/nodes/needs/packages.ts';
import { oldRuntimes } from '../../cluster/nodes/needs/old-runtimes.ts';
import { unmetRuntimeRequirements } from '../../cluster/nodes/needs/runtime-requirements.ts';
import { ordinaryRequirements, readyNode } from '../../cluster/nodes/needs/testing/ready-node.ts';

/** Runs the recommended fix commands, except the restart, on a temporary config file and returns its new contents. */
function fixedConfig(text: string, containerd: Partial<typeof readyNode.containerd>): string {
  const file = join(mkdtempSync(join(tmpdir(), 'containerd-')), 'config.toml');
  writeFileSync(file, text);
  const unmetNeeds = unmetRuntimeRequirements(
    { ...readyNode, containerd: { ...readyNode.containerd, ...containerd } },
    ordinaryRequirements,
  );
  for (const { cure } of unmetNeeds)
    for (const command of cure.by === 'commands' ? cure.commands : [])
      if (command.startsWith('sed')) execFileSync('sh', ['-c', command.replace('/etc/containerd/config.toml', file)]);
  expect(readFileSync(`${file}.before-cke`, 'utf8')).toBe(text);
  return readFileSync(file, 'utf8');
}

const comment = '# not "cri" here: disabled_plugins = ["cri"]\n';
const table = '[plugins."cri"]\n  sandbox_image = "pause"\n';

test.each([
  ['as Docker ships it', 'disabled_plugins = ["cri"]', 'disabled_plugins = []'],
  ['first in the list', 'disabled_plugins = ["cri", "aufs"]', 'disabled_plugins = ["aufs"]'],
  ['last in the list', "  disabled_plugins=['aufs', 'cri']", "  disabled_plugins=['aufs', ]"],
  [
    'as the two plugins of containerd 2',
    'disabled_plugins = ["io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime"]',
    'disabled_plugins = []',
  ],
  ['on a line of its own', 'disabled_plugins = [\n  "cri",\n  "aufs",\n]', 'disabled_plugins = [\n\n  "aufs",\n]'],
])('the CRI plugin is removed from disabled_plugins: %s', (_which, before, after) => {
  const disabledPlugins = before.slice(before.indexOf('[')).replaceAll('\n', ' ');
  expect(fixedConfig(`${comment}${before}\n${table}`, { disabledPlugins })).toBe(`${comment}${after}\n${table}`);
});

test('the CRI plugin is also recognised by its full name', () => {
  const name = 'io.containerd.grpc.v1.cri';
  const text = `disabled_plugins = ["${name}"]\n[plugins."${name}".cni]\n`;
  expect(fixedConfig(text, { disabledPlugins: `["${name}"]` })).toBe(
    `disabled_plugins = []\n[plugins."${name}".cni]\n`,
  );
});

test.each([
  [
    'apt does not offer containerd 2: Docker’s repository is added',
    '1.7.29-1',
    /^deb \[signed-by=\S+docker\.asc\] https:\S+ \w+ stable\n$/,
  ],
  ['apt offers containerd 2 from a mirror: its sources are unchanged', '2.2.1-1', /^$/],
])('%s', (_which, candidate, expectedContents) => {
  const directory = mkdtempSync(join(tmpdir(), 'apt-'));
  const list = join(directory, 'docker.list');
  writeFileSync(list, '');
  const { cure } =
    oldRuntimes([{ name: 'a', runtime: 'containerd://1.7.24', system: 'Debian GNU/Linux 13 (trixie)' }])[0] ?? {};
  const [, addRepositoryCommand = ''] = cure?.by === 'commands' ? cure.commands : [];
  const command = addRepositoryCommand
    .replace('apt-cache policy containerd.io', `echo '  Candidate: ${candidate}'`)
    .replace('/usr/lib/apt/apt-helper', 'true')
    .replace('/etc/apt/sources.list.d', directory);
  execFileSync('sh', ['-c', command]);
  expect(readFileSync(list, 'utf8')).toMatch(expectedContents);
});

test.each([
  [
    'dnf does not offer Docker: Docker’s repository is added',
    'false',
    /^\[docker-ce-stable\]\n.*baseurl=https:\S+\/\$releasever\/\$basearch\/stable\n/s,
  ],
  ['dnf offers Docker from a mirror: its repositories are unchanged', 'true', /^$/],
])('%s', (_which, listCommand, expectedContents) => {
  const directory = mkdtempSync(join(tmpdir(), 'dnf-'));
  const file = join(directory, 'docker-ce.repo');
  writeFileSync(file, '');
  const cure = installDocker({ id: 'rocky', like: ['rhel', 'centos', 'fedora'] });
  const [addRepositoryCommand = ''] = cure.by === 'commands' ? cure.commands : [];
  const command = addRepositoryCommand
    .replace('dnf list docker-ce', listCommand)
    .replace('/etc/yum.repos.d', directory);
  execFileSync('sh', ['-c', command]);
  expect(readFileSync(file, 'utf8')).toMatch(expectedContents);
});
