import { setTimeout as sleep } from 'node:timers/promises';
import { QueryRejectedError, type WorkflowHandle } from '@temporalio/client';
import type { QueryDefinition } from '@temporalio/common';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { isTransientTemporalError } from '../cli/failure.ts';
import { abortOnCtrlC } from '../cli/interrupt.ts';
import { createNoResponseTimer, gaveUpWaitingText } from './no-response-timer.ts';
import { stderr } from '../terminal/terminal.ts';

const pollMilliseconds = 500;

/** A request that nothing holds up is recorded within this time. */
const recordingMilliseconds = 5000;

/** A campaign whose result is its last progress. */
type Followed<Progress> = Pick<WorkflowHandle<() => Promise<Progress>>, 'describe' | 'query' | 'result'>;

interface FollowOptions<Progress> {
  cluster: string;
  query: QueryDefinition<Progress>;
  /** Returns the lines for standard error, after each answer. They are not printed if they repeat the last ones. */
  lines?: (progress: Progress, state: 'running' | 'ended') => string[] | Promise<string[]>;
  /** Whether the command has seen enough, although the campaign is still running. */
  isEnough?: (progress: Progress) => boolean;
  /** Printed after Ctrl-C. Without it, Ctrl-C ends the program at once. */
  detachedText?: string;
  /** What to do once Temporal or its workers have not answered for two minutes. The default is to give up. */
  inLongOutage?: 'give up' | 'wait';
}

/** `left` means that the command stopped waiting, and has said why. The campaign continues. */
export type FollowOutcome<Progress> =
  { state: 'running' | 'ended'; progress: Progress } | { state: 'left'; exitCode: ExitCode };

/**
 * Prints a campaign's progress until it has ended, or `isEnough` holds. Waits while Temporal or its worker restarts.
 * @throws the error with which the campaign failed
 */
export async function followCampaign<Progress>(
  handle: Followed<Progress>,
  { cluster, query, lines, isEnough, detachedText, inLongOutage = 'give up' }: FollowOptions<Progress>,
): Promise<FollowOutcome<Progress>> {
  const detached = detachedText === undefined ? undefined : abortOnCtrlC();
  const noResponseTimer = createNoResponseTimer();
  let lastText = '';
  while (detached?.aborted !== true) {
    const answer = await poll(handle, query);
    if (answer !== undefined) {
      noResponseTimer.onResponse();
      const text = ((await lines?.(answer.progress, answer.state)) ?? []).join('\n');
      if (text !== '' && text !== lastText) stderr.write(`${text}\n`);
      lastText = text;
      if (answer.state === 'ended' || isEnough?.(answer.progress)) return answer;
    } else if (noResponseTimer.onNoResponse() === 'give up' && inLongOutage === 'give up') {
      stderr.write(`${gaveUpWaitingText(cluster)}\n`);
      return { state: 'left', exitCode: exitCodes.lost };
    }
    await sleep(pollMilliseconds, undefined, { signal: detached }).catch(() => undefined);
  }
  stderr.write(`Detached. ${detachedText}\n`);
  return { state: 'left', exitCode: exitCodes.detached };
}

/**
 * Waits until a campaign has left `firstStage`, which means that its request is recorded. If that takes long, such as while Vault is
 * sealed, prints the reason.
 * @throws the error with which the campaign refused the request
 */
export function waitUntilRecorded<Progress extends { stage: string; because: string }>(
  handle: Followed<Progress>,
  { firstStage, ...options }: { cluster: string; query: QueryDefinition<Progress>; firstStage: Progress['stage'] },
): Promise<FollowOutcome<Progress>> {
  const lateAt = Date.now() + recordingMilliseconds;
  return followCampaign(handle, {
    ...options,
    lines: ({ stage, because }) =>
      stage === firstStage && Date.now() > lateAt
        ? [`${options.cluster}: the request is not recorded yet (${because}); Ctrl-C does not withdraw it`]
        : [],
    isEnough: ({ stage }) => stage !== firstStage,
  });
}

/** Returns undefined if Temporal or its worker does not answer, or if the campaign ends between the two calls. */
async function poll<Progress>(handle: Followed<Progress>, query: QueryDefinition<Progress>) {
  try {
    const { status } = await handle.describe();
    if (status.name !== 'RUNNING') return { state: 'ended', progress: await handle.result() } as const;
    return { state: 'running', progress: await handle.query(query) } as const;
  } catch (error) {
    if (error instanceof QueryRejectedError || isTransientTemporalError(error)) return undefined;
    throw error;
  }
}
