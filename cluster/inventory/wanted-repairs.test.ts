import { expect, test } from 'vitest';
import { accepted, document } from '../declaration/testing/minimal.ts';
import type { Machine } from './machine.ts';
import { machine } from './testing/fleet-facts.ts';
import { wantedRepairs } from './wanted-repairs.ts';

const declarationWith = (constraints: string) =>
  accepted(
    document({
      constraints: `constraints: {${constraints}}`,
      repair: `repair:
  repair_procedures:
    - machine_types: [r640]
      repair_operations:
        - {operation: unreachable, repair_steps: [{repair_command: [reset]}], health_check_command: [check]}
        - {operation: unhealthy, repair_steps: [{repair_command: [reset]}], health_check_command: [check]}
    - machine_types: [r7525]
      repair_operations:
        - {operation: unhealthy, repair_steps: [{repair_command: [reset]}], health_check_command: [check]}`,
    }),
  );
const declaration = declarationWith('wait_seconds_to_repair_rebooting: 600');
const nodeAddress = machine(1).address;

function repairsFor(fields: Partial<Machine>, rebooting: string[] = []) {
  const machines = [machine(1, { type: 'r640', secondsInState: 599, ...fields })];
  return wantedRepairs({ machines, declaration, nodes: new Set([nodeAddress]), rebooting: new Set(rebooting) });
}

test('an unhealthy or unreachable machine gets the repair operation named after its state', () => {
  const request = { address: nodeAddress, machineType: 'r640', serial: 'S00001', by: 'inventory', source: 'inventory' };
  expect(repairsFor({ state: 'unhealthy' })).toEqual([{ ...request, operation: 'unhealthy' }]);
  expect(repairsFor({ state: 'unreachable' })).toEqual([{ ...request, operation: 'unreachable' }]);
  expect(repairsFor({ state: 'healthy' })).toEqual([]);
});

test('the repair of an unreachable machine is delayed while the machine may still be booting', () => {
  expect(repairsFor({ state: 'unreachable' }, [nodeAddress])).toEqual([]);
  expect(repairsFor({ state: 'unreachable', secondsInState: 600 }, [nodeAddress])).toHaveLength(1);
  expect(repairsFor({ state: 'unreachable', address: '10.0.9.9' })).toEqual([]);
  expect(repairsFor({ state: 'unhealthy' }, [nodeAddress])).toHaveLength(1);
});

test('by default, the repair of an unreachable machine that is rebooting is delayed for 900 s', () => {
  const repairsAfter = (secondsInState: number) =>
    wantedRepairs({
      machines: [machine(1, { type: 'r640', state: 'unreachable', secondsInState })],
      declaration: declarationWith(''),
      nodes: new Set([nodeAddress]),
      rebooting: new Set([nodeAddress]),
    });
  expect(repairsAfter(899)).toEqual([]);
  expect(repairsAfter(900)).toHaveLength(1);
});

test('no repair is requested unless the machine’s type has a repair operation for its state', () => {
  expect(repairsFor({ state: 'unhealthy', type: 'r7525' })).toHaveLength(1);
  expect(repairsFor({ state: 'unreachable', type: 'r7525' })).toEqual([]);
  expect(repairsFor({ state: 'unhealthy', type: 'other' })).toEqual([]);
});
