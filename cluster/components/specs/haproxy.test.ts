import { expect, test } from 'vitest';
import { accepted, document, options } from '../../declaration/testing/minimal.ts';
import { componentSpec } from '../component-spec.ts';

/** The configuration of rivers with these flags. */
function configurationWith(flags: string): string {
  const declaration = accepted(document(options('rivers', `extra_args: [${flags}]`)));
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  const { files } = componentSpec({ declaration, node, component: 'rivers' });
  return files.flatMap((file) => (file.content === 'text' ? [file.text] : [])).join('\n');
}

test.each([
  ['', 'srvtcpka-idle 2s', 'server cp-1 10.0.0.11:6443 tcp-ut 5000ms'],
  ['--dial-keep-alive=6s', 'srvtcpka-idle 6s', 'tcp-ut 9000ms'],
  ['--dial-keep-alive=1m', 'srvtcpka-idle 1m', 'tcp-ut 63000ms'],
])('an unresponsive upstream is probed three times before its connection is dropped: %s', (flags, ...settings) => {
  for (const setting of settings) expect(configurationWith(flags)).toContain(setting);
});

test('a failed health check does not close existing connections', () =>
  expect(configurationWith('')).not.toContain('on-marked-down'));

test('when all health checks fail, every upstream is still tried', () =>
  expect(configurationWith('')).toContain('server cp-1_unchecked 10.0.0.11:6443 tcp-ut 5000ms no-check backup'));
