import { describe, expect, test } from 'vitest';
import type { RepairRecord } from '../observation.ts';
import { repairAfterFailedCheck, repairStage } from './repair.ts';

const at = '2026-01-01T00:00:00.000Z';
const timeAfter = (seconds: number) => new Date(Date.parse(at) + seconds * 1000).toISOString();
const step = {
  repair_command: ['/power-cycle'],
  command_timeout_seconds: 30,
  command_retries: 0,
  command_interval: 0,
  need_drain: false,
  watch_seconds: 300,
};
const operation = {
  operation: 'unreachable',
  repair_steps: [step, { ...step, need_drain: true, watch_seconds: 0 }],
  health_check_command: ['/is-healthy'],
  command_timeout_seconds: 30,
  success_command: [],
  success_command_timeout: 30,
};
const queuedRepair: RepairRecord = {
  address: '10.0.0.21',
  machineType: 'type1',
  operation: 'unreachable',
  by: 'alice',
  source: 'person',
  at,
  step: 0,
};
const endedCommand = { at, endedAt: timeAfter(10) };

describe('what follows a failed health check of a machine under repair', () => {
  test.each<[question: string, record: Partial<RepairRecord>, seconds: number, expected: Partial<RepairRecord>]>([
    ['before the first repair command: nothing changes', {}, 0, { step: 0 }],
    [
      'during the watch period after a command: nothing changes',
      { command: endedCommand },
      309,
      { step: 0, command: endedCommand },
    ],
    ['after the watch period: the repair moves to the next step', { command: endedCommand }, 310, { step: 1 }],
    [
      'the Temporal worker died during the command: the repair waits for the command’s timeout plus the watch period',
      { command: { at } },
      329,
      { step: 0, command: { at } },
    ],
    [
      'after the wait for an interrupted command: the step is repeated',
      { command: { at } },
      330,
      { step: 0, repeated: 'step' },
    ],
    [
      'the repeated command was interrupted too: the step is not run a third time',
      { command: { at }, repeated: 'step' },
      330,
      { step: 1 },
    ],
    [
      'after the last step: the repair has failed',
      { step: 1, command: endedCommand },
      10,
      {
        step: 1,
        over: {
          result: 'failed',
          at: timeAfter(10),
          because: 'the machine is not healthy after all 2 steps of unreachable',
        },
      },
    ],
    [
      'a newer declaration has fewer steps than were already run: the repair has failed',
      { step: 2 },
      0,
      {
        step: 2,
        over: { result: 'failed', at, because: 'the machine is not healthy after all 2 steps of unreachable' },
      },
    ],
  ])('%s', (_question, record, seconds, expected) => {
    const next = repairAfterFailedCheck({ ...queuedRepair, ...record }, operation, timeAfter(seconds));
    expect(next).toEqual({ ...queuedRepair, unhealthyAt: timeAfter(seconds), ...expected });
  });
});

test.each<[stage: string, record: Partial<RepairRecord>, drained: 'drained' | 'not drained']>([
  ['queued', {}, 'not drained'],
  ['queued', {}, 'drained'],
  ['draining', { step: 1, unhealthyAt: at }, 'drained'],
  ['repairing', { step: 1, unhealthyAt: at }, 'not drained'],
  ['repairing', { step: 1, unhealthyAt: at, command: { at } }, 'drained'],
  ['postponed', { postponed: { times: 1, because: 'a', until: timeAfter(60) } }, 'not drained'],
  ['failed', { over: { result: 'failed', at, because: 'a' } }, 'drained'],
])('the stage is %s for the repair record %j when the node is %s', (stage, record, drained) => {
  const procedures = [{ machine_types: ['type1'], repair_operations: [operation] }];
  const repair = {
    repair_procedures: procedures,
    max_concurrent_repairs: 1,
    eviction_timeout_seconds: 600,
    evict_retries: 0,
    evict_interval: 0,
  };
  const drains = drained === 'drained' ? { '10.0.0.21': { since: at, at, refused: [] } } : {};
  const input = { declaration: { repair, nodes: [] }, observation: { records: { drains }, at } };
  expect(repairStage(input, { ...queuedRepair, ...record })).toBe(stage);
});
