import { ScheduleNotFoundError } from '@temporalio/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { BackupOutcome } from '../../../activities/contracts/operations.ts';
import type { BackupRecord, Drill } from '../../../cluster/backups/backup.ts';
import { backupWorkflowId } from '../../../workflows/contracts.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cluster, lab, run, status, until } from '../support/harness.ts';
import { withTemporal } from '../support/temporal-server.ts';

const jsonFlags = ['--cluster', cluster, '--output', 'json'];
const listBackups = async () => fromJson<BackupRecord>(await run('cke-client', 'etcd', 'backups', ...jsonFlags)).kept;
const writeDeclarationWithBackups = (schedule: string) =>
  writeDeclaration((document) =>
    document.set('etcd_backup', { schedule, retention: 3, directory: `${lab.paths.directory}/backups` }),
  );

/** The cron expressions of the cluster's backup schedule in Temporal; undefined if there is no such schedule. */
const cronExpressions = () =>
  withTemporal(async (client) => {
    try {
      const { raw } = await client.schedule.getHandle(backupWorkflowId(cluster)).describe();
      return raw.schedule?.spec?.structuredCalendar?.map(({ comment }) => comment);
    } catch (error) {
      if (error instanceof ScheduleNotFoundError) return undefined;
      throw error;
    }
  });

describe('backups of etcd', () => {
  beforeAll(ensureCluster);
  afterAll(ensureCluster);

  test('a backup requested by hand is verified, listed, and shown in status', async () => {
    const outcome = fromJson<BackupOutcome>(await run('cke-client', 'etcd', 'backup', ...jsonFlags));
    if (outcome.outcome !== 'kept') throw new Error(outcome.outcome);
    expect((await listBackups())[0]).toEqual(outcome.backup);
    expect((await status()).backups?.kept[0]).toEqual(outcome.backup);
  });

  test('a drill restores the newest snapshot into a temporary etcd and finds the cluster’s keys', async () => {
    const drill = fromJson<Drill>(await run('cke-client', 'etcd', 'drill', ...jsonFlags));
    expect(drill).toMatchObject({ outcome: 'passed', place: (await listBackups())[0]?.place });
    expect((await status()).backups?.drill).toEqual(drill);
  });

  test('a backup schedule is created when it is declared, takes backups, and is deleted when it is no longer declared', async () => {
    await apply(writeDeclarationWithBackups('30 2 * * *'));
    expect(await cronExpressions()).toHaveLength(1);
    const before = (await listBackups())[0]?.at ?? '';
    await withTemporal((client) => client.schedule.getHandle(backupWorkflowId(cluster)).trigger());
    await until('a backup by the schedule', async () => ((await listBackups())[0]?.at ?? '') > before || undefined, {
      seconds: 60,
    });
    expect((await listBackups())[0]?.place).toContain('/backups/story/');
    await apply(writeDeclaration());
    expect(await cronExpressions()).toBeUndefined();
  });
});
