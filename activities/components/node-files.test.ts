import { expect, test } from 'vitest';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { RuntimeFacts } from '../../cluster/nodes/needs/facts.ts';
import { runtimeWith } from '../../cluster/nodes/needs/testing/ready-node.ts';
import type { FileSet } from '../nodes/files/file-set.ts';
import { filesDigest } from './render-files.ts';
import { nodeFileActivities } from './node-files.ts';

const mandate = { cluster: 'test', revision: 1, epoch: 1, node: 'worker-1' };
const issued = { certificate: 'certificate', privateKey: 'key', issued: { kind: 'kubelet' } };

/** The text of the kubelet's configuration that is installed, if any. The node's DNS resolvers are listed in the file `resolvers`. */
async function installedKubeletConfiguration({
  resolvers = '/etc/resolv.conf',
  options = '',
  runtime = runtimeWith('cgroupfs'),
  hasFiles = false,
}: {
  resolvers?: string;
  options?: string;
  runtime?: RuntimeFacts;
  /** Whether the node has the spec's files already. */
  hasFiles?: boolean;
}): Promise<string> {
  const declaration = declare({ workers: 1, options });
  const node = declaration.nodes.find(({ name }) => name === mandate.node)!;
  const installed: FileSet[] = [];
  const files = {
    readManifest: async () => (hasFiles ? { digest: filesDigest(spec), certificates: [] } : undefined),
    damage: async () => [],
    resolvConf: async () => resolvers,
    runtime: async () => runtime,
    installFileSet: async (set: FileSet) => void installed.push(set),
  };
  const spec = componentSpec({ declaration, node, component: 'kubelet' });
  const activities = nodeFileActivities({
    nodeLookup: { declared: async () => ({ declaration, node, files, wanted: async () => spec }) },
    fence: { mayAct: async () => undefined },
    vault: { issue: async () => issued, authorityBundle: async () => 'CA' },
    store: { rotations: { list: async () => [] } },
  } as never);
  await activities.installFiles({ ...mandate, component: 'kubelet' });
  const file = installed[0]?.files.find(({ path }) => path.endsWith('/config.yml'));
  return file?.bytes.toString() ?? '';
}

const systemdResolvConf = '/run/systemd/resolve/resolv.conf';
const declaredOptions = `  kubelet:
    config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, resolvConf: /etc/pods.conf}`;

test.each([
  [
    'the node’s upstream resolvers, if the node uses systemd-resolved',
    { resolvers: systemdResolvConf },
    `resolvConf: ${systemdResolvConf} # found on the node`,
  ],
  ['the resolvers in /etc/resolv.conf, which is the kubelet’s default', { resolvers: '/etc/resolv.conf' }, undefined],
  [
    'the resolvers that the user declares in the kubelet configuration',
    { resolvers: systemdResolvConf, options: declaredOptions },
    'resolvConf: /etc/pods.conf',
  ],
  [
    'the resolvers that the user sets with a flag',
    { resolvers: systemdResolvConf, options: '  kubelet: {extra_args: [--resolv-conf=/etc/pods.conf]}' },
    'resolvConf: "/etc/pods.conf"',
  ],
])('which resolvers does the kubelet give to pods? %s', async (_, node, line) => {
  const lines = (await installedKubeletConfiguration(node)).split('\n').filter((one) => one.startsWith('resolvConf'));
  expect(lines).toEqual(line === undefined ? [] : [line]);
});

const declaring = (driver: string) =>
  `  kubelet:\n    config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, cgroupDriver: ${driver}}`;

test.each([
  ['systemd, if containerd has it', { runtime: runtimeWith('systemd') }, 'systemd'],
  ['systemd, after containerd was switched to it', { runtime: runtimeWith('systemd'), hasFiles: true }, 'systemd'],
  ['its default, if containerd has cgroupfs', {}, undefined],
  ['the declared one', { runtime: runtimeWith('systemd'), options: declaring('systemd') }, 'systemd'],
  [
    'the declared one, which containerd 2 overrides',
    { runtime: { ...runtimeWith('cgroupfs'), version: '2.1.5' }, options: declaring('systemd') },
    'systemd',
  ],
  [
    'its default, if CRI-O runs the pods',
    { runtime: runtimeWith('systemd'), options: '  kubelet: {cri_endpoint: /run/crio/crio.sock}' },
    undefined,
  ],
])('which cgroup driver does the kubelet get? %s', async (_, node, driver) => {
  const lines = (await installedKubeletConfiguration(node)).match(/^cgroupDriver.*/gm);
  expect(lines).toEqual(driver === undefined ? null : [`cgroupDriver: ${driver}`]);
});

test('the files of a kubelet on cgroupfs are not installed again', async () => {
  expect(await installedKubeletConfiguration({ hasFiles: true })).toBe('');
});

test.each([false, true])(
  'a declared driver that containerd 1 does not use is refused; has files: %s',
  async (hasFiles) => {
    await expect(installedKubeletConfiguration({ options: declaring('systemd'), hasFiles })).rejects.toMatchObject({
      complaint: { code: 'PreflightFailed', node: 'worker-1', fix: expect.stringContaining('worker-1 --drain') },
    });
  },
);
