import { mkdirSync, rmSync, symlinkSync, readlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startTimeOf } from './processes.ts';
import type { Progress } from './progress.ts';

/**
 * Runs `work` while holding a lock that other processes of this machine respect. A lock whose holder has died is taken over. The lock is a
 * symbolic link whose target names the holder. A link is created atomically, so no process sees a half-written lock.
 */
export async function withLock<T>(file: string, progress: Progress, work: () => Promise<T>): Promise<T> {
  mkdirSync(dirname(file), { recursive: true });
  const holderId = `${process.pid}-${startTimeOf(process.pid) ?? ''}`;
  let waitLogged = false;
  while (!tryAcquireLock(file, holderId)) {
    const holder = holderOf(file);
    if (holder !== undefined && !isAlive(holder)) {
      // Another waiter may have taken the lock since `holder` was read. A second lock makes the check and the removal atomic.
      await withLock(`${file}.takeover`, progress, async () => {
        if (holderOf(file) === holder) rmSync(file, { force: true });
      });
    } else {
      if (!waitLogged) progress.log(`waiting for process ${holder?.split('-')[0] ?? ''} that holds ${file}`);
      waitLogged = true;
      await sleep(200);
    }
  }
  try {
    return await work();
  } finally {
    rmSync(file, { force: true });
  }
}

function tryAcquireLock(file: string, holderId: string): boolean {
  try {
    symlinkSync(holderId, file);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

function holderOf(file: string): string | undefined {
  try {
    return readlinkSync(file);
  } catch {
    return undefined;
  }
}

function isAlive(holder: string): boolean {
  const [pid, startTime] = holder.split('-');
  return startTimeOf(Number(pid)) === startTime;
}
