import { expect, test } from 'vitest';
import { EtcdCallError, type EtcdGateway } from './gateway.ts';
import { createProber } from './probe.ts';

const endpoint = 'https://10.0.0.1:2379';
const timeoutError = new EtcdCallError(endpoint, { kind: 'unknown', because: 'Deadline exceeded' });
const refusal = new EtcdCallError(endpoint, { kind: 'unavailable', because: 'connect ECONNREFUSED' });

/** Probes a member once for each entry of `moments`. Returns each probe's state (`said`) and the number of etcd calls (two per probe). */
async function probeInSequence(...moments: { calls: Error | 'answers'; connects: boolean }[]) {
  let [current] = moments;
  let calls = 0;
  const status = async () => {
    calls += 1;
    if (current?.calls instanceof Error) throw current.calls;
    return {};
  };
  const gateway = { endpoint, status, members: status } as unknown as EtcdGateway;
  const prober = createProber(async () => current?.connects ?? false);
  const states: string[] = [];
  for (const moment of moments) {
    current = moment;
    states.push((await prober.probe(gateway)).state);
  }
  return { said: states, calls };
}

const poweredOff = { calls: timeoutError, connects: false };
const frozen = { calls: timeoutError, connects: true };
const answering = { calls: 'answers' as const, connects: true };

test('a member that timed out is not called again while its machine accepts no connection', async () => {
  expect(await probeInSequence(poweredOff, poweredOff, poweredOff)).toEqual({
    said: ['silent', 'silent', 'silent'],
    calls: 2,
  });
});

test('a member that times out but accepts connections is called every time, with the full deadline', async () => {
  expect(await probeInSequence(frozen, frozen, poweredOff)).toEqual({ said: ['silent', 'silent', 'silent'], calls: 4 });
});

test('once a member answers again, it is called without a connection check', async () => {
  expect(await probeInSequence(poweredOff, answering, { calls: 'answers', connects: false })).toEqual({
    said: ['silent', 'answered', 'answered'],
    calls: 6,
  });
});

test('a refused connection does not count as a timeout, so the member is called every time', async () => {
  const down = { calls: refusal, connects: false };
  expect(await probeInSequence(down, down)).toEqual({ said: ['refused', 'refused'], calls: 4 });
});
