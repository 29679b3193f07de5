import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { PlanPreview } from '../../../cluster/apply/saved-plan.ts';
import { currentVersions, previousVersions } from '../../../lab/versions.ts';
import type { ImagesProgress } from '../../../workflows/contracts.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { cke, lab, planOf, status, until } from '../support/harness.ts';
import {
  buildClusterWithWorkload,
  controlPlanes,
  etcdctl,
  expectEtcdVersion,
  expectNoDrift,
  expectUpgradeOrder,
  expectKubeletVersion,
  podSummaries,
  applyUpgrade,
  withRiversClients,
} from './upgrading.ts';

/** Writes the declaration of the shared test cluster with these versions. */
function declarationWith({ kubernetes, etcd }: { kubernetes: string; etcd: string }): string {
  return writeDeclaration((document) => {
    document.set('kubernetes_version', kubernetes);
    document.set('images', document.createNode({ etcd: `quay.io/coreos/etcd:v${etcd}` }));
  });
}

async function hasDataVersion36(): Promise<true | undefined> {
  const etcd = (await status()).view?.etcd;
  return (etcd?.state === 'observed' && etcd.members.every((one) => one.dataVersion === '3.6.0')) || undefined;
}

describe('a cluster is upgraded while clients use it', () => {
  beforeAll(() => buildClusterWithWorkload(() => declarationWith(previousVersions), 'older too'));
  // No other test file uses these versions, and a downgrade is impossible, so the lab is torn down.
  afterAll(() => lab.down());

  test.each([
    ['a Kubernetes downgrade', { ...previousVersions, kubernetes: '1.36.1' }, /downgrade refused, 1\.36\.8 → 1\.36\.1/],
    ['an etcd downgrade', { ...previousVersions, etcd: '3.6.14' }, /downgrade refused, v3\.6\.16 → v3\.6\.14/],
  ])(
    '%s is refused with an error that names both versions, and nothing changes',
    async (_what, requested, expectedError) => {
      const result = await cke('apply', declarationWith(requested), '--yes');
      expect(result.code).toBe(1);
      expect(result.stderr).toMatch(expectedError);
      expect((await planOf()).steps).toEqual([]);
    },
  );

  test('images can be pulled to the nodes in advance', async () => {
    const file = declarationWith({ ...previousVersions, kubernetes: currentVersions.kubernetes });
    const result = await cke('images', 'pull', file, '--output', 'json');
    expect(result.code, result.stderr).toBe(0);
    expect(fromJson<ImagesProgress>(result.stdout)).toMatchObject({ of: 5, done: 5, failed: [] });
    const missingImagePull = await cke(
      'images',
      'pull',
      declarationWith({ ...previousVersions, etcd: '3.6.99' }),
      '--output',
      'json',
    );
    expect(missingImagePull.code).toBe(1);
    expect(
      fromJson<ImagesProgress>(missingImagePull.stdout)
        .failed.map(({ node }) => node)
        .sort(),
    ).toEqual(controlPlanes);
    expect(missingImagePull.stdout).toContain('quay.io/coreos/etcd:v3.6.99');
  });

  test('plan shows the rounds of the upgrade and the disruption that each step causes', async () => {
    const plan = await planOf(declarationWith({ ...previousVersions, kubernetes: currentVersions.kubernetes }));
    const { forecast } = plan as PlanPreview;
    const steps = forecast.rounds.flatMap((round) => round.steps);
    for (const name of controlPlanes)
      expect(steps.map(({ title }) => title).join('\n')).toContain(`kube-apiserver on ${name}`);
    expect(steps.filter(({ title }) => title.startsWith('run ')).map(({ disruption }) => disruption)).not.toContain(
      'none',
    );
    expect(steps.some(({ title }) => title.startsWith('run kubelet'))).toBe(true);
    expect(forecast.ends).toBe('then the cluster is as declared');
  });

  test('a minor Kubernetes upgrade replaces the API servers one by one, then the other components, and no request fails', async () => {
    const pods = await podSummaries('app=echo');
    const file = declarationWith({ ...previousVersions, kubernetes: currentVersions.kubernetes });
    await withRiversClients('upgrade of Kubernetes', () => applyUpgrade(currentVersions.kubernetes, file));
    await expectUpgradeOrder();
    await expectKubeletVersion(currentVersions.kubernetes);
    expect(await podSummaries('app=echo'), 'pods that were there before').toEqual(pods);
    await expectNoDrift();
  });

  test('a minor etcd upgrade restarts one member at a time, and no request fails', async () => {
    const report = await withRiversClients('upgrade of etcd', () =>
      applyUpgrade(`etcd ${currentVersions.etcd}`, declarationWith(currentVersions)),
    );
    const restarts = report.done.filter((step) => step.startsWith('restart the etcd member'));
    expect(restarts.map((step) => /cp-\d/.exec(step)?.[0] ?? step).sort()).toEqual(controlPlanes);
    await expectEtcdVersion(currentVersions.etcd);
    await expectNoDrift();
  });

  test('a minor etcd downgrade is accepted only after etcdctl downgrade enable, and no request fails', async () => {
    const file = declarationWith({ ...currentVersions, etcd: previousVersions.etcd });
    const refused = await cke('apply', file, '--yes');
    expect(refused.stderr).toContain('etcdctl downgrade enable 3.6');
    await etcdctl('downgrade', 'enable', '3.6');
    await until('all members have converted their data for etcd 3.6', hasDataVersion36, { seconds: 60 });
    await withRiversClients('minor downgrade of etcd', () => applyUpgrade(`etcd ${previousVersions.etcd}`, file));
    await expectEtcdVersion(previousVersions.etcd);
    await expectNoDrift();
  });
});
