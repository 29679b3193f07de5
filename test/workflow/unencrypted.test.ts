import { readFileSync } from 'node:fs';
import { Worker } from '@temporalio/worker';
import { expect, inject, test } from 'vitest';
import { createPayloadCodec } from '../../activities/manager/payloads/codec.ts';
import { explainFailure } from '../../client/cli/failure.ts';
import { markUnencrypted } from '../../worker/unencrypted.ts';
import { clusterWorkflowId, replaceWorkflowId, requestReconcile, wake } from '../../workflows/contracts.ts';
import { historiesDirectory } from './record.ts';
import { scriptActivities } from './script.ts';
import { connectTestCluster, withTestCluster } from './test-cluster.ts';

const key = { id: 'a', secret: Buffer.alloc(32, 'a') };
const codec = createPayloadCodec({ current: async () => key, named: async () => key });

const unencryptedRefusal = /is not encrypted with a key of this manager: nothing was done.*\n +fix .*cke-client/su;

test('a client without the encryption key can neither start work nor affect a running workflow', async () => {
  const accepted: string[] = [];
  const acceptDeclaration = async () => ({ revision: accepted.push('accepted') });
  const scripted = scriptActivities({ overrides: { acceptDeclaration } });
  const body = async (testCluster: Parameters<Parameters<typeof withTestCluster>[2]>[0]) => {
    const { cluster, taskQueue } = testCluster;
    await testCluster.waitForTicket(await testCluster.request());
    const keyless = await connectTestCluster(cluster);
    const { workflow } = keyless.client;
    const input = { cluster, old: 'cp-2', replacement: 'cp-7', text: 'evil', baseRevision: 1, by: 'alice' };
    const startOptions = { workflowId: replaceWorkflowId(cluster, 'cp-2'), taskQueue };
    for (const args of [[input], [], ['cp-2']]) {
      // Only a client that has the key can read why the workflow failed.
      await workflow.start('replaceNode', { ...startOptions, args });
      const result = testCluster.client.workflow.getHandle(startOptions.workflowId).result();
      expect(await result.then(() => 'done', explainFailure)).toMatch(unencryptedRefusal);
    }
    const entity = workflow.getHandle(clusterWorkflowId(cluster));
    await entity.signal(wake, { because: 'evil' });
    await expect(
      entity.executeUpdate(requestReconcile, { args: [{ requestedBy: 'x', because: 'evil' }] }),
    ).rejects.toThrow();
    await keyless.close();
    await testCluster.waitForTicket(await testCluster.request('the manager asked'));
    expect(scripted.looks, 'only encrypted requests cause observations').toHaveLength(2);
    expect(accepted).toEqual([]);
  };
  await withTestCluster('strangers', scripted, body, codec);
});

test.each([
  'clusterWorkflow/requests-while-running',
  'clusterWorkflow/wake-not-covered',
  'replaceNode/done',
  'rotateAuthority/stages',
])('a run that began before payloads were encrypted still replays: %s', async (name) => {
  const history: unknown = JSON.parse(readFileSync(`${historiesDirectory}${name}.json`, 'utf8'));
  const code = readFileSync(inject('workflowBundle'), 'utf8');
  const dataConverter = { payloadCodecs: [markUnencrypted(codec)] };
  await Worker.runReplayHistory({ workflowBundle: { code }, dataConverter }, history, 'cluster/recorded');
});
