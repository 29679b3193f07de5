import { expect, test } from 'vitest';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import { declare } from '../../cluster/decide/testing/fleet.ts';
import type { FileSet } from '../node/file-set.ts';
import { nodeFileActivities } from './node-files.ts';

const mandate = { cluster: 'test', revision: 1, epoch: 1, node: 'worker-1' };
const issued = { certificate: 'certificate', privateKey: 'key', issued: { kind: 'kubelet' } };

/** The kubelet configuration text for a node whose DNS resolvers are listed in the file `resolvers`. */
async function installedKubeletConfiguration({
  resolvers,
  options = '',
}: {
  resolvers: string;
  options?: string;
}): Promise<string> {
  const declaration = declare({ workers: 1, options });
  const node = declaration.nodes.find(({ name }) => name === mandate.node)!;
  const installed: FileSet[] = [];
  const files = {
    readManifest: async () => undefined,
    resolvConf: async () => resolvers,
    runtime: async () => ({ init: 'systemd', files: [] }),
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
