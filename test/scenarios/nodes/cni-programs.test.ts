import { beforeAll, describe, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { nodeEntry, writeDeclaration } from '../support/declaration.ts';
import { apply, cluster, lab, reconcile, run, until, untilConverged } from '../support/harness.ts';

const node = 'cp-1';

/** What a network add-on such as Flannel's own manifest writes: a configuration that needs the programs of the CNI project. */
const addonConfiguration = {
  cniVersion: '0.4.0',
  name: 'addon',
  type: 'ptp',
  ipam: { type: 'host-local', subnet: '10.244.0.0/24', routes: [{ dst: '0.0.0.0/0' }] },
};

const declare = (images: object) =>
  writeDeclaration(
    (document: Document) => {
      document.set('nodes', document.createNode([nodeEntry(node)]));
      document.set('network', 'none');
      document.set('images', document.createNode(images));
    },
    [node],
  );

describe('a node without CNI programs, whose network is an add-on', { retry: 0 }, () => {
  beforeAll(async () => {
    await lab.down();
    await lab.up({ controlPlanes: 1, workers: 0 });
    await lab.node(node).exec(['sh', '-c', 'rm /opt/cni/bin/*']);
    await run('cke-client', 'init', cluster, '--ssh-key', lab.paths.sshKey);
    await lab.startWorkers();
  });

  test('gets its kubelet although the programs’ image can’t be pulled, and the pull is reported once the node is Ready', async () => {
    expect(await apply(declare({ 'cni-plugins': 'cke.lab/missing:1' }))).toMatchObject({ failed: [] });
    await lab.node(node).exec(['sh', '-c', 'cat >/etc/cni/net.d/10-addon.conf'], JSON.stringify(addonConfiguration));
    const failure = await until('a failed step', async () => (await reconcile()).failed[0], { seconds: 180 });
    expect(failure).toMatchObject({ code: 'ImageMissing', message: expect.stringContaining('loopback') as string });
  });

  test('gets the programs when the image can be pulled, and its pods start', async () => {
    expect(await apply(declare({}))).toMatchObject({ failed: [] });
    // CoreDNS is overdue by now, and stays a blocker until the kubelet has tried its sandbox again.
    await untilConverged(120);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});
