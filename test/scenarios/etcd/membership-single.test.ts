import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freshLab, prepareKubectl, untilClean } from '../support/cluster-setup.ts';
import { containerOn } from '../support/containers.ts';
import { applyUntilConverged, withControlPlanes } from './control-plane-sets.ts';
import { apply, cluster, kubectl, lab, memberNames, run, until, untilConverged } from '../support/harness.ts';

const startOf = async (node: string, component: string) =>
  Date.parse((await containerOn(lab.node(node), component))?.startedAt ?? '');

describe('the only control plane is replaced with another machine', () => {
  beforeAll(async () => {
    await freshLab();
    await lab.startWorkers();
    await applyUntilConverged('one control plane', withControlPlanes(['cp-1']));
    await prepareKubectl();
  });
  afterAll(() => lab.down());

  test('worker nodes use the old API server until the new one is healthy, and the old node is drained without a delay', async () => {
    // Move cluster DNS to the old control plane, so that its drain has pods to evict.
    await kubectl('cordon', 'worker-1', 'worker-2');
    await kubectl('--namespace=kube-system', 'rollout', 'restart', 'deployment/cluster-dns');
    await until(
      'a DNS pod runs on cp-1',
      async () => {
        const running = '--field-selector=spec.nodeName=cp-1,status.phase=Running';
        return (await kubectl('--namespace=kube-system', 'get', 'pods', running)).includes('cluster-dns') || undefined;
      },
      { seconds: 60 },
    );
    await kubectl('uncordon', 'worker-1', 'worker-2');

    const { pending = [] } = await apply(withControlPlanes(['cp-2'], { replaced: 'rolling' }));
    expect(pending).toMatchObject([{ target: 'cp-1', risk: 'control-plane-removal' }]);
    for (const name of ['worker-1', 'worker-2'])
      expect(await startOf(name, 'rivers')).toBeGreaterThan(await startOf('cp-2', 'kube-apiserver'));

    await run('cke-client', 'approve', pending[0]?.fingerprint ?? '', '--cluster', cluster);
    // The 200 s limit detects a kubelet that is cut off from the API servers: its node's drain would take five minutes.
    await untilClean('cp-1', 200);
    await untilConverged(60);
    expect(await memberNames()).toEqual(['cp-2']);
  });
});
