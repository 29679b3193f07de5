import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openLab } from '../../lab/lab.ts';

const lab = openLab({ name: 'installed' });

/** Runs a command as the node's operator, who logs in as cke and has sudo. */
const asOperator = (command: string) => lab.node('cp-1').exec(['su', '-l', 'cke', '-c', command]);

const criState = () => asOperator('sudo ctr plugins ls | awk \'$2 == "cri" { print $4 }\'');

describe('a server that was set up by following Docker’s installation guide', () => {
  beforeAll(() => lab.up({ controlPlanes: 1, workers: 0, setup: 'as-installed' }));
  afterAll(() => lab.down());

  test('lacks what Kubernetes needs', async () => {
    expect(await criState()).toBe('');
    expect(await asOperator('cat /etc/resolv.conf')).toMatch(/^nameserver 127\.0\.0\.53$/m);
    expect((await lab.node('cp-1').tryExec(['ls', '/opt/cni/bin'])).code).not.toBe(0);
  });

  test('can install packages with apt and apply new settings with systemctl, like any server', async () => {
    await asOperator('sudo apt-get update -qq && sudo apt-get install -y -qq containernetworking-plugins');
    expect(await asOperator('ls /usr/lib/cni')).toContain('loopback');
    await asOperator(
      'sudo sed -i /disabled_plugins/d /etc/containerd/config.toml && sudo systemctl restart containerd',
    );
    expect(await criState()).toBe('ok\n');
    await asOperator('sudo systemctl stop docker');
    const { code, stdout } = await lab.node('cp-1').tryExec(['systemctl', 'is-active', 'containerd', 'docker']);
    expect([code, stdout]).toEqual([3, 'active\ninactive\n']);
  });
});
