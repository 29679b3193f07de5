import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import type { RepairRecord } from '../../cluster/observation.ts';
import { viewRepairs } from '../../cluster/maintenance/repair.ts';
import { repairActivities } from './repairs.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-repairs-'));
const callLogPath = join(directory, 'calls');
afterAll(() => rmSync(directory, { recursive: true }));

/** Creates a script that logs its call and then runs the shell code in `rest`. */
function writeScript(name: string, rest = ''): string {
  const path = join(directory, name);
  writeFileSync(path, `#!/bin/sh\necho "${name} $1" >>${callLogPath}\n${rest}\n`);
  chmodSync(path, 0o755);
  return path;
}

const loggedCalls = () => (existsSync(callLogPath) ? readFileSync(callLogPath, 'utf8').trim().split('\n') : []);
beforeEach(() => rmSync(callLogPath, { force: true }));

const address = '10.9.9.9';
const mandate = { cluster: 'demo', revision: 1, epoch: 7, node: address };

interface Programs {
  check: string;
  command?: string;
  success?: string;
}

/** The repair activities for a single repair entry. `record` returns the current state of that entry. */
function repairOf({ check, command = writeScript('reset'), success }: Programs, overrides: Partial<RepairRecord> = {}) {
  const operation = [
    `operation: reset, health_check_command: [${check}], repair_steps: [{repair_command: [${command}]}]`,
    ...(success === undefined ? [] : [`success_command: [${success}]`]),
  ];
  const declaration = accepted(
    document({
      x: `repair: {repair_procedures: [{machine_types: [a], repair_operations: [{${operation.join(', ')}}]}]}`,
    }),
  );
  const request = { machineType: 'a', operation: 'reset', by: 'alice', source: 'person' as const, step: 0 };
  let record: RepairRecord = { ...request, address, at: new Date().toISOString(), ...overrides };
  const change = async (_cluster: string, _address: string, next: (one: RepairRecord) => RepairRecord | undefined) => {
    if (record.over) return undefined;
    const written = next(record);
    record = written ?? record;
    return written;
  };
  const deps = {
    declarations: { get: async () => ({ declaration, revision: 1 }) },
    fence: { mayAct: async () => undefined },
    store: { repairs: { get: async () => record, change } },
  } as never;
  const view = () => {
    const observation = { records: { repairs: { [address]: record } }, at: new Date().toISOString() };
    return viewRepairs({ declaration, observation })[0];
  };
  return { ...repairActivities(deps), record: () => record, view };
}

test('if the machine is healthy, no repair command is run and the repair succeeds', async () => {
  const repair = repairOf({ check: writeScript('check', 'echo true'), success: writeScript('success') });
  await repair.checkRepair(mandate);
  expect(loggedCalls()).toEqual([`check ${address}`, `success ${address}`]);
  expect(repair.record().over).toMatchObject({ result: 'succeeded' });
});

test.each([
  ['prints false', 'echo false'],
  ['fails', 'exit 255'],
])('if the health check %s, the machine is marked for repair', async (_what, rest) => {
  const repair = repairOf({ check: writeScript('check', rest) });
  await repair.checkRepair(mandate);
  expect(repair.record()).toMatchObject({ unhealthyAt: expect.any(String) as string });
  expect(repair.record().over).toBeUndefined();
});

test('if the Temporal worker can’t run the health check, the machine is not marked as unhealthy', async () => {
  const repair = repairOf({ check: join(directory, 'missing') });
  await expect(repair.checkRepair(mandate)).rejects.toThrow('health_check_command failed');
  expect(repair.record().unhealthyAt).toBeUndefined();
  expect(repair.view()).toMatchObject({
    stage: 'postponed',
    needs: 'person',
    because: expect.stringMatching(/health_check_command failed.*no such program.*fix install/u) as string,
  });
});

test('if the health check can’t be run after a repair command, the problem is reported until the check runs again', async () => {
  const check = join(directory, 'late');
  const repair = repairOf({ check }, { command: { at: new Date().toISOString() } });
  await expect(repair.checkRepair(mandate)).rejects.toThrow('health_check_command failed');
  expect(repair.view()).toMatchObject({ stage: 'repairing', needs: 'person' });
  writeScript('late');
  await repair.checkRepair(mandate);
  expect(repair.view()?.because).toContain('the command of step 1 of 1 began');
  expect(repair.view()).not.toHaveProperty('needs');
});

test('a command is recorded before it runs, and is not run again after a crash of the Temporal worker', async () => {
  const repair = repairOf({ check: writeScript('check'), command: writeScript('reset') });
  await repair.repairMachine(mandate);
  expect(repair.record().command).toMatchObject({
    at: expect.any(String) as string,
    endedAt: expect.any(String) as string,
  });
  await repair.repairMachine(mandate);
  expect(loggedCalls()).toEqual([`reset ${address}`]);
  const afterCrash = repairOf({ check: writeScript('check') }, { command: { at: new Date().toISOString() } });
  await afterCrash.repairMachine(mandate);
  expect(loggedCalls()).toEqual([`reset ${address}`]);
});

test('a command that fails ends the repair, and its last output is recorded', async () => {
  const repair = repairOf({
    check: writeScript('check'),
    command: writeScript('reset', 'echo no power >&2; exit 3'),
  });
  await expect(repair.repairMachine(mandate)).rejects.toThrow('repair_command failed');
  expect(repair.record().over?.because).toContain('exit code 3: no power');
  await repair.repairMachine(mandate);
  expect(loggedCalls()).toEqual([`reset ${address}`]);
});

test('if the drain is abandoned, the repair is postponed', async () => {
  const repair = repairOf({ check: writeScript('check') }, { unhealthyAt: new Date().toISOString() });
  await repair.postponeRepair({ ...mandate, because: '1 pod is left on it' });
  expect(repair.record().postponed).toMatchObject({ times: 1, because: '1 pod is left on it' });
  expect(repair.record().unhealthyAt).toBeUndefined();
});
