import { type Client, ServiceError } from '@temporalio/client';
import { expect, test } from 'vitest';
import { startCampaign } from '../session/campaign.ts';
import { askToReconcile } from './requests.ts';

/** A fake Temporal client that records the options with which workflows are started. */
function fakeClient() {
  const starts: { workflowId?: string; workflowIdConflictPolicy?: string }[] = [];
  const workflow = {
    executeUpdateWithStart: async (
      _update: unknown,
      { startWorkflowOperation }: { startWorkflowOperation: StartOperation },
    ) => {
      starts.push(startWorkflowOperation.options);
      return { ticket: 1 };
    },
    start: async (_type: string, options: StartOperation['options']) => void starts.push(options),
  };
  const connection = { withDeadline: (_deadline: unknown, call: () => unknown) => call() };
  return { starts, client: { workflow, connection } as unknown as Client };
}

interface StartOperation {
  options: { workflowId?: string; workflowIdConflictPolicy?: string };
}

test('a running cluster workflow gets the request, and is never terminated or started twice (E-01)', async () => {
  const { client, starts } = fakeClient();
  const request = { requestedBy: 'alice', because: 'a test' };
  await askToReconcile(client, { cluster: 'demo', request, onNoWorker: () => undefined });
  expect(starts).toMatchObject([{ workflowId: 'cluster/demo', workflowIdConflictPolicy: 'USE_EXISTING' }]);
});

test('a request to the cluster workflow is retried when the worker has only just started', async () => {
  const { client } = fakeClient();
  const original = client.workflow.executeUpdateWithStart.bind(client.workflow);
  const details = 'Update-with-Start could not be executed.';
  const cause = Object.assign(new Error(details), { code: 9, details, metadata: {} });
  client.workflow.executeUpdateWithStart = async () => {
    client.workflow.executeUpdateWithStart = original;
    throw new ServiceError(details, { cause });
  };
  const messages: string[] = [];
  const request = { requestedBy: 'alice', because: 'a test' };
  const ticket = await askToReconcile(client, { cluster: 'demo', request, onNoWorker: (text) => messages.push(text) });
  expect(ticket).toBe(1);
  expect(messages).toEqual(['no Temporal worker is responding; waiting up to 60 s for one']);
});

test('a running campaign is found, and is never terminated or started twice (E-01)', async () => {
  const { client, starts } = fakeClient();
  const change = { old: 'cp-1', replacement: 'cp-7', text: '', baseRevision: 1, by: 'alice' };
  await startCampaign(client, 'replaceNode', { cluster: 'demo', ...change });
  expect(starts).toMatchObject([{ workflowId: 'cluster/demo/replace/cp-1', workflowIdConflictPolicy: 'USE_EXISTING' }]);
});
