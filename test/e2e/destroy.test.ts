import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import type { LabNode } from '../../lab/lab-node.ts';
import { vaultWorkflowId, type DestructionProgress } from '../../workflows/contracts.ts';
import { allContainers } from './containers.ts';
import { withDeaths } from './deaths.ts';
import { declaredNames, writeDeclaration } from './declaration.ts';
import { fromJson } from './json.ts';
import { prepareKubectl, ensureCluster } from './cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, history, lab, reconcile, seconds, status } from './story.ts';
import { hasSchedule } from './temporal-server.ts';
import { expectClusterIntact } from './intact.ts';

const ours = ['/etc/kubernetes', '/etc/etcd', '/etc/rivers', '/etc/cni/net.d'];

/** Lists the files that CKE installed on a node, and the contents of the etcd volume except for the trash directory. */
async function filesOn(node: LabNode): Promise<string[]> {
  const volume = 'find /var/lib/etcd-cke -mindepth 1 -maxdepth 1 ! -name trash 2>/dev/null';
  const said = await node.exec(['sh', '-c', `find ${ours.join(' ')} ! -type d 2>/dev/null; ${volume}; true`]);
  return said.split('\n').filter((line) => line !== '');
}

describe('destroying a cluster', () => {
  const away = 'worker-2';
  beforeAll(ensureCluster);

  test('nothing is destroyed unless the cluster’s name is given as confirmation', async () => {
    const before = await allContainers();
    const unnamed = await cke('destroy', '--cluster', cluster);
    expect(unnamed).toMatchObject({ code: 1 });
    expect(unnamed.stderr).toContain('there is no terminal to ask on');
    expect(await cke('destroy', '--cluster', cluster, '--confirm', 'other')).toMatchObject({ code: 1 });
    expect((await allContainers()).map(({ id }) => id).sort()).toEqual(before.map(({ id }) => id).sort());
  });

  test('every reachable node is cleaned although the Temporal worker is killed halfway; an unreachable node is reported', async () => {
    await lab.node(away).powerOff();
    const begun = performance.now();
    // Die after the activity's second call, which is for a control plane. The first call is for a worker node.
    const { code, stdout, stderr } = await withDeaths(
      [{ activity: 'stopCondemnedMember', when: 'after', nth: 2 }],
      () => cke('destroy', '--cluster', cluster, '--confirm', cluster, '--output', 'json'),
    );
    printMeasurement(
      'destroy 5 nodes, with the Temporal worker killed and one node off',
      seconds(performance.now() - begun),
    );
    expect(code, stderr).toBe(3);
    const { cleaned, left } = fromJson<DestructionProgress>(stdout);
    expect(cleaned.toSorted()).toEqual(declaredNames.filter((name) => name !== away).toSorted());
    expect(left).toMatchObject([{ node: away }]);
    expect(await allContainers()).toEqual([]);
    for (const name of cleaned) expect(await filesOn(lab.node(name)), name).toEqual([]);
    const trash = await lab.node('cp-1').exec(['sh', '-c', 'ls /var/lib/etcd-cke/trash/*/member']);
    expect(trash).toContain('wal');
  });

  test('status and history report the destruction, and the cluster is no longer reconciled', async () => {
    expect(await status()).toMatchObject({ destruction: { left: [{ node: away }] } });
    expect(await hasSchedule(vaultWorkflowId(cluster))).toBe(true);
    expect((await history()).at(-1)?.report).toMatchObject({
      outcome: 'destroyed',
      failed: [{ step: `clean ${away}` }],
    });
    const asked = await cke('reconcile', '--wait', '--cluster', cluster);
    expect(asked.code).toBe(1);
    expect(asked.stderr).toContain('was destroyed by');
  });

  test('repeating the command cleans the unreachable node once it is back', async () => {
    await lab.node(away).powerOn();
    const again = await cke('destroy', '--cluster', cluster, '--confirm', cluster);
    expect(again.code, again.stderr).toBe(0);
    expect(await allContainers()).toEqual([]);
    expect(await filesOn(lab.node(away))).toEqual([]);
    expect(await hasSchedule(vaultWorkflowId(cluster))).toBe(false);
  });

  test('a new cluster is built under the same name', async () => {
    const file = writeDeclaration();
    const { outcome, failed, blockers, waits } = await apply(file);
    expect({ outcome, failed, blockers, waits }).toEqual({ outcome: 'converged', failed: [], blockers: [], waits: [] });
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect(await hasSchedule(vaultWorkflowId(cluster))).toBe(true);
    await prepareKubectl();
    await expectClusterIntact({ declaration: readFileSync(file, 'utf8'), setsLost: 100 });
    expect((await history()).map(({ report }) => report.outcome)).toContain('destroyed');
  });
});
