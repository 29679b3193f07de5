import type * as Workflow from '@temporalio/workflow';
import { ApplicationFailure, WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import { expect, test, vi } from 'vitest';
import { applyInventory } from './inventory.workflow.ts';

const run = { at: '2026-01-01T00:00:00Z', outcome: 'unchanged', machines: 2, reasons: [] };
const repairs = ['worker-1', '10.0.0.99'].map((machine) => ({
  cluster: 'prod',
  machine,
  operation: 'unreachable',
  machineType: 'r640',
  by: 'inventory',
}));
const startChild = vi.fn();
const applyInventoryActivity = vi.fn(async (..._args: unknown[]): Promise<object> => ({
  run,
  stories: [],
  webhooks: [],
  repairs,
}));
const recordFailedInventory = vi.fn(async (..._args: unknown[]) => ({ run, stories: [], webhooks: [] }));

vi.mock('@temporalio/workflow', async (original) => ({
  ...(await original<typeof Workflow>()),
  startChild: (...args: unknown[]): unknown => startChild(...args),
  workflowInfo: () => ({ workflowId: 'cluster/prod/inventory' }),
}));
vi.mock('../proxies.ts', () => ({
  inventoryActivities: {
    applyInventory: (...args: unknown[]): unknown => applyInventoryActivity(...args),
    recordFailedInventory: (...args: unknown[]): unknown => recordFailedInventory(...args),
  },
  generalActivities: {},
}));

test('each repair that an inventory requests gets its own workflow, unless the machine already has a repair workflow', async () => {
  startChild.mockRejectedValueOnce(new WorkflowExecutionAlreadyStartedError('it runs', 'id', 'repairNode'));
  expect(await applyInventory({ cluster: 'prod' })).toEqual(run);
  expect(startChild.mock.calls.map(([, options]) => options)).toMatchObject([
    { workflowId: 'cluster/prod/repair/worker-1', parentClosePolicy: 'ABANDON' },
    { workflowId: 'cluster/prod/repair/10.0.0.99', args: [{ ...repairs[1], carried: { stage: 'queued' } }] },
  ]);
});

test('when an inventory can’t be read, the recorded failure includes the reason', async () => {
  const details = [{ code: 'InventoryFailed', remedy: 'retry', got: 'machine a1: address: want an IP address' }];
  applyInventoryActivity.mockRejectedValueOnce(
    ApplicationFailure.create({ message: 'the answer can’t be used', details }),
  );
  await expect(applyInventory({ cluster: 'prod' })).rejects.toThrow();
  const because = 'the answer can’t be used: machine a1: address: want an IP address';
  expect(recordFailedInventory).toHaveBeenCalledWith({ cluster: 'prod', because });
});
