import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withLock } from './lock.ts';
import * as processes from './processes.ts';
import { silentProgress } from './progress.ts';

/** Above Linux's highest PID. */
const deadPid = 5_000_000;

function lockOfDeadHolder(): string {
  const directory = mkdtempSync(join(tmpdir(), 'lock-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'lock');
  symlinkSync(`${deadPid}-1`, file);
  return file;
}

test('if the lock’s holder is dead, two waiters take the lock one after the other', async () => {
  const file = lockOfDeadHolder();
  const events: string[] = [];
  const runWaiter = () =>
    withLock(file, silentProgress(), async () => {
      events.push('begin');
      await nextTurn();
      events.push('end');
    });
  const { startTimeOf } = processes;
  const spy = vi.spyOn(processes, 'startTimeOf');
  onTestFinished(() => spy.mockRestore());
  // The second waiter arrives after the first waiter has read the lock, and before the first waiter removes the lock.
  const second = new Promise<void>((resolve) => {
    spy.mockImplementation((pid) => {
      if (pid === deadPid) {
        spy.mockRestore();
        resolve(runWaiter());
      }
      return startTimeOf(pid);
    });
  });
  await Promise.all([runWaiter(), second]);
  expect(events).toEqual(['begin', 'end', 'begin', 'end']);
});

test('a waiter that died while taking over a dead holder’s lock does not block the next waiter', async () => {
  const file = lockOfDeadHolder();
  symlinkSync(`${deadPid}-2`, `${file}.takeover`);
  await withLock(file, silentProgress(), () => Promise.resolve());
  expect(readdirSync(dirname(file))).toEqual([]);
});
