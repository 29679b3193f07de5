import type { Client, WorkflowHandle } from '@temporalio/client';
import { afterEach, expect, test, vi } from 'vitest';
import type { PendingActivity } from './decrypt-failures.ts';
import { watchRun } from './watch-run.ts';

vi.mock('node:timers/promises', () => ({ setTimeout: () => Promise.resolve() }));
vi.mock('../cli/interrupt.ts', () => ({ abortOnCtrlC: () => new AbortController().signal }));

afterEach(() => void vi.restoreAllMocks());

const failing = (message: string, attempt: number): PendingActivity => ({ attempt, lastFailure: { message } });

/** Returns the output of watching a workflow. Each argument lists the pending activities at one poll; then the workflow ends. */
async function printedFor(...polls: PendingActivity[][]): Promise<string> {
  let printed = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  const describe = async () => {
    const pendingActivities = polls.shift();
    return { status: { name: pendingActivities ? 'RUNNING' : 'COMPLETED' }, raw: { pendingActivities } };
  };
  await watchRun({ options: {} } as Client, { describe } as unknown as WorkflowHandle, 'later');
  return printed;
}

test('a failure is printed, but the success of its retry is not', async () => {
  expect(await printedFor([], [failing('Vault is sealed', 2)], [])).toBe(
    'retrying: Vault is sealed (NotHealthy; tried once)\n',
  );
});

test('a repeated failure is printed only once, with the number of attempts so far', async () => {
  expect(await printedFor([failing('Vault is sealed', 4)], [failing('Vault is sealed', 5)])).toBe(
    'retrying: Vault is sealed (NotHealthy; tried 3 times)\n',
  );
});
