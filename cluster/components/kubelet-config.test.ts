import { expect, test } from 'vitest';
import { textFile } from './files.ts';
import { kubeletPaths, withResolvConf } from './kubelet-config.ts';
import type { ComponentSpec } from './spec.ts';

const resolved = '/run/systemd/resolve/resolv.conf';

function installed(resolvConf: string, { flags = [], text = 'kind: x\n' }: { flags?: string[]; text?: string } = {}) {
  const container = { command: ['kubelet', ...flags] } as ComponentSpec['container'];
  const [file] = withResolvConf({ container, files: [textFile(kubeletPaths.configuration, text)] }, resolvConf);
  return file?.content === 'text' ? file.text : undefined;
}

test('resolvConf is not added when the node’s resolvers are listed in /etc/resolv.conf', () => {
  expect(installed('/etc/resolv.conf')).toBe('kind: x\n');
});

test('the resolv.conf of systemd-resolved is added, with a comment that it was found on the node', () => {
  expect(installed(resolved)).toBe(`kind: x\nresolvConf: ${resolved} # found on the node\n`);
});

test.each(['/etc/resolv.conf', resolved])(
  'when the node uses %s, --resolv-conf is copied into the configuration file, where the resolver check reads it',
  (found) => {
    expect(installed(found, { flags: ['--resolv-conf=/etc/pods.conf'] })).toBe(
      'kind: x\nresolvConf: "/etc/pods.conf"\n',
    );
  },
);

test('a declared resolvConf is kept', () => {
  expect(installed(resolved, { text: 'resolvConf: /etc/pods.conf\n' })).toBe('resolvConf: /etc/pods.conf\n');
});
