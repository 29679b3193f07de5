import { expect, test } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { campaignActivities } from './campaigns.ts';

test.each([
  ['worker-1', 'it was rebooted'],
  ['worker-9', 'it has left the cluster'],
])('the reboot of %s is no longer needed: %s', async (node, because) => {
  const deps = {
    declarations: { get: async () => ({ declaration: declare(), revision: 1 }) },
    store: { records: { all: async () => ({ reboots: {} }) } },
  } as never;
  const result = await campaignActivities(deps).lookAtReboot({ cluster: 'test', node });
  expect(result).toEqual({ stage: 'done', because, isNext: false });
});

test('a repair request is refused while a different repair of the same machine is queued or running', async () => {
  const steps = 'health_check_command: [check], repair_steps: [{repair_command: [reset]}]';
  const procedure = `{machine_types: [a], repair_operations: [{operation: fails, ${steps}}]}`;
  const declaration = accepted(document({ repair: `repair: {repair_procedures: [${procedure}]}` }));
  const request = { cluster: 'demo', machine: 'worker-1', machineType: 'a', operation: 'fails', by: 'bob' };
  const requestRepairDuring = (operation: string) => {
    const deps = {
      declarations: { get: async () => ({ declaration, revision: 1 }) },
      store: { repairs: { enqueue: async () => ({ ...request, operation }) } },
    } as never;
    return campaignActivities(deps).askForRepair(request);
  };
  await expect(requestRepairDuring('harmless')).rejects.toThrow('another repair is queued or running');
  await requestRepairDuring('fails');
});
