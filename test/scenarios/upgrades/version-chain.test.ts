import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { olderKubernetes, currentVersions, previousVersions } from '../../../lab/versions.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { cke, lab, planOf } from '../support/harness.ts';
import {
  buildClusterWithWorkload,
  expectEtcdVersion,
  expectNoDrift,
  expectUpgradeOrder,
  expectKubeletVersion,
  podSummaries,
  applyUpgrade,
  withRiversClients,
} from './upgrading.ts';

const [oldest, next] = olderKubernetes;
const upgrades = [...olderKubernetes.slice(1), currentVersions.kubernetes];

/** Sets only kubernetes_version, as a user would. All images, including etcd's, follow from that version. */
const declarationAt = (version: string) => writeDeclaration((document) => document.set('kubernetes_version', version));

describe('a cluster is upgraded from the oldest minor version to the newest while clients use it', () => {
  beforeAll(() => buildClusterWithWorkload(() => declarationAt(oldest), 'all older too'));
  afterAll(() => lab.down());

  test('skipping a minor version is refused, and nothing changes', async () => {
    const result = await cke('apply', declarationAt(olderKubernetes[2]), '--yes');
    expect(result.code).toBe(1);
    expect(result.stderr).toContain(`a version of ${next.replace(/\.\d+$/u, '')} first`);
    expect((await planOf()).steps).toEqual([]);
  });

  // The test is not retried: a retry would have to downgrade the cluster first, and downgrades are refused.
  test('the minor versions are applied in order, and no request fails', { timeout: 7_200_000, retry: 0 }, async () => {
    const pods = await podSummaries('app=echo');
    await expectEtcdVersion(previousVersions.etcd);
    await withRiversClients(`${oldest} → ${currentVersions.kubernetes}`, async () => {
      for (const version of upgrades) {
        await applyUpgrade(version, declarationAt(version));
        await expectUpgradeOrder();
        await expectKubeletVersion(version);
        await expectNoDrift();
      }
    });
    await expectEtcdVersion(currentVersions.etcd);
    expect(await podSummaries('app=echo'), 'the upgrades replaced no pod').toEqual(pods);
  });
});
