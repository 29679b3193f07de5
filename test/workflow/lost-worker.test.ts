import { spawn } from 'node:child_process';
import { execPath } from 'node:process';
import { fileURLToPath } from 'node:url';
import { expect, inject, test } from 'vitest';
import { operationWorkflowId } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';
import { scriptActivities } from './script.ts';
import { connectTestCluster, withTestCluster, until } from './test-cluster.ts';

const doomedWorkerPath = fileURLToPath(new URL('doomed-worker.ts', import.meta.url));

test('when a worker is killed in the middle of a step, another worker completes the step', async () => {
  const cluster = 'lost-worker';
  const address = inject('temporalAddress');
  const firstWorker = spawn(execPath, [doomedWorkerPath, address, cluster, inject('workflowBundle')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const output: string[] = [];
  firstWorker.stdout.on('data', (chunk: Buffer) => output.push(chunk.toString()));
  const testCluster = await connectTestCluster(cluster);
  const ticket = await testCluster.request();
  await until('the step runs', async () => output.find((line) => line.includes('updateNodeAttributes cp-1')));
  firstWorker.kill('SIGKILL');
  await testCluster.close();
  const scripted = scriptActivities({});
  await withTestCluster(cluster, scripted, async (reconnected) => {
    const { lastReport } = await reconnected.waitForTicket(ticket);
    expect(lastReport).toMatchObject({ outcome: 'converged', epoch: 1, failed: [] });
    expect(scripted.calls).toEqual(['updateNodeAttributes cp-1']);
    await recordHistory({ type: 'reconcile', name: 'worker-killed', workflowId: operationWorkflowId(cluster) });
  });
});
