import { expect, test } from 'vitest';
import { classifyEtcdError } from './failure.ts';
import { EtcdCallError, type EtcdGateway } from './gateway.ts';
import { createProber } from './probe.ts';

const endpoint = 'https://10.0.0.1:2379';
const timeoutError = new EtcdCallError(
  endpoint,
  classifyEtcdError(new Error('4 DEADLINE_EXCEEDED: Deadline exceeded after 2.001s')),
);
const refusal = new EtcdCallError(endpoint, classifyEtcdError(new Error('connect ECONNREFUSED')));

/** Probes a member once per entry of `conditions`. Returns each probe's state, and the number of etcd calls (zero or two per probe). */
async function probeInSequence(...conditions: { etcdReply: Error | 'answers'; connects: boolean }[]) {
  let [current] = conditions;
  let calls = 0;
  const status = async () => {
    calls += 1;
    if (current?.etcdReply instanceof Error) throw current.etcdReply;
    return {};
  };
  const gateway = { endpoint, status, members: status } as unknown as EtcdGateway;
  const prober = createProber(async () => current?.connects ?? false);
  const states: string[] = [];
  for (const condition of conditions) {
    current = condition;
    states.push((await prober.probe(gateway)).state);
  }
  return { states, calls };
}

const poweredOff = { etcdReply: timeoutError, connects: false };
const frozen = { etcdReply: timeoutError, connects: true };
const answering = { etcdReply: 'answers' as const, connects: true };

test('a member that timed out is not called again while its machine accepts no connection', async () => {
  expect(await probeInSequence(poweredOff, poweredOff, poweredOff)).toEqual({
    states: ['silent', 'silent', 'silent'],
    calls: 2,
  });
});

test('a member that times out but accepts connections is called every time, with the full deadline', async () => {
  expect(await probeInSequence(frozen, frozen, poweredOff)).toEqual({
    states: ['silent', 'silent', 'silent'],
    calls: 4,
  });
});

test('once a member answers again, it is called without a connection check', async () => {
  expect(await probeInSequence(poweredOff, answering, { etcdReply: 'answers', connects: false })).toEqual({
    states: ['silent', 'answered', 'answered'],
    calls: 6,
  });
});

test('a refused connection does not count as a timeout, so the member is called every time', async () => {
  const down = { etcdReply: refusal, connects: false };
  expect(await probeInSequence(down, down)).toEqual({ states: ['refused', 'refused'], calls: 4 });
});

test.each([
  ['14 UNAVAILABLE: No connection established. Last error: connect ECONNREFUSED 10.0.0.1:2379', 'refused', 2],
  ['14 UNAVAILABLE: Connection dropped', 'silent', 4],
  ['14 UNAVAILABLE: read ECONNRESET', 'silent', 4],
  ['4 DEADLINE_EXCEEDED: Deadline exceeded after 2.001s', 'silent', 2],
])('after "%s" a member is %s, however the failure is worded', async (message, state, calls) => {
  const failure = classifyEtcdError(new Error(message));
  for (const because of [failure.because, 'other words', 'closed, ECONNREFUSED']) {
    const etcdReply = new EtcdCallError(endpoint, { ...failure, because });
    expect(await probeInSequence({ etcdReply, connects: true })).toEqual({ states: [state], calls });
  }
});
