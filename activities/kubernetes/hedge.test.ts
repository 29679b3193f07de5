import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { hedge } from './hedge.ts';

type Behaviour = 'answers' | 'fails' | 'refuses' | 'hangs';

/** An error that every server would return, so no further server is queried. */
class Refusal extends Error {}

/** Runs a read that also queries the next server if one is slow or fails. Returns its result, and the servers that were queried. */
async function runHedgedRead(servers: Behaviour[]): Promise<{ result: string; queried: string[] }> {
  const queried: string[] = [];
  const query = async (behaviour: Behaviour) => {
    queried.push(behaviour);
    if (behaviour === 'hangs') await sleep(200);
    if (behaviour === 'refuses') throw new Refusal('refused');
    if (behaviour !== 'answers') throw new Error(`${behaviour} ${queried.length}`);
    return 'answer';
  };
  const isFinalError = (failure: unknown) => failure instanceof Refusal;
  const result = await hedge({ servers, delayMilliseconds: 10, query, isFinalError }).catch(
    (failure: Error) => failure.message,
  );
  return { result, queried };
}

describe('a read that may go to several servers', () => {
  test.each<[Behaviour[], string, Behaviour[]]>([
    [['answers', 'answers'], 'answer', ['answers']],
    [['fails', 'answers'], 'answer', ['fails', 'answers']],
    [['hangs', 'answers', 'answers'], 'answer', ['hangs', 'answers']],
    [['hangs', 'fails', 'answers'], 'answer', ['hangs', 'fails', 'answers']],
    [['refuses', 'answers'], 'refused', ['refuses']],
    [['hangs', 'refuses', 'answers'], 'refused', ['hangs', 'refuses']],
    [['fails', 'fails'], 'fails 2', ['fails', 'fails']],
    [['hangs'], 'hangs 1', ['hangs']],
  ])('with the servers %j, the result is: %s', async (servers, result, queried) => {
    expect(await runHedgedRead(servers)).toEqual({ result, queried });
  });
});

test.each([
  ['no second server is queried while the pages keep coming', [8, 8, 8, 8], ['first']],
  ['a second server is queried when a page is late', [8, 30], ['first', 'second']],
])('during a paginated list, %s', async (_what, pageDelays, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const queried: string[] = [];
  const query = async (server: string, progress: () => void) => {
    queried.push(server);
    for (const milliseconds of pageDelays)
      await new Promise((resolve) => setTimeout(resolve, milliseconds)).then(progress);
  };
  await Promise.all([
    hedge({ servers: ['first', 'second'], delayMilliseconds: 10, query, isFinalError: () => false }),
    vi.runAllTimersAsync(),
  ]);
  expect(queried).toEqual(expected);
});
