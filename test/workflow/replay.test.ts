import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, describe, expect, inject, test } from 'vitest';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { historiesDirectory } from './record.ts';

/** Recorded runs, as `<type>/<case>.json`. A run started by this or an older version must be able to continue with the current code. */
const histories = readdirSync(historiesDirectory, { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.json'),
);
const types = ['clusterWorkflow', 'reconcile', 'batch', 'replaceNode', 'rotateAuthority'];

beforeAll(() => void Runtime.install({ logger: new DefaultLogger('ERROR') }));

async function replay(file: string, code: string): Promise<void> {
  const history: unknown = JSON.parse(readFileSync(`${historiesDirectory}${file}`, 'utf8'));
  await Worker.runReplayHistory({ workflowBundle: { code } }, history, 'cluster/recorded');
}

describe('recorded histories', () => {
  test('exist for every long-running workflow type', () => {
    expect(new Set(histories.map((file) => file.split('/')[0]))).toEqual(new Set(types));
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
  ])('%s with %s turned into %s', async (file, from, to) => {
    const code = readFileSync(inject('workflowBundle'), 'utf8');
    // `toContain` would print the whole bundle on a failure.
    expect(code.includes(from), `the workflow code contains "${from}"`).toBe(true);
    await expect(replay(file, code.replaceAll(from, to))).rejects.toThrow(/nondeterminism/i);
  });
});
