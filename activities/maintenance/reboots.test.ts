import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import type { RebootRecord } from '../../cluster/observation.ts';
import { runCommand } from '../command.ts';
import { departureActivities } from '../nodes/departure.ts';
import { rebootActivities } from './reboots.ts';

vi.mock('../command.ts', { spy: true });

const mandate = { cluster: 'demo', revision: 1, epoch: 7, node: 'a' };

const rebootRequest: RebootRecord = { by: 'alice', at: '2026-01-01T00:00:00.000Z' };

/**
 * Runs `rebootMachine`, by default with a command that fails, and collects the reboot records that the activity writes.
 * The `updateResult` `taken back` simulates a cancelled reboot. The boot id `down` simulates a machine that does not answer.
 */
function runReboot(
  updateResult: 'written' | 'taken back',
  reboot = 'reboot_command: [/bin/false]',
  { bootIds = ['b-1'], record = rebootRequest }: { bootIds?: string[]; record?: RebootRecord } = {},
) {
  const declaration = accepted(document({ x: `reboot: {${reboot}}` }));
  const written: RebootRecord[] = [];
  const update = async (_cluster: string, _node: string, next: RebootRecord) => {
    written.push(next);
    return updateResult;
  };
  const [node] = declaration.nodes;
  const bootId = async () => {
    const id = bootIds.length > 1 ? bootIds.shift() : bootIds[0];
    if (id === 'down') throw new Error('no answer');
    return id;
  };
  const deps = {
    nodeLookup: { declared: async () => ({ declaration, node, machine: { bootId } }) },
    credentials: { kubernetes: async () => ({}) },
    kubernetes: { deleteOnDeletePods: async () => undefined },
    fence: { mayAct: async () => undefined },
    store: { reboots: { get: async () => record, update } },
    pause: async () => undefined,
  } as never;
  return { call: rebootActivities(deps).rebootMachine(mandate), written };
}

test('if reboot_command fails, the reboot is postponed and the activity is not retried', async () => {
  const { call, written } = runReboot('written');
  // With any remedy other than `never`, Temporal would retry the activity.
  await expect(call).rejects.toMatchObject({ complaint: { remedy: 'never', got: 'exit code 1' } });
  expect(written.map(({ begun, postponed }) => [begun?.bootId, postponed?.times, postponed?.needs])).toEqual([
    ['b-1', undefined, undefined],
    [undefined, 1, 'person'],
  ]);
});

test('if a reboot is cancelled right before its command, the command is not run', async () => {
  await expect(runReboot('taken back').call).resolves.toBeUndefined();
});

test('a reboot_command that hangs is killed after the declared time limit, and the message names the node, command and limit', async () => {
  const hanging = 'reboot_command: [/bin/sh, -c, "sleep 60; true"], command_timeout_seconds: 1';
  const { call, written } = runReboot('written', hanging);
  const fix = 'make the command faster, or raise reboot.command_timeout_seconds';
  await expect(call).rejects.toMatchObject({ complaint: { remedy: 'never', fix } });
  expect(written.at(-1)?.postponed?.because).toMatch(/^\S+: reboot\.reboot_command took longer than 1 s: .*raise/u);
});

test('without a declared time limit, a reboot_command may take half an hour', async () => {
  await expect(runReboot('written').call).rejects.toThrow('reboot.reboot_command failed');
  expect(vi.mocked(runCommand).mock.lastCall?.[1].timeoutSeconds).toBe(1800);
});

test.each([
  ['has rebooted', 'b-2'],
  ['is down', 'down'],
])(
  'if reboot_command fails but the machine %s, the command counts as successful and is not repeated',
  async (_case, nextBootId) => {
    const callLog = join(mkdtempSync(join(tmpdir(), 'cke-reboots-')), 'calls');
    const reboot = `reboot_command: [/bin/sh, -c, "echo >>${callLog}; false"], command_retries: 3`;
    const { call, written } = runReboot('written', reboot, { bootIds: ['b-1', nextBootId] });
    await expect(call).resolves.toBeUndefined();
    expect(written).toMatchObject([{ begun: { bootId: 'b-1' } }]);
    expect(readFileSync(callLog, 'utf8')).toBe('\n');
  },
);

test('the command is not run again for a machine that rebooted after its reboot was postponed', async () => {
  const lastRequest = { at: '2026-01-01T00:01:00.000Z', bootId: 'b-1' };
  const record = {
    ...rebootRequest,
    postponed: { times: 1, because: 'no answer', until: '2026-01-01T00:06:00.000Z', told: lastRequest },
  };
  vi.mocked(runCommand).mockClear();
  const { call, written } = runReboot('written', undefined, { bootIds: ['b-2'], record });
  await call;
  expect(written).toEqual([{ ...record, begun: lastRequest }]);
  expect(runCommand).not.toHaveBeenCalled();
});

test.each([
  ['/missing/power-cycle', 'the Temporal worker has no such program'],
  ['missing-power-cycle', 'the Temporal worker has no such program'],
  ['/etc/passwd', 'the Temporal worker may not run this file'],
])('the node is not drained if the Temporal worker can’t run the reboot_command %s', async (program, got) => {
  const declaration = accepted(document({ x: `reboot: {reboot_command: [${program}]}` }));
  const update = vi.fn<(...written: unknown[]) => Promise<string>>(async () => 'written');
  // The dependencies for draining are left out, so an attempted drain would fail with a different error.
  const deps = {
    nodeLookup: { declared: async () => ({ declaration }) },
    fence: { mayAct: async () => undefined },
    store: { reboots: { get: async () => rebootRequest, update } },
  } as never;
  const drain = departureActivities(deps).evictPods({ ...mandate, before: 'reboot' });
  await expect(drain).rejects.toMatchObject({ complaint: { got, remedy: 'never' } });
  expect(update.mock.lastCall?.[2]).toMatchObject({ ...rebootRequest, postponed: { times: 1, needs: 'person' } });
});
