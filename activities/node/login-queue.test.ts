import { expect, test } from 'vitest';
import { runQueuedLogin, type LoginTicket } from './login-queue.ts';

/** Queues `count` logins. Each login that begins adds a function to `begun`, and lasts until that function is called. */
function start(count: number, wantedBy: LoginTicket['wantedBy']) {
  const begun: (() => void)[] = [];
  const tickets = Array.from({ length: count }, (): LoginTicket => ({ wantedBy, state: 'not queued' }));
  const all = tickets.map((ticket) => runQueuedLogin(ticket, () => new Promise<void>((end) => void begun.push(end))));
  return { begun, tickets, all };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test('at most 20 logins run at the same time, and logins that a call is waiting for go first', async () => {
  const watch = start(30, 'a stream');
  const look = start(5, 'a call');
  await settled();
  expect([watch.begun.length, look.begun.length]).toEqual([20, 0]);
  // A Docker call now needs a login that was queued for an event stream.
  const last = watch.tickets.at(-1);
  if (last) last.wantedBy = 'a call';
  for (const end of watch.begun.splice(0, 6)) end();
  await settled();
  expect([watch.begun.length, look.begun.length]).toEqual([15, 5]);
  expect(last?.state).toBe('not queued');
  expect(watch.tickets.filter(({ state }) => state === 'queued')).toHaveLength(9);
  while (watch.begun.length + look.begun.length > 0) {
    for (const end of [...watch.begun.splice(0), ...look.begun.splice(0)]) end();
    await settled();
  }
  await Promise.all([...watch.all, ...look.all]);
});

test('neither an unresponsive server nor a failed login keeps other logins waiting', async () => {
  const ends: (() => void)[] = [];
  const silent = Array.from({ length: 20 }, () =>
    runQueuedLogin({ wantedBy: 'a call', state: 'not queued' }, (giveWay) => {
      giveWay();
      return new Promise<void>((end) => void ends.push(end));
    }),
  );
  const refused = Array.from({ length: 40 }, () =>
    runQueuedLogin({ wantedBy: 'a call', state: 'not queued' }, () => Promise.reject(new Error('refused'))),
  );
  const answers = await Promise.allSettled(refused);
  expect(answers.every(({ status }) => status === 'rejected')).toBe(true);
  for (const end of ends) end();
  await Promise.all(silent);
});
