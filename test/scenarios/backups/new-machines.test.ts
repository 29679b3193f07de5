import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { BackupOutcome } from '../../../activities/contracts/operations.ts';
import { spare, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { secondSpare, withControlPlanes } from '../etcd/control-plane-sets.ts';
import { kubernetesNodes, prepareKubectl, ensureCluster } from '../support/cluster-setup.ts';
import {
  apply,
  cke,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  memberNames,
  reconcileIsNoOp,
  run,
  formatSeconds,
  until,
} from '../support/harness.ts';
import { expectLabAsDeclared } from '../support/intact.ts';
import { startBucket } from './bucket.ts';

const oldControlPlanes = ['cp-1', 'cp-2', 'cp-3'];
const addedMachines = [secondSpare, 'spare-3'];
const newControlPlanes = [spare, ...addedMachines];

describe(
  'all control planes are gone, and etcd is restored from a bucket onto machines with other names and addresses',
  {
    timeout: 1_200_000,
  },
  () => {
    let snapshotUrl = '';
    let bucket: Awaited<ReturnType<typeof startBucket>> | undefined;
    let newDeclaration = '';

    beforeAll(async () => {
      await ensureCluster();
      bucket = await startBucket(lab.record().gateway, join(lab.paths.directory, 'bucket'));
      const { accessKeyId, secretAccessKey, ...target } = bucket.access;
      const login = [`access_key_id=${accessKeyId}`, `secret_access_key=${secretAccessKey}`];
      await run('vault', 'kv', 'put', `-mount=cke/${cluster}/secrets`, 'backups/bucket', ...login);
      const etcd_backup = { schedule: '0 0 1 1 *', s3: { ...target, credentials_secret: 'bucket' } };
      await apply(writeDeclaration((document) => document.set('etcd_backup', etcd_backup)));
      for (const name of addedMachines) await lab.addNode(name);
      await kubectl('create', 'configmap', 'kept', '--from-literal=a=1');
      const json = await run('cke-client', 'etcd', 'backup', '--cluster', cluster, '--output', 'json');
      const outcome = fromJson<BackupOutcome>(json);
      if (outcome.outcome !== 'kept') throw new Error(outcome.outcome);
      snapshotUrl = outcome.backup.place;
      expect(snapshotUrl).toMatch(/^s3:/u);
      newDeclaration = withControlPlanes(newControlPlanes);
      appendFileSync(newDeclaration, stringify({ etcd_backup }));
    });
    afterAll(async () => {
      await bucket?.stop();
      // The original machines no longer exist, so the next test file needs a fresh lab.
      await lab.down();
    });

    const applyNewDeclaration = (...options: string[]) => cke('apply', newDeclaration, '--yes', ...options);
    const restore = (...options: string[]) =>
      cke('etcd', 'restore', snapshotUrl, '--accept-loss', '--confirm', cluster, '--cluster', cluster, ...options);

    test('the old control planes can’t be declared lost while etcd has its quorum', async () => {
      const { code, stderr } = await applyNewDeclaration('--lost', ...oldControlPlanes);
      expect(code, stderr).toBe(1);
      expect(stderr).toContain('etcd has its quorum');
    });

    test('once the old control planes are gone, a declaration with new machines is accepted, but only with --lost', async () => {
      for (const name of oldControlPlanes) await lab.removeNode(name);
      const refused = await applyNewDeclaration();
      expect(refused.code, refused.stderr).toBe(1);
      const planned = await cke('plan', newDeclaration, '--lost', ...oldControlPlanes);
      expect([2, 3], planned.stderr).toContain(planned.code);
      const { code, stderr } = await applyNewDeclaration('--lost', ...oldControlPlanes);
      expect([0, 3], stderr).toContain(code);
    });

    test('a restore is refused without --lost, and succeeds with it', async () => {
      const refused = await restore();
      expect(refused.code, refused.stderr).toBe(1);
      expect(refused.stderr).toContain("can't be queried");
      const dryRun = await restore('--lost', ...oldControlPlanes, '--dry-run');
      expect(dryRun.code, dryRun.stderr).toBe(0);
      expect(dryRun.stdout).toContain(
        `etcd starts again on ${newControlPlanes.join(', ')}, with the snapshot ${snapshotUrl}`,
      );
      const begun = performance.now();
      const { code, stderr } = await restore('--lost', ...oldControlPlanes);
      expect([0, 3], stderr).toContain(code);
      await until('an operation that finds nothing to do', reconcileIsNoOp, { seconds: 900, everyMilliseconds: 2000 });
      printMeasurement('restore onto new machines', formatSeconds(performance.now() - begun));
      expect(await memberNames()).toEqual(newControlPlanes.toSorted());
    });

    test('the data is restored, the old machines’ Node objects are gone, and the cluster works', async () => {
      await prepareKubectl();
      expect(await kubectl('get', 'configmap', '-o', 'name')).toContain('configmap/kept');
      const names = (await kubernetesNodes()).map(({ metadata }) => metadata.name);
      expect(names.toSorted()).toEqual([...newControlPlanes, 'worker-1', 'worker-2'].toSorted());
      await expectLabAsDeclared();
    });
  },
);
