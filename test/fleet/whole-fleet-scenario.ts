/**
 * End-to-end scenario: builds a cluster of simulated nodes, and checks that healthy nodes are still repaired while other nodes fail.
 * Run by test/integration/whole-fleet.test.ts.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { isDeepStrictEqual } from 'node:util';
import { loadSettings } from '../../activities/manager/settings.ts';
import { openVault } from '../../client/session/session.ts';
import { connectTemporal } from '../../client/session/temporal.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import { operationWorkflowId } from '../../workflows/contracts.ts';
import { reconcileOnce } from '../bench/reconcile.ts';
import { fleetYaml } from './declare-fleet.ts';
import { openFleetSite } from './site.ts';

const nodeCount = 100;
const site = await openFleetSite({ nodes: nodeCount, latency: 20, seed: 1 });

/** Kills kube-proxy on a node, and returns the milliseconds until it runs again. */
async function measureRecovery(node: string): Promise<number> {
  const { milliseconds = Number.NaN } = await site.sendOrder({ order: 'kill', node, component: 'kube-proxy' });
  process.stdout.write(`kube-proxy on ${node} runs again after ${milliseconds.toFixed(0)} ms\n`);
  return milliseconds;
}

/**
 * Checks that a full observation is split into two shares (groups of nodes), and that the next steps are planned by the Temporal
 * worker that watches the cluster. Retries, because on a busy machine another Temporal worker sometimes plans the steps instead.
 */
async function requireObservationSplitInTwo(): Promise<void> {
  const settings = loadSettings(site.settings);
  const client = await connectTemporal(settings, openVault(settings));
  const wanted = ['lookAtShare cke', 'lookAtShare cke', 'observeAndDecide cke/watch/fleet'];
  let called: string[] = [];
  for (let attempt = 0; attempt < 10 && !isDeepStrictEqual(called, wanted); attempt++) {
    await reconcileOnce(client, 'fleet', () => undefined);
    const { events } = await client.workflow.getHandle(operationWorkflowId('fleet')).fetchHistory();
    called = (events ?? []).flatMap(({ activityTaskScheduledEventAttributes: one }) =>
      one ? [`${one.activityType?.name} ${one.taskQueue?.name}`] : [],
    );
  }
  assert.deepEqual(called, wanted);
}

try {
  const file = join(site.directory, 'cluster.yaml');
  writeFileSync(file, fleetYaml(nodeCount, 'update_strategy: {max_concurrent_updates: 50}\n', 1));
  await site.cke(['init', 'fleet', '--ssh-key', site.sshKey]);
  await site.startWorkers(2);
  await site.cke(['apply', file, '--yes']);
  await site.cke(['status']);
  await requireObservationSplitInTwo();
  assert.ok((await measureRecovery('worker-1')) < 30_000);

  const silent = Array.from({ length: 30 }, (_, index) => `worker-${60 + index}`);
  await site.sendOrder({ order: 'break', nodes: silent, fault: 'silent' });
  await site.sendOrder({ order: 'break', nodes: ['worker-98'], fault: 'slow' });
  await site.sendOrder({ order: 'break', nodes: ['worker-99'], fault: 'garbage' });
  const output = await site.cke(['reconcile', '--wait', '--output', 'json'], [3]);
  const { blockers } = JSON.parse(output) as OperationReport;
  assert.ok(blockers.length < 10, `32 faulty nodes cause ${blockers.length} blockers; want fewer than 10`);
  assert.ok((await measureRecovery('worker-2')) < 30_000);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
await site.close();
process.exit();
