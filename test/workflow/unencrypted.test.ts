import { readFileSync } from 'node:fs';
import { Worker } from '@temporalio/worker';
import { expect, inject, test } from 'vitest';
import { createPayloadCodec } from '../../activities/payloads/codec.ts';
import { explainFailure } from '../../client/failure.ts';
import { markUnencrypted } from '../../worker/unencrypted.ts';
import { clusterWorkflowId, replaceWorkflowId, requestReconcile, wake } from '../../workflows/contracts.ts';
import { historiesDirectory } from './record.ts';
import { scriptActivities } from './script.ts';
import { connectTestCluster, withTestCluster } from './test-cluster.ts';

const key = { id: 'a', secret: Buffer.alloc(32, 'a') };
const codec = createPayloadCodec({ current: async () => key, named: async () => key });

const message = /is not encrypted with a key of this manager: nothing was done.*\n +fix .*cke-client/su;

test('a client without the encryption key can neither start work nor affect a running workflow', async () => {
  const accepted: string[] = [];
  const acceptDeclaration = async () => ({ revision: accepted.push('accepted') });
  const performance = scriptActivities({ others: { acceptDeclaration } });
  const play = async (stage: Parameters<Parameters<typeof withTestCluster>[2]>[0]) => {
    const { cluster, taskQueue } = stage;
    await stage.done(await stage.request());
    const stranger = await connectTestCluster(cluster);
    const { workflow } = stranger.client;
    const input = { cluster, old: 'cp-2', replacement: 'cp-7', text: 'evil', baseRevision: 1, by: 'alice' };
    const start = { workflowId: replaceWorkflowId(cluster, 'cp-2'), taskQueue };
    for (const args of [[input], [], ['cp-2']]) {
      // Only the manager can read why the workflow failed; the stranger can't.
      await workflow.start('replaceNode', { ...start, args });
      const ended = stage.client.workflow.getHandle(start.workflowId).result();
      expect(await ended.then(() => 'done', explainFailure)).toMatch(message);
    }
    const entity = workflow.getHandle(clusterWorkflowId(cluster));
    await entity.signal(wake, { because: 'evil' });
    await expect(
      entity.executeUpdate(requestReconcile, { args: [{ requestedBy: 'x', because: 'evil' }] }),
    ).rejects.toThrow();
    await stranger.close();
    await stage.done(await stage.request('the manager asked'));
    expect(performance.looks, 'only the manager’s requests cause observations').toHaveLength(2);
    expect(accepted).toEqual([]);
  };
  await withTestCluster('strangers', performance, play, codec);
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
