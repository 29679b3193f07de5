import { expect, test } from 'vitest';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { machine } from '../../cluster/inventory/testing/fleet-facts.ts';
import type { RepairRequest } from '../../cluster/observation.ts';
import { queueRepairs } from './inventory.ts';

const operation = '{operation: unreachable, repair_steps: [{repair_command: [reset]}], health_check_command: [check]}';
const repair = `repair: {repair_procedures: [{machine_types: [r640], repair_operations: [${operation}]}]}`;
const rebootRequest = { by: 'alice', at: '2026-01-01T00:00:00Z' };
const begun = { at: '2026-01-01T00:01:00Z', bootId: 'b-1' };

/** Two nodes have been unreachable for a minute. The first has begun its reboot; the second is still queued for a reboot. */
async function queueWithLimit(maxEntries: number) {
  const machines = [1, 2].map((number) => machine(number, { type: 'r640', state: 'unreachable', secondsInState: 60 }));
  const [firstAddress = '', secondAddress = ''] = machines.map(({ address }) => address);
  const records = {
    nodes: { 'worker-1': { address: firstAddress }, 'worker-2': { address: secondAddress } },
    reboots: { 'worker-1': { ...rebootRequest, begun }, 'worker-2': rebootRequest },
  };
  const requestedAddresses: string[] = [];
  const enqueueFromInventory = async (_cluster: string, wanted: RepairRequest[]) => {
    requestedAddresses.push(...wanted.map(({ address }) => address));
    return { added: requestedAddresses, tooMany: 0 };
  };
  const constraints = `constraints: {wait_seconds_to_repair_rebooting: 600, maximum_repair_queue_entries: ${maxEntries}}`;
  const declaration = accepted(document({ constraints, repair }));
  const store = { records: { all: async () => records }, repairs: { enqueueFromInventory } } as never;
  const { orders } = (await queueRepairs(store, 'prod', { machines, declaration })) ?? {};
  return { requestedAddresses, secondAddress, orders };
}

test('a rebooting node gets a grace period before a repair; a node that is only queued for a reboot does not', async () => {
  const { requestedAddresses, secondAddress, orders } = await queueWithLimit(5);
  expect(requestedAddresses).toEqual([secondAddress]);
  const order = { machine: 'worker-2', operation: 'unreachable', machineType: 'r640', by: 'inventory' };
  expect(orders).toEqual([{ cluster: 'prod', ...order }]);
});

test('with maximum_repair_queue_entries 0, no repair is ever requested', async () => {
  expect((await queueWithLimit(0)).requestedAddresses).toEqual([]);
});
