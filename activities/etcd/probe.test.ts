import { expect, test } from 'vitest';
import { EtcdCallError, type EtcdGateway } from './gateway.ts';
import { createProber } from './probe.ts';

const endpoint = 'https://10.0.0.1:2379';
const timeoutError = new EtcdCallError(endpoint, { kind: 'unknown', because: 'Deadline exceeded' });
const refusal = new EtcdCallError(endpoint, { kind: 'unavailable', because: 'connect ECONNREFUSED' });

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
