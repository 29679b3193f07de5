import { expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import type { backUpEtcd } from '../../workflows/index.ts';
import { scriptActivities } from './script.ts';
import { withTestCluster } from './test-cluster.ts';

const backup = { at: '2026-01-01T00:00:00.000Z', clusterId: 'c', revision: '10', bytes: 10, place: 'm:/a.db' };

test('a failed copy to the bucket is retried with the same snapshot, and no new snapshot is taken', async () => {
  const calls: string[] = [];
  const scripted = scriptActivities({
    overrides: {
      backUpEtcd: async () => {
        calls.push('snapshot');
        return { outcome: 'kept', backup, copy: 'to come' };
      },
      copyBackup: async (input) => {
        calls.push(`copy ${input.backup.place}`);
        if (calls.length < 3) throw new CkeError({ code: 'BackupFailed', message: 'no answer', remedy: 'retry' });
        return { ...backup, place: 's3://b/a.db' };
      },
    },
  });
  await withTestCluster('copies', scripted, async ({ client, cluster, taskQueue }) => {
    const options = {
      workflowId: `cluster/${cluster}/backup`,
      taskQueue,
      args: [{ cluster }] as [{ cluster: string }],
    };
    const outcome = await client.workflow.execute<typeof backUpEtcd>('backUpEtcd', options);
    expect(outcome).toEqual({ outcome: 'kept', backup: { ...backup, place: 's3://b/a.db' } });
    expect(calls).toEqual(['snapshot', 'copy m:/a.db', 'copy m:/a.db']);
  });
});
