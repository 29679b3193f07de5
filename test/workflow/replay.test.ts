import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, describe, expect, inject, test } from 'vitest';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import * as workflows from '../../workflows/index.ts';
import { historiesDirectory, readHistory } from './record.ts';

/** Recorded runs, as `<type>/<case>.json`. A run started by this or an older version must be able to continue with the current code. */
const histories = readdirSync(historiesDirectory, { recursive: true, encoding: 'utf8' }).filter((file) =>
  /\.json(\.gz)?$/.test(file),
);

beforeAll(() => void Runtime.install({ logger: new DefaultLogger('ERROR') }));

async function replay(file: string, code: string): Promise<void> {
  await Worker.runReplayHistory({ workflowBundle: { code } }, readHistory(file), 'cluster/recorded');
}

describe('recorded histories', () => {
  test('exist for every workflow type', () => {
    const recorded = new Set(histories.map((file) => file.split('/')[0]));
    expect(recorded, 'add a run of a new type to scripted-runs.test.ts').toEqual(new Set(Object.keys(workflows)));
  });

  test.each(histories)('%s replays with the current workflow code', async (file) => {
    await replay(file, readFileSync(inject('workflowBundle'), 'utf8'));
  });
});

describe('a change of workflow code that breaks running workflows is noticed', () => {
  test.each([
    ['clusterWorkflow/interval.json', 'await startWatch(cluster)', 'await null'],
    ['reconcile/one-unit-fails.json', '.observeAndDecide(', '.finishOperation('],
    ['reconcile/batches.json', 'const maxInlineNodes = 50', 'const maxInlineNodes = 60'],
    ['rebootNode/cancelled.json', '.cancelReboot(', '.lookAtReboot('],
    ['changeSecretsKey/stages.json', '.rewriteSecrets(', '.advanceKeyChange('],
    ['destroyCluster/one-node-left.json', '.confirmClean(', '.forgetNode('],
  ])('%s with %s turned into %s', async (file, from, to) => {
    const code = readFileSync(inject('workflowBundle'), 'utf8');
    // `toContain` would print the whole bundle on a failure.
    expect(code.includes(from), `the workflow code contains "${from}"`).toBe(true);
    await expect(replay(file, code.replaceAll(from, to))).rejects.toThrow(/nondeterminism/i);
  });
});
