import { CancelledFailure, WorkflowFailedError, type WorkflowHandle } from '@temporalio/client';
import { describe, expect, test } from 'vitest';
import { followCampaign } from '../../client/session/follow-campaign.ts';
import { CkeError, type Complaint } from '../../cluster/errors.ts';
import { replaceWorkflowId, replacementProgress, type ReplaceNode } from '../../workflows/contracts.ts';
import type { replaceNode } from '../../workflows/index.ts';
import { recordHistory } from './record.ts';
import { scriptActivities } from './script.ts';
import { withTestCluster, until, type TestCluster } from './test-cluster.ts';

const stillInProgress = async () => ({ state: 'going on' as const, because: 'cp-2 is still a member' });

/** Starts the workflow the way `cke-client replace cp-2 --with …` does. */
async function replace({ client, cluster, taskQueue }: TestCluster) {
  return client.workflow.start<(input: ReplaceNode) => ReturnType<typeof replaceNode>>('replaceNode', {
    workflowId: replaceWorkflowId(cluster, 'cp-2'),
    workflowIdConflictPolicy: 'TERMINATE_EXISTING',
    taskQueue,
    args: [{ cluster, old: 'cp-2', replacement: 'cp-7', text: 'declared', baseRevision: 1, by: 'alice' }],
  });
}

async function cancelAndExpectCancelled(handle: WorkflowHandle): Promise<void> {
  await handle.cancel();
  const failure = await handle.result().catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(WorkflowFailedError);
  expect((failure as WorkflowFailedError).cause).toBeInstanceOf(CancelledFailure);
}

describe('a person cancels a node replacement', () => {
  test('before the declaration is accepted: nothing is accepted afterwards, and no reconcile is triggered', async () => {
    let acceptCalls = 0;
    const acceptDeclaration = async () => {
      acceptCalls += 1;
      throw new CkeError({ code: 'StoreUnavailable', message: 'the management etcd is unavailable', remedy: 'retry' });
    };
    const scripted = scriptActivities({ overrides: { acceptDeclaration, lookAtReplacement: stillInProgress } });
    await withTestCluster('cancelled-early', scripted, async (testCluster) => {
      const handle = await replace(testCluster);
      await until('the first call of acceptDeclaration', async () => (acceptCalls > 0 ? true : undefined));
      expect(await handle.query(replacementProgress)).toMatchObject({ stage: 'checking' });
      await cancelAndExpectCancelled(handle);
      const callsAtCancel = acceptCalls;
      await testCluster.waitForTicket(await testCluster.request());
      expect(acceptCalls, 'acceptDeclaration is not retried after the cancellation').toBe(callsAtCancel);
      expect(scripted.looks, 'only our own request causes an observation').toHaveLength(1);
    });
  });

  test('after the declaration is accepted: the workflow stops waiting, but the change is still carried out', async () => {
    const acceptDeclaration = async () => ({ revision: 2 });
    const scripted = scriptActivities({ overrides: { acceptDeclaration, lookAtReplacement: stillInProgress } });
    await withTestCluster('cancelled-late', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      const handle = await replace(testCluster);
      await until('the replacement triggers an operation', async () => scripted.looks[1]);
      expect(await handle.query(replacementProgress)).toMatchObject({ stage: 'reconciling', revision: 2 });
      await cancelAndExpectCancelled(handle);
      const { requestedTicket } = await testCluster.status();
      expect((await testCluster.waitForTicket(requestedTicket)).lastReport?.outcome).toBe('converged');
      await recordHistory({
        type: 'replaceNode',
        name: 'cancelled-late',
        workflowId: replaceWorkflowId(testCluster.cluster, 'cp-2'),
      });
    });
  });
});

test('a replacement outlasts an outage of the management etcd, and fails once a later change supersedes it', async () => {
  let complaint: Complaint = { code: 'StoreUnavailable', message: 'the store is down', remedy: 'retry' };
  const lookAtReplacement = () => Promise.reject(new CkeError(complaint));
  const scripted = scriptActivities({
    overrides: { acceptDeclaration: async () => ({ revision: 2 }), lookAtReplacement },
  });
  await withTestCluster('replace-outage', scripted, async (testCluster) => {
    const handle = await replace(testCluster);
    const options = { cluster: testCluster.cluster, query: replacementProgress };
    const seen = await followCampaign(handle, { ...options, isEnough: ({ because }) => because === complaint.message });
    expect(seen).toMatchObject({ state: 'running', progress: { stage: 'reconciling', revision: 2 } });
    complaint = { code: 'StalePlan', message: 'the declaration was changed', remedy: 'never' };
    await expect(followCampaign(handle, options)).rejects.toMatchObject({ cause: { cause: { type: 'StalePlan' } } });
  });
});

test('a replacement polls its progress until it is done', async () => {
  let checks = 0;
  const lookAtReplacement = async () => {
    checks += 1;
    return checks < 3 ? stillInProgress() : { state: 'done' as const, because: 'cp-2 is gone' };
  };
  const scripted = scriptActivities({
    overrides: { acceptDeclaration: async () => ({ revision: 2 }), lookAtReplacement },
  });
  await withTestCluster('replaced', scripted, async (testCluster) => {
    await testCluster.waitForTicket(await testCluster.request());
    const handle = await replace(testCluster);
    expect(await handle.result()).toMatchObject({ revision: 2 });
    await recordHistory({
      type: 'replaceNode',
      name: 'done',
      workflowId: replaceWorkflowId(testCluster.cluster, 'cp-2'),
    });
  });
});
