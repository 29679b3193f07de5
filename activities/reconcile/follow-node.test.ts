import { expect, test } from 'vitest';
import { followNode, reconnectPause } from './follow-node.ts';
import type { FollowEventsOptions } from '../nodes/docker/container-events.ts';
import { authenticationRefused } from '../nodes/node-errors.ts';

/**
 * Runs `followNode` for one connection attempt per outcome in `attempts`. Returns the reasons of the raised alarms.
 * `begun` is `again` if this Temporal worker takes over an earlier watch.
 */
async function alarmReasonsAfter(
  attempts: readonly ('opens, then breaks' | 'refused')[],
  begun: 'at first' | 'again' = 'at first',
) {
  const reasons: string[] = [];
  const controller = new AbortController();
  const remaining = [...attempts];
  const events = async ({ onOpen }: FollowEventsOptions) => {
    const attempt = remaining.shift();
    if (attempt === undefined) return controller.abort();
    if (attempt !== 'refused') onOpen?.();
    throw new Error('the connection is gone');
  };
  const alarms = { raise: ({ because }: { because: string }) => reasons.push(because), started: () => undefined };
  await followNode({
    node: 'cp-2',
    docker: { events },
    alarms,
    begun,
    signal: controller.signal,
    nextLogin: () => Promise.resolve(),
  });
  return reasons;
}

const stoppedAnswering = 'cp-2 stopped answering';
const answersAgain = 'cp-2 answers again';

test('an alarm is raised each time a node stops answering, not only the first time', async () => {
  expect(
    await alarmReasonsAfter(['opens, then breaks', 'refused', 'refused', 'opens, then breaks', 'refused']),
  ).toEqual([stoppedAnswering, answersAgain, stoppedAnswering]);
});

test('a node that has never answered raises one alarm', async () => {
  expect(await alarmReasonsAfter(['refused', 'refused', 'refused'])).toEqual([stoppedAnswering]);
});

test('a Temporal worker that takes over the watch reports the interruption', async () => {
  expect(await alarmReasonsAfter(['opens, then breaks'], 'again')).toEqual([
    'the watch of the nodes was interrupted',
    stoppedAnswering,
  ]);
});

test('damaged files raise one alarm, and another only if they are repaired and then damaged again', async () => {
  const reasons: string[] = [];
  const controller = new AbortController();
  const events = async ({ onEvent }: FollowEventsOptions) => {
    for (const exitCode of [0, 3, 3, 3, 0, 3])
      onEvent({ action: 'die', container: 'cke-files', exitCode, id: 'a', at: '' });
    controller.abort();
  };
  const alarms = { raise: ({ because }: { because: string }) => reasons.push(because), started: () => undefined };
  const nextLogin = () => Promise.resolve();
  await followNode({
    node: 'cp-2',
    docker: { events },
    alarms,
    begun: 'at first',
    signal: controller.signal,
    nextLogin,
  });
  expect(reasons).toEqual(['files on cp-2 are damaged', 'files on cp-2 are damaged']);
});

const minute = 60_000;
const unreachable = new Error('no route to host');
const refused = authenticationRefused(
  { cluster: 'demo', name: 'cp-2', address: '10.0.0.12', port: 22, user: 'cke' },
  'no',
);

test.each([
  ['a node that is back after a reboot of two minutes is noticed within 15 s', unreachable, 2 * minute, 15_000],
  ['a node that has been down for an hour is retried once a minute', unreachable, 60 * minute, minute],
  [
    'a node that refuses the SSH key is retried more often, because Vault may have a new key',
    refused,
    60 * minute,
    10_000,
  ],
])('%s', (_what, error, downtimeMilliseconds, pause) => {
  expect(reconnectPause(error, downtimeMilliseconds, 0)).toBe(pause);
  expect(reconnectPause(error, downtimeMilliseconds, 1)).toBeLessThan(pause);
  expect(reconnectPause(error, downtimeMilliseconds + 1, 0.1), 'a timer needs whole milliseconds').toSatisfy(
    Number.isInteger,
  );
});
