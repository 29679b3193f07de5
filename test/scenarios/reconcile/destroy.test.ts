import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import type { LabNode } from '../../../lab/node/controls.ts';
import { vaultWorkflowId, type DestructionProgress } from '../../../workflows/contracts.ts';
import { prepareKubectl, ensureCluster } from '../support/cluster-setup.ts';
import { allContainers } from '../support/containers.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import {
  apply,
  cke,
  cluster,
  printMeasurement,
  history,
  lab,
  reconcile,
  formatSeconds,
  status,
} from '../support/harness.ts';
import { expectClusterIntact } from '../support/intact.ts';
import { fromJson } from '../support/json.ts';
import { hasSchedule } from '../support/temporal-server.ts';
import { withWorkerKills } from '../support/worker-kills.ts';

const managedDirectories = ['/etc/kubernetes', '/etc/etcd', '/etc/rivers', '/etc/cni/net.d'];

/** Lists the files that this program installed on a node, and the contents of the etcd volume except for the trash directory. */
async function filesOn(node: LabNode): Promise<string[]> {
  const volume = 'find /var/lib/etcd-cke -mindepth 1 -maxdepth 1 ! -name trash 2>/dev/null';
  const output = await node.exec([
    'sh',
    '-c',
    `find ${managedDirectories.join(' ')} ! -type d 2>/dev/null; ${volume}; true`,
  ]);
  return output.split('\n').filter((line) => line !== '');
}

describe('destroying a cluster', () => {
  const unreachableNode = 'worker-2';
  beforeAll(ensureCluster);

  test('nothing is destroyed unless the cluster’s name is given as confirmation', async () => {
    const before = await allContainers();
    const unconfirmed = await cke('destroy', '--cluster', cluster);
    expect(unconfirmed).toMatchObject({ code: 1 });
    expect(unconfirmed.stderr).toContain('there is no terminal to ask on');
    expect(await cke('destroy', '--cluster', cluster, '--confirm', 'other')).toMatchObject({ code: 1 });
    expect((await allContainers()).map(({ id }) => id).sort()).toEqual(before.map(({ id }) => id).sort());
  });

  test('every reachable node is cleaned although the Temporal worker is killed halfway; an unreachable node is reported', async () => {
    await lab.node(unreachableNode).powerOff();
    // A restore leaves such a directory. Unless it is moved to the trash too, no new cluster can be built on this node.
    await lab.node('cp-1').exec(['mkdir', '-p', '/var/lib/etcd-cke/m-0123456789ab/member/snap']);
    const begun = performance.now();
    // Kill the Temporal worker after the activity's second call, which is for a control plane. The first call is for a worker node.
    const { code, stdout, stderr } = await withWorkerKills(
      [{ activity: 'stopCondemnedMember', when: 'after', nth: 2 }],
      () => cke('destroy', '--cluster', cluster, '--confirm', cluster, '--output', 'json'),
    );
    printMeasurement(
      'destroy 5 nodes, with the Temporal worker killed and one node off',
      formatSeconds(performance.now() - begun),
    );
    expect(code, stderr).toBe(3);
    const { cleaned, left } = fromJson<DestructionProgress>(stdout);
    expect(cleaned.toSorted()).toEqual(declaredNames.filter((name) => name !== unreachableNode).toSorted());
    expect(left).toMatchObject([{ node: unreachableNode }]);
    expect(await allContainers()).toEqual([]);
    for (const name of cleaned) expect(await filesOn(lab.node(name)), name).toEqual([]);
    const trash = await lab.node('cp-1').exec(['sh', '-c', 'ls /var/lib/etcd-cke/trash/*/member']);
    expect(trash).toContain('wal');
  });

  test('status and history report the destruction, and the cluster is no longer reconciled', async () => {
    expect(await status()).toMatchObject({ destruction: { left: [{ node: unreachableNode }] } });
    expect(await hasSchedule(vaultWorkflowId(cluster))).toBe(true);
    expect((await history()).at(-1)?.report).toMatchObject({
      outcome: 'destroyed',
      failed: [{ step: `clean ${unreachableNode}` }],
    });
    const result = await cke('reconcile', '--wait', '--cluster', cluster);
    expect(result.code).toBe(1);
    expect(result.stderr).toContain('was destroyed by');
  });

  test('repeating the command cleans the unreachable node once it is back', async () => {
    await lab.node(unreachableNode).powerOn();
    const again = await cke('destroy', '--cluster', cluster, '--confirm', cluster);
    expect(again.code, again.stderr).toBe(0);
    expect(await allContainers()).toEqual([]);
    expect(await filesOn(lab.node(unreachableNode))).toEqual([]);
    expect(await hasSchedule(vaultWorkflowId(cluster))).toBe(false);
  });

  test('a new cluster is built under the same name', async () => {
    const file = writeDeclaration();
    const { outcome, failed, blockers, waits } = await apply(file);
    expect({ outcome, failed, blockers, waits }).toEqual({ outcome: 'converged', failed: [], blockers: [], waits: [] });
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect(await hasSchedule(vaultWorkflowId(cluster))).toBe(true);
    await prepareKubectl();
    await expectClusterIntact({ declaration: readFileSync(file, 'utf8'), interruptedFileSets: 100 });
    expect((await history()).map(({ report }) => report.outcome)).toContain('destroyed');
  });
});
