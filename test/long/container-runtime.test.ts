import { cpSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { PreparedNode } from '../../client/prepare-nodes.ts';
import { nodeEntry, spare, writeDeclaration } from '../e2e/declaration.ts';
import { fromJson } from '../e2e/json.ts';
import { ensureCluster, untilReady } from '../e2e/cluster-setup.ts';
import { apply, cke, kubectl, lab, run, status } from '../e2e/harness.ts';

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
    fakeContainerd2Repository();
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
});

const overrides = { spec: { nodeName: node, terminationGracePeriodSeconds: 0 } };

/** Stands in for Docker's package repository, which the lab cannot reach: a fake `apt-get` installs containerd from a newer Debian. */
function fakeContainerd2Repository(): void {
  const rootOf = (name: string) => `/proc/${lab.node(name).pid()}/root`;
  for (const program of ['containerd', 'containerd-shim-runc-v2'])
    cpSync(`${rootOf(spare)}/usr/bin/${program}`, `${rootOf(node)}/root/${program}`);
  const writeScript = (name: string, text: string) =>
    writeFileSync(`${rootOf(node)}/usr/local/sbin/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeScript('apt-cache', "echo '  Candidate: 2.1'");
  writeScript(
    'apt-get',
    `case "$*" in *containerd.io) ;; *) exit 0 ;; esac
ctr --namespace k8s.io tasks list >/root/tasks-at-upgrade
systemctl stop docker && systemctl stop containerd
mv /root/containerd /root/containerd-shim-runc-v2 /usr/bin/
systemctl start containerd && systemctl start docker`,
  );
}
