import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { expect, onTestFinished, test } from 'vitest';
import { startDelayingProxy } from '../../test/fixtures/delaying-proxy.ts';
import { complaintOf } from '../../test/fixtures/lab-node.ts';
import { startSshd } from '../../test/fixtures/sshd.ts';
import { newSshKey } from '../access/vault/ssh-keys.ts';
import { defaultDeadlines, type Deadlines } from './deadlines.ts';
import { createNodes } from './nodes.ts';
import { scanHostKey } from './ssh/scan-host-key.ts';

const key = newSshKey('test');

/** A node behind a delaying proxy. The usual deadlines are short. The extra times are far longer than a test may take. */
async function startNode(overrides: Partial<Deadlines> = {}) {
  const sshd = await startSshd('accepts');
  const proxy = await startDelayingProxy(sshd.port);
  const extra = { channel: 600_000, call: 600_000, list: 600_000, exit: 600_000 };
  const nodes = createNodes({
    deadlines: { ...defaultDeadlines, list: 500, channel: 500, silence: 600_000, extra, ...overrides },
    privateKey: async () => key,
    hostKeys: { get: async () => undefined, pin: async (_cluster, _address, line) => line },
  });
  onTestFinished(async () => {
    nodes.close();
    proxy.close();
    await sshd.close();
  });
  const docker = nodes.docker({ cluster: 'demo', name: 'cp-1', address: '127.0.0.1', port: proxy.port, user: 'cke' });
  return { sshd, proxy, docker };
}

test(
  'a node whose every answer is later than the usual deadlines is logged in to and used',
  { timeout: 60_000 },
  async () => {
    const { sshd, proxy, docker } = await startNode();
    proxy.milliseconds = 800;
    sshd.dockerMilliseconds = 1_000;
    expect(await docker.list()).toEqual([]);
  },
);

test.each([
  ['never sends its banner', { silence: 500 }, 'stall'],
  ['makes progress but takes too long', { handshake: 1_000 }, 'delay'],
])('if a node %s, the SSH handshake times out', async (_what, deadlines, fault) => {
  const { proxy, docker } = await startNode(deadlines);
  if (fault === 'stall') proxy.stall();
  else proxy.milliseconds = 600;
  expect(await complaintOf(docker.list())).toMatchObject({ code: 'NodeUnreachable', slow: { in: 'SSH handshake' } });
});

test('if sshd answers and Docker does not, the Docker call times out after its extra time', async () => {
  const { sshd, docker } = await startNode({ extra: { ...defaultDeadlines.extra, list: 1_000 } });
  sshd.dockerMilliseconds = 600_000;
  expect(await complaintOf(docker.list())).toMatchObject({
    code: 'DockerFailed',
    slow: { in: 'Docker call', seconds: 1.5 },
  });
});

test('if sshd stalls on a machine that still accepts connections, the SSH request times out', async () => {
  const { proxy, docker } = await startNode({ silence: 2_000 });
  await docker.list();
  proxy.stall();
  expect(await complaintOf(docker.list())).toMatchObject({ code: 'NodeUnreachable', slow: { in: 'SSH request' } });
});

test('a machine that is switched off gets no extra time', async () => {
  const { proxy, docker } = await startNode();
  await docker.list();
  proxy.powerOff();
  const { code, slow } = await complaintOf(docker.list());
  expect({ code, slow }).toEqual({ code: 'NodeUnreachable', slow: undefined });
});

test('an outdated activity attempt gets no extra time', async () => {
  const { sshd, docker } = await startNode();
  await docker.list();
  sshd.dockerMilliseconds = 600_000;
  const info = { startToCloseTimeoutMs: 60_000, currentAttemptScheduledTimestampMs: Date.now() - 56_000 };
  const attempt = new MockActivityEnvironment(info, { logger: new DefaultLogger('ERROR') });
  expect(await attempt.run(() => complaintOf(docker.list()))).toMatchObject({ slow: { seconds: 0.5 } });
});

test('the host key of a slow node is scanned', { timeout: 60_000 }, async () => {
  const { proxy } = await startNode();
  proxy.milliseconds = 2_000;
  expect(await scanHostKey({ address: '127.0.0.1', port: proxy.port })).toMatch(/^SHA256:/);
});
