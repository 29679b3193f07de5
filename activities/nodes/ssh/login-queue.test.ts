import { expect, test } from 'vitest';
import { runQueuedLogin, type LoginTicket } from './login-queue.ts';

/** Queues `count` logins. Each login that begins adds a function to `finishers`, and lasts until that function is called. */
function queueLogins(count: number, wantedBy: LoginTicket['wantedBy']) {
  const finishers: (() => void)[] = [];
  const tickets = Array.from({ length: count }, (): LoginTicket => ({ wantedBy, state: 'not queued' }));
  const logins = tickets.map((ticket) =>
    runQueuedLogin(ticket, () => new Promise<void>((end) => void finishers.push(end))),
  );
  return { finishers, tickets, logins };
}

const flushPromises = () => new Promise((resolve) => setImmediate(resolve));

test('at most 20 SSH logins run at the same time, and logins for Docker API calls go before logins for streams', async () => {
  const streams = queueLogins(30, 'a stream');
  const calls = queueLogins(5, 'a call');
  await flushPromises();
  expect([streams.finishers.length, calls.finishers.length]).toEqual([20, 0]);
  // A Docker call now needs a login that was queued for an event stream.
  const last = streams.tickets.at(-1);
  if (last) last.wantedBy = 'a call';
  for (const end of streams.finishers.splice(0, 6)) end();
  await flushPromises();
  expect([streams.finishers.length, calls.finishers.length]).toEqual([15, 5]);
  expect(last?.state).toBe('not queued');
  expect(streams.tickets.filter(({ state }) => state === 'queued')).toHaveLength(9);
  while (streams.finishers.length + calls.finishers.length > 0) {
    for (const end of [...streams.finishers.splice(0), ...calls.finishers.splice(0)]) end();
    await flushPromises();
  }
  await Promise.all([...streams.logins, ...calls.logins]);
});

test('neither an unresponsive server nor a failed login keeps other logins waiting', async () => {
  const finishers: (() => void)[] = [];
  const silent = Array.from({ length: 20 }, () =>
    runQueuedLogin({ wantedBy: 'a call', state: 'not queued' }, (releaseSlot) => {
      releaseSlot();
      return new Promise<void>((end) => void finishers.push(end));
    }),
  );
  const refused = Array.from({ length: 40 }, () =>
    runQueuedLogin({ wantedBy: 'a call', state: 'not queued' }, () => Promise.reject(new Error('refused'))),
  );
  const answers = await Promise.allSettled(refused);
  expect(answers.every(({ status }) => status === 'rejected')).toBe(true);
  for (const end of finishers) end();
  await Promise.all(silent);
});
