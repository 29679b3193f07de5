import { expect, test } from 'vitest';
import { textFile } from '../files.ts';
import { kubeletPaths, withResolvConf } from './kubelet-config.ts';
import type { ComponentSpec } from '../spec.ts';

const systemdResolvConf = '/run/systemd/resolve/resolv.conf';

function installedConfig(
  resolvConf: string,
  { flags = [], text = 'kind: x\n' }: { flags?: string[]; text?: string } = {},
) {
  const container = { command: ['kubelet', ...flags] } as ComponentSpec['container'];
  const [file] = withResolvConf({ container, files: [textFile(kubeletPaths.configuration, text)] }, resolvConf);
  return file?.content === 'text' ? file.text : undefined;
}

test('resolvConf is not added when the node’s resolvers are listed in /etc/resolv.conf', () => {
  expect(installedConfig('/etc/resolv.conf')).toBe('kind: x\n');
});

test('the resolv.conf of systemd-resolved is added, with a comment that it was found on the node', () => {
  expect(installedConfig(systemdResolvConf)).toBe(`kind: x\nresolvConf: ${systemdResolvConf} # found on the node\n`);
});

test.each(['/etc/resolv.conf', systemdResolvConf])(
  'when the node uses %s, the value of --resolv-conf is copied into the configuration file, because the resolver check reads that file',
  (found) => {
    expect(installedConfig(found, { flags: ['--resolv-conf=/etc/pods.conf'] })).toBe(
      'kind: x\nresolvConf: "/etc/pods.conf"\n',
    );
  },
);

test('a declared resolvConf is kept', () => {
  expect(installedConfig(systemdResolvConf, { text: 'resolvConf: /etc/pods.conf\n' })).toBe(
    'resolvConf: /etc/pods.conf\n',
  );
});
