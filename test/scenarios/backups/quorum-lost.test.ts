import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loseData } from '../etcd/etcd-data-loss.ts';
import { prepareKubectl, ensureCluster } from '../support/cluster-setup.ts';
import {
  cke,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  memberNames,
  reconcileIsNoOp,
  reconcile,
  formatSeconds,
  until,
} from '../support/harness.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

const configMapNames = Array.from({ length: 50 }, (_, index) => `written-${index}`);

describe(
  'two of three etcd members have lost their data, and the third has every write',
  {
    timeout: 1_200_000,
  },
  () => {
    beforeAll(ensureCluster);
    afterAll(async () => {
      await kubectl('delete', 'configmap', ...configMapNames, '--ignore-not-found');
    });

    const recover = (from: string, ...options: string[]) =>
      cke('etcd', 'recover', '--from', from, '--yes', '--cluster', cluster, ...options);

    test('recovery is refused while etcd has its quorum', async () => {
      const { code, stderr } = await recover('cp-1');
      expect(code, stderr).toBe(1);
      expect(stderr).toContain('the cluster is healthy: 3 of 3 voters are in sync');
    });

    test('recovery from a member without data is refused', async () => {
      for (const name of configMapNames) await kubectl('create', 'configmap', name, '--from-literal=a=1');
      for (const name of ['cp-2', 'cp-3']) await loseData(name);
      await until(
        'the lost quorum blocks an operation',
        async () => (await reconcile()).outcome === 'blocked' || undefined,
        {
          seconds: 120,
        },
      );
      expect((await cke('status', '--cluster', cluster)).stdout).toContain('cke-client etcd recover --from cp-1');
      const { code, stderr } = await recover('cp-2');
      expect(code, stderr).toBe(1);
      expect(stderr).toContain('cp-2 has no data');
    });

    test('etcd is recovered from the third member’s data, even if that member was restarted and no longer serves clients', async () => {
      await lab.node('cp-1').exec(['docker', 'restart', 'etcd']);
      const dryRun = await recover('cp-1', '--dry-run');
      expect(dryRun.code, dryRun.stderr).toBe(0);
      expect(dryRun.stdout).toMatch(/cp-1 +intact[^]*cp-2 +lost[^]*cp-3 +lost/u);
      expect((await reconcile()).outcome).toBe('blocked');
      const begun = performance.now();
      const { code, stderr } = await recover('cp-1');
      expect(stderr).toContain('with the data of cp-1');
      expect([0, 3], stderr).toContain(code);
      await until('an operation that finds nothing to do', reconcileIsNoOp, { seconds: 900, everyMilliseconds: 2000 });
      printMeasurement('recovery from one member', formatSeconds(performance.now() - begun));
      expect(await memberNames()).toEqual(['cp-1', 'cp-2', 'cp-3']);
    });

    test('no write is lost, and the cluster works', async () => {
      await prepareKubectl();
      const found = (await kubectl('get', 'configmap', '-o', 'name')).split('\n');
      expect(found).toEqual(expect.arrayContaining(configMapNames.map((name) => `configmap/${name}`)));
      await expectLabAsDeclared();
    });
  },
);
