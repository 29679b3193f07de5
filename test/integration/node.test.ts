import { generateKeyPairSync } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { defaultDeadlines } from '../../activities/nodes/deadlines.ts';
import type { NodeDocker } from '../../activities/nodes/docker/docker.ts';
import { CkeError } from '../../cluster/errors.ts';
import { complaintOf, startTestNode, type TestNode } from '../fixtures/lab-node.ts';

let testNode: TestNode;

const complaintCode = (error: unknown) => (error instanceof CkeError ? error.complaint.code : String(error));

const getPinnedKey = (_cluster: string, address: string) => Promise.resolve(testNode.pinned.get(address));

beforeAll(async () => {
  testNode = await startTestNode('node');
});
afterAll(() => testNode?.stop());

/** A long timeout, because the machine that hosts the lab may be busy. */
const longTimeout = { timeout: 60_000 };

const inNode = (script: string) => testNode.host.exec(['sh', '-c', script]);

/** Runs `body` with `lines` added at the top of sshd's configuration. Restarts sshd before and after, which closes open connections. */
async function withSshdConfig(lines: string, body: () => Promise<void>): Promise<void> {
  await inNode(
    `cp /etc/ssh/sshd_config /tmp/sshd_config; { echo '${lines}'; cat /tmp/sshd_config; } >/etc/ssh/sshd_config`,
  );
  await restartSshd();
  try {
    await body();
  } finally {
    await inNode('cp /tmp/sshd_config /etc/ssh/sshd_config');
    await restartSshd();
  }
}

async function restartSshd(): Promise<void> {
  await testNode.host.stopService('sshd');
  // Wait for the old sshd to exit: while it still listens, it would be mistaken for the new sshd.
  await until(async () => (await testNode.host.tryExec(['pkill', '-x', 'sshd'])).code !== 0);
  await testNode.host.startService('sshd');
  await until(async () => (await testNode.host.tryExec(['sh', '-c', 'ss -Hltn sport = :22 | grep -q .'])).code === 0);
}

async function until(condition: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + longTimeout.timeout;
  while (!(await condition())) {
    if (Date.now() > deadline) throw new Error('the condition was not met within a minute');
    await sleep(50);
  }
}

const untilReachable = (docker: NodeDocker) =>
  until(() =>
    docker.list().then(
      () => true,
      () => false,
    ),
  );

describe('the error explains why a node cannot be used', () => {
  test('nothing answers at the node’s address', async () => {
    const target = { ...testNode.target, address: '10.255.255.1' };
    const complaint = await complaintOf(
      testNode
        .open({ deadlines: { ...defaultDeadlines, connect: 500 } })
        .docker(target)
        .list(),
    );
    expect(complaint).toMatchObject({ code: 'NodeUnreachable', node: 'cp-1', remedy: 'retry' });
    expect(complaint.message).toContain('cp-1 (10.255.255.1)');
  });

  test('sshd is down', async () => {
    const complaint = await complaintOf(
      testNode
        .open()
        .docker({ ...testNode.target, port: 2222 })
        .list(),
    );
    expect(complaint).toMatchObject({ code: 'NodeUnreachable', got: 'ECONNREFUSED' });
  });

  test('the SSH key is not authorised on the node', async () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const other = privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
    const complaint = await complaintOf(
      testNode
        .open({ privateKey: () => Promise.resolve(other) })
        .docker(testNode.target)
        .list(),
    );
    expect(complaint).toMatchObject({ code: 'NodeAuthentication', remedy: 'never' });
    expect(JSON.stringify(complaint)).not.toContain(other.slice(40, 80));
  });

  test('the value in Vault is not a private key', async () => {
    const complaint = await complaintOf(
      testNode
        .open({ privateKey: () => Promise.resolve('hello') })
        .docker(testNode.target)
        .list(),
    );
    expect(complaint.code).toBe('NodeAuthentication');
  });

  test('the host key differs from the declared or pinned key', async () => {
    const target = { ...testNode.target, user: 'stranger' };
    const declared = { ...target, hostKey: `SHA256:${'A'.repeat(43)}` };
    const complaint = await complaintOf(testNode.open().docker(declared).list());
    expect(complaint).toMatchObject({ code: 'NodeHostKeyChanged', remedy: 'never' });
    expect(complaint.got).toMatch(/SHA256:/);
    const pinned = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA';
    const hostKeys = { get: () => Promise.resolve(pinned), pin: () => Promise.reject(new Error('must not pin')) };
    expect((await complaintOf(testNode.open({ hostKeys }).docker(target).list())).code).toBe('NodeHostKeyChanged');
    await complaintOf(
      testNode
        .open()
        .docker({ ...target, user: 'nobody-known' })
        .list(),
    );
    await expect.poll(() => inNode('cat /var/log/lab/sshd.log'), longTimeout).toContain('nobody-known');
    expect(
      await inNode('cat /var/log/lab/sshd.log'),
      'no login may be attempted at a host with the wrong key',
    ).not.toContain('stranger');
  });

  test('Docker is not running', async () => {
    await testNode.host.stopService('dockerd');
    await until(async () => (await testNode.host.tryExec(['test', '-e', '/run/lab/dockerd.pid'])).code === 0);
    await until(async () => !(await inNode('pgrep -x dockerd || true')).trim());
    try {
      const complaint = await complaintOf(testNode.open().docker(testNode.target).list());
      expect(complaint).toMatchObject({
        code: 'DockerMissing',
        got: expect.stringMatching(/does not exist|nothing listens/),
      });
    } finally {
      await testNode.host.startService('dockerd');
      await until(async () => (await testNode.host.tryExec(['docker', 'version'])).code === 0);
    }
  });

  test('the user is not in group docker', async () => {
    await inNode('gpasswd -d cke docker');
    try {
      const complaint = await complaintOf(testNode.open().docker(testNode.target).list());
      expect(complaint).toMatchObject({ code: 'DockerDenied', got: expect.stringContaining('permission denied') });
      expect(complaint.fix).toContain('usermod -aG docker cke');
    } finally {
      await inNode('gpasswd -a cke docker');
    }
  });

  test('sshd has socket forwarding disabled', async () => {
    await withSshdConfig('AllowStreamLocalForwarding no', async () => {
      const complaint = await complaintOf(testNode.open().docker(testNode.target).list());
      expect(complaint).toMatchObject({ code: 'DockerForwardingOff', remedy: 'never' });
    });
  });

  test('there is no error once all faults are undone', async () => {
    expect(await testNode.open().docker(testNode.target).list()).toEqual([]);
  });
});

async function countLogins(): Promise<number> {
  const log = await inNode('cat /var/log/lab/sshd.log');
  return log.split('\n').filter((line) => /Accepted|Failed|authenticating user/.test(line)).length;
}

describe('connections', () => {
  test('the key of an unknown host is pinned after the first login, and reused for later connections', async () => {
    testNode.pinned.clear();
    await testNode.open().docker(testNode.target).list();
    expect([...testNode.pinned]).toEqual([[testNode.target.address, expect.stringMatching(/^ssh-ed25519 AAAA/)]]);
    await testNode
      .open({ hostKeys: { get: getPinnedKey, pin: () => Promise.reject(new Error('pinned twice')) } })
      .docker(testNode.target)
      .list();
  });

  test('if the host key’s fingerprint is declared, no pinned key is read or written', async () => {
    const printed = await inNode('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub');
    const hostKey = printed.split(' ')[1];
    const hostKeys = {
      get: () => Promise.reject(new Error('the pinned key must not be read')),
      pin: () => Promise.reject(new Error('no key may be pinned')),
    };
    const target = { ...testNode.target, ...(hostKey !== undefined && { hostKey }) };
    expect(await testNode.open({ hostKeys }).docker(target).list()).toEqual([]);
  });

  test('many callers share one login, and a hundred requests take little time', async () => {
    const before = await countLogins();
    const docker = testNode.open().docker(testNode.target);
    await Promise.all(Array.from({ length: 20 }, () => docker.list()));
    const start = performance.now();
    for (let request = 0; request < 100; request += 1) await docker.list();
    const elapsedMs = performance.now() - start;
    console.log(`100 requests one after the other: ${Math.round(elapsedMs)} ms`);
    expect(elapsedMs).toBeLessThan(15_000);
    expect((await countLogins()) - before).toBe(1);
  });

  test('after the private key is replaced, the new key is used', async () => {
    const privateKey = vi.fn(testNode.privateKey);
    const docker = testNode
      .open({ privateKey, deadlines: { ...defaultDeadlines, keyCheck: 0 } })
      .docker(testNode.target);
    await docker.list();
    privateKey.mockResolvedValue('another one');
    await docker.events({ signal: AbortSignal.timeout(200), onEvent: () => undefined }).catch(() => undefined);
    await expect.poll(() => docker.list().then(() => 'fine', complaintCode), longTimeout).toBe('NodeAuthentication');
  });

  test('a lost connection is dialled again on the next use', async () => {
    const docker = testNode.open().docker(testNode.target);
    await docker.list();
    await restartSshd();
    expect(await docker.list()).toEqual([]);
  });

  test('a call to a node that stops responding fails at its deadline, and the node is used again when it is back', async () => {
    const nodes = testNode.open({ deadlines: { ...defaultDeadlines, list: 1_000, channel: 1_000, connect: 1_000 } });
    const docker = nodes.docker(testNode.target);
    await docker.list();
    await testNode.host.partition();
    try {
      const start = Date.now();
      expect((await complaintOf(docker.list())).code).toBe('NodeUnreachable');
      expect(Date.now() - start).toBeLessThan(4_000);
    } finally {
      await testNode.host.heal();
    }
    await untilReachable(docker);
  });

  test('a hanging Docker is not mistaken for an unreachable node', async () => {
    const deadlines = { ...defaultDeadlines, list: 1_000, extra: { ...defaultDeadlines.extra, list: 1_000 } };
    const docker = testNode.open({ deadlines }).docker(testNode.target);
    await docker.list();
    await inNode('kill -STOP $(cat /run/lab/dockerd.pid)');
    try {
      const complaint = await complaintOf(docker.list());
      expect(complaint).toMatchObject({ code: 'DockerFailed', slow: { in: 'Docker call', seconds: 2 } });
    } finally {
      await inNode('kill -CONT $(cat /run/lab/dockerd.pid)');
    }
    await untilReachable(docker);
  });

  test('the event stream fails when a node stops responding, even though the node never closes the connection', async () => {
    const open = Promise.withResolvers<void>();
    const docker = testNode.open().docker(testNode.target);
    const signal = AbortSignal.timeout(60_000);
    const streamFailure = complaintOf(
      docker.events({ signal, onEvent: () => undefined, onOpen: () => open.resolve() }),
    );
    await open.promise;
    await testNode.host.partition();
    try {
      const start = Date.now();
      expect((await streamFailure).code).toBe('NodeUnreachable');
      expect(Date.now() - start).toBeLessThan(25_000);
    } finally {
      await testNode.host.heal();
    }
    await untilReachable(docker);
  });

  test('a node can be reached through a bastion', async () => {
    const bastion = { address: testNode.target.address, port: testNode.target.port, user: testNode.target.user };
    const target = { ...testNode.target, name: 'inner', address: '127.0.0.1', bastion };
    expect(await testNode.open().docker(target).list()).toEqual([]);
  });
});
