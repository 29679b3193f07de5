import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, WorkflowHandle } from '@temporalio/client';
import { decryptActivityFailures } from './decrypt-failures.ts';
import { abortOnCtrlC } from '../cli/interrupt.ts';
import { retriesOf, retryText } from './retries.ts';
import { stderr } from '../terminal/terminal.ts';

const pollMilliseconds = 1000;

/** Prints activity retries until the workflow has ended. Ctrl-C stops watching and prints `detachHint`; the workflow keeps running. */
export async function watchRun(
  client: Client,
  handle: WorkflowHandle,
  detachHint: string,
): Promise<'ended' | 'detached'> {
  const detached = abortOnCtrlC();
  let printedReasons = '';
  for (;;) {
    const { status, raw } = await handle.describe();
    if (status.name !== 'RUNNING') return 'ended';
    const retries = retriesOf(await decryptActivityFailures(client, raw.pendingActivities ?? []));
    // Another attempt that fails for the same reason is not printed again.
    const reasons = JSON.stringify(retries.map(({ attempts: _attempts, ...reason }) => reason));
    if (retries.length > 0 && reasons !== printedReasons)
      stderr.write(`retrying: ${retries.map(retryText).join('\n')}\n`);
    printedReasons = reasons;
    await sleep(pollMilliseconds, undefined, { signal: detached }).catch(() => undefined);
    if (detached.aborted) {
      stderr.write(`detached; ${detachHint}\n`);
      return 'detached';
    }
  }
}
