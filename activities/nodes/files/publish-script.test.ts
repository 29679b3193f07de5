import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { detectedResolvConfComment } from '../../../cluster/components/specs/kubelet-config.ts';
import { parseDamage } from './damage.ts';
import { publishScript } from './publish-script.ts';

const systemdResolvConfPath = '/run/systemd/resolve/resolv.conf';
const stubResolvConf = 'nameserver 127.0.0.53\noptions edns0 trust-ad\nsearch .\n';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'cke-publish-'));
});
afterEach(() => rmSync(root, { recursive: true }));

/** Runs the script in a temporary directory that imitates a node with this /etc/resolv.conf and this kubelet configuration. */
async function runScript(node: { resolvConf: string; configuration: string }) {
  writeFileSync(join(root, 'resolv.conf'), node.resolvConf);
  const set = join(root, 'host/etc/kubernetes/.sets/kubelet');
  mkdirSync(join(set, '..gen-1/kubelet'), { recursive: true });
  writeFileSync(join(set, '..gen-1/kubelet/config.yml'), node.configuration);
  for (const name of ['.paths', '.sums']) writeFileSync(join(set, '..gen-1', name), '');
  symlinkSync('..gen-1', join(set, '..data'));
  const script = publishScript
    .replaceAll('</etc/resolv.conf', `<${root}/resolv.conf`)
    .replaceAll('/host', `${root}/host`)
    .replaceAll(/\/cke(?=[/\n])/gu, `${root}/cke`);
  // Exit code 3 means that the script found damaged files.
  await promisify(execFile)('sh', ['-c', script]).catch(({ code }: { code: unknown }) => expect(code).toBe(3));
  return {
    resolvers: readFileSync(join(root, 'cke/resolvers'), 'utf8').trim(),
    damage: parseDamage(readFileSync(join(root, 'cke/damage'), 'utf8')),
  };
}

describe('finding the file that lists the node’s upstream resolvers', () => {
  test.each([
    ['with systemd-resolved, the script picks that service’s file', stubResolvConf, systemdResolvConfPath],
    ['comments in /etc/resolv.conf are ignored', `# 127.0.0.53 is the stub\n${stubResolvConf}`, systemdResolvConfPath],
    [
      'without systemd-resolved, the script picks /etc/resolv.conf',
      'nameserver 10.0.0.2\nnameserver 10.0.0.3\n',
      '/etc/resolv.conf',
    ],
    [
      'with another resolver next to the stub, the script picks /etc/resolv.conf',
      `${stubResolvConf}nameserver 10.0.0.2\n`,
      '/etc/resolv.conf',
    ],
    ['without any resolver, the script picks /etc/resolv.conf', 'search example.com\n', '/etc/resolv.conf'],
  ])('%s', async (_, resolvConf, expected) => {
    expect((await runScript({ resolvConf, configuration: '' })).resolvers).toBe(expected);
  });
});

describe('resolvConf in the kubelet’s configuration', () => {
  const plainResolvConf = 'nameserver 10.0.0.2\n';
  const systemdKubeletConfig = `kind: KubeletConfiguration\nresolvConf: ${systemdResolvConfPath} ${detectedResolvConfComment}\n`;
  const resolverDamage = [{ set: 'kubelet', path: 'kubelet/config.yml', what: 'resolvers' }];
  test.each([
    [
      'is reported as damage if it is unset and the node uses systemd-resolved',
      stubResolvConf,
      'kind: KubeletConfiguration\n',
      resolverDamage,
    ],
    [
      'is accepted if it is unset and the node does not use systemd-resolved',
      plainResolvConf,
      'kind: KubeletConfiguration\n',
      [],
    ],
    ['is accepted if it was written for systemd-resolved, which is running', stubResolvConf, systemdKubeletConfig, []],
    [
      'is reported as damage if it was written for systemd-resolved, which is now off',
      plainResolvConf,
      systemdKubeletConfig,
      resolverDamage,
    ],
    ['is accepted if the user names a file', stubResolvConf, 'resolvConf: /etc/pods-resolv.conf\n', []],
    [
      'is accepted if the user’s --resolv-conf flag names the stub file',
      stubResolvConf,
      'resolvConf: "/etc/resolv.conf"\n',
      [],
    ],
    ['is accepted if the user sets an empty value', stubResolvConf, 'resolvConf: ""\n', []],
  ])('%s', async (_, resolvConf, configuration, expected) => {
    expect((await runScript({ resolvConf, configuration })).damage).toEqual(expected);
  });
});
