import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { PreparedNode } from '../../../client/nodes/prepare-nodes.ts';
import { nodeEntry, spare, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster, untilReady } from '../support/cluster-setup.ts';
import { apply, cke, kubectl, lab, run, status } from '../support/harness.ts';

const node = 'old-1';
const pod = 'tenant';

const declarationWithOldNode = () =>
  writeDeclaration((document) => document.addIn(['nodes'], document.createNode(nodeEntry(node))));

async function prepare(...options: string[]): Promise<PreparedNode[]> {
  const { stdout } = await cke(
    'nodes',
    'prepare',
    declarationWithOldNode(),
    node,
    '--yes',
    '--output',
    'json',
    ...options,
  );
  return fromJson<PreparedNode[]>(stdout);
}

const nodeField = (path: string) => run('kubectl', 'get', 'node', node, `--output=jsonpath={${path}}`);

describe('a node with a running pod has containerd 1.x', () => {
  beforeAll(async () => {
    await ensureCluster();
    await lab.addNode(node, { system: 'trixie', setup: 'as-installed' });
    await prepare();
    expect(await apply(declarationWithOldNode())).toMatchObject({ outcome: 'converged' });
    await untilReady(node, 'True');
    await run('kubectl', 'run', pod, '--image=cke.lab/echo:1', `--overrides=${JSON.stringify(overrides)}`);
    await kubectl('wait', `pod/${pod}`, '--for=condition=Ready', '--timeout=60s');
    await addDockerRepository();
  });
  afterAll(async () => {
    await kubectl('delete', 'pod', pod, '--ignore-not-found', '--force', '--grace-period=0');
    await apply(writeDeclaration());
    await lab.removeNode(node);
  });

  test('status names the node and the command that fixes it', async () => {
    const { view } = await status();
    expect(view?.oldRuntimes?.find(({ nodes }) => nodes.includes(node))).toMatchObject({
      runtime: expect.stringMatching(/^containerd 1\.7/),
      cure: { by: 'commands' },
    });
  });

  test('a file conflict stops the upgrade before the node is drained', async () => {
    await shell(`cd /root && mkdir -p other/DEBIAN other/usr/share && touch other/usr/share/containerd.io
printf 'Package: other\\nVersion: 1\\nArchitecture: all\\nMaintainer: nobody\\nDescription: other\\n' >other/DEBIAN/control
dpkg-deb --build other && dpkg --install other.deb`);
    const [result] = await prepare('--upgrade-runtime');
    await shell('dpkg --purge other');
    expect(result).toMatchObject({ state: 'unknown', error: { got: expect.stringContaining('other: /usr/share/') } });
    expect(await nodeField('.spec.unschedulable')).toBe('');
    expect(await run('kubectl', 'get', 'pod', pod, '--output=jsonpath={.status.phase}')).toBe('Running');
  });

  test('one command drains the node, upgrades containerd, and makes the node schedulable again', async () => {
    const containerId = await run(
      'kubectl',
      'get',
      'pod',
      pod,
      '--output=jsonpath={.status.containerStatuses[0].containerID}',
    );
    expect(await prepare('--upgrade-runtime')).toMatchObject([{ node, state: 'ready' }]);
    const tasksAtUpgrade = await lab.node(node).exec(['cat', '/root/tasks-at-upgrade']);
    expect(tasksAtUpgrade).toContain('RUNNING');
    expect(tasksAtUpgrade).not.toContain(containerId.replace('containerd://', ''));
    expect(await nodeField('.status.nodeInfo.containerRuntimeVersion')).toMatch(/^containerd:\/\/v?2\./);
    expect(await nodeField('.spec.unschedulable')).toBe('');
    await run('kubectl', 'run', pod, '--image=cke.lab/echo:1', `--overrides=${JSON.stringify(overrides)}`);
    await kubectl('wait', `pod/${pod}`, '--for=condition=Ready', '--timeout=60s');
  });

  test('a second `nodes prepare` changes nothing, and `apply` then runs no step', async () => {
    expect(await prepare('--upgrade-runtime')).toEqual([{ node, state: 'ready', ran: [] }]);
    expect(await apply(declarationWithOldNode())).toMatchObject({ outcome: 'converged', done: [] });
  });

  // A lab node has no systemd, so only the switch back to cgroupfs can be shown here.
  test('--drain switches the cgroup driver: all pods end, and the node gets a new kubelet', async () => {
    const kubeletId = () => shell('docker inspect --format {{.Id}} kubelet');
    const tasks = async () => (await shell('ctr --namespace k8s.io tasks list --quiet')).split('\n').filter(Boolean);
    await shell(switchToSystemdByHand);
    const [kubeletBefore, tasksBefore] = [await kubeletId(), await tasks()];
    expect(await prepare()).toMatchObject([{ lacks: [{ cure: { by: 'commands on a drained node' } }], ran: [] }]);
    expect(await prepare('--drain')).toMatchObject([{ node, state: 'ready' }]);
    expect(await kubeletId()).not.toBe(kubeletBefore);
    expect((await tasks()).filter((task) => tasksBefore.includes(task))).toEqual([]);
    expect(await nodeField('.spec.unschedulable')).toBe('');
    await run('kubectl', 'run', pod, '--image=cke.lab/echo:1', `--overrides=${JSON.stringify(overrides)}`);
    await kubectl('wait', `pod/${pod}`, '--for=condition=Ready', '--timeout=60s');
  });
});

const switchToSystemdByHand = `config=/etc/containerd/config.toml
grep -q '^version = 2' $config && plugin=io.containerd.grpc.v1.cri || plugin=io.containerd.cri.v1.runtime
printf '[plugins."%s".containerd.runtimes.runc.options]\\nSystemdCgroup = true\\n' $plugin >>$config
systemctl restart containerd`;

const overrides = { spec: { nodeName: node, terminationGracePeriodSeconds: 0 } };

const shell = (command: string) => lab.node(node).exec(['sh', '-c', command]);

/** Gives the node a repository like Docker's, which the lab cannot reach. Its containerd comes from a node with a newer Debian. */
async function addDockerRepository(): Promise<void> {
  const rootOf = (name: string) => `/proc/${lab.node(name).pid()}/root`;
  for (const program of ['containerd', 'containerd-shim-runc-v2'])
    cpSync(`${rootOf(spare)}/usr/bin/${program}`, `${rootOf(node)}/root/containerd2/${program}`);
  const script = readFileSync(join(import.meta.dirname, 'docker-repository.sh'), 'utf8');
  await lab.node(node).exec(['sh', '-c', script, 'docker-repository.sh', '/root/containerd2']);
}
