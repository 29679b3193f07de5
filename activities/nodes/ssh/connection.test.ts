import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { CkeError } from '../../../cluster/errors.ts';
import { startSshd, type LoginBehaviour, type TestSshd } from '../../../test/fixtures/sshd.ts';
import { defaultDeadlines } from '../deadlines.ts';
import { createNodes, type Nodes } from '../nodes.ts';
import type { NodeTarget } from '../target.ts';
import { newSshKey } from '../../access/vault/ssh-keys.ts';

const newKey = () => newSshKey('test');

let sshd: TestSshd;
let nodes: Nodes;
let key: string;
const privateKey = vi.fn(() => Promise.resolve(key));

async function setUp(behaviour: LoginBehaviour, deadlines = defaultDeadlines): Promise<void> {
  sshd = await startSshd(behaviour);
  key = newKey();
  const pinned = new Map<string, string>();
  nodes = createNodes({
    privateKey,
    deadlines,
    hostKeys: {
      get: (_cluster, address) => Promise.resolve(pinned.get(address)),
      pin: (_cluster, address, line) => {
        pinned.set(address, line);
        return Promise.resolve(line);
      },
    },
  });
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'] });
  privateKey.mockClear();
});
afterEach(async () => {
  nodes.close();
  await sshd.close();
  vi.useRealTimers();
});

const target = (overrides: Partial<NodeTarget> = {}): NodeTarget => ({
  cluster: 'demo',
  name: 'cp-1',
  address: '127.0.0.1',
  port: sshd.port,
  user: 'cke',
  ...overrides,
});

const advanceClock = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000);

/** Lists the node's containers. Returns `answers` on success, otherwise the error code. */
const tryList = (node = target()): Promise<string> =>
  nodes
    .docker(node)
    .list()
    .then(
      () => 'answers',
      (error: unknown) => (error instanceof CkeError ? error.complaint.code : String(error)),
    );

test('if a node keeps refusing the key, all callers share one login attempt per minute, and get the same error', async () => {
  await setUp('refuses');
  const bastion = { address: '127.0.0.1', port: sshd.port, user: 'cke' };
  const outcomes = new Set<string>();
  for (let second = 0; second < 600; second += 10) {
    outcomes.add(await tryList());
    outcomes.add(await tryList(target({ name: 'behind-it', address: '10.255.255.1', bastion })));
    advanceClock(10);
  }
  expect([...outcomes]).toEqual(['NodeAuthentication']);
  const pauses = sshd.refusedLogins.slice(1).map((at, index) => at - (sshd.refusedLogins[index] ?? 0));
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(60_000);
  expect(sshd.refusedLogins.length).toBeGreaterThanOrEqual(9);
  expect(sshd.connections(), 'every connection attempts a login').toBe(sshd.refusedLogins.length);
});

test('after the SSH key is authorised on the node, the login succeeds within a minute', async () => {
  await setUp('refuses');
  expect(await tryList()).toBe('NodeAuthentication');
  sshd.behaviour = 'accepts';
  expect(await tryList(), 'the refusal is cached').toBe('NodeAuthentication');
  advanceClock(61);
  expect(await tryList()).toBe('answers');
});

test('when a person requests an operation, a refused login is retried at once, but repeated requests are rate-limited', async () => {
  await setUp('refuses');
  await tryList();
  for (let attempt = 0; attempt < 5; attempt += 1) {
    nodes.shortenLoginBackoff('demo');
    expect(await tryList()).toBe('NodeAuthentication');
  }
  expect(sshd.refusedLogins).toHaveLength(2);
  sshd.behaviour = 'accepts';
  advanceClock(6);
  expect(await tryList()).toBe('answers');
});

test('a new key in Vault is tried at once', async () => {
  await setUp('refuses');
  await tryList();
  key = newKey();
  sshd.behaviour = 'accepts';
  expect(await tryList()).toBe('answers');
});

test('adding the user to the docker group is noticed, although an SSH session keeps the groups from its login', async () => {
  await setUp('accepts, without Docker');
  expect(await tryList()).toBe('DockerDenied');
  sshd.behaviour = 'accepts';
  expect(await tryList()).toBe('answers');
});

test('while a node is unreachable, the SSH key is read only once; logging in is tried again when the node answers', async () => {
  await setUp('accepts');
  const node = target();
  await sshd.close();
  for (let times = 0; times < 5; times += 1) expect(await tryList(node)).toBe('NodeUnreachable');
  expect(privateKey).toHaveBeenCalledOnce();
  const waiting = nodes.nextLogin(node, AbortSignal.timeout(30_000));
  sshd = await startSshd('accepts', node.port);
  await expect.poll(() => tryList(node)).not.toBe('NodeUnreachable');
  await waiting;
});

test('when sshd blocks our address after refused logins, the error is still the authentication failure', async () => {
  await setUp('refuses');
  const node = target();
  expect(await tryList(node)).toBe('NodeAuthentication');
  await sshd.close();
  const blockingServer = createServer((socket) =>
    socket.on('error', () => undefined).end('Not allowed at this time\r\n'),
  );
  await once(blockingServer.listen(node.port, '127.0.0.1'), 'listening');
  advanceClock(61);
  expect(await tryList(node)).toBe('NodeAuthentication');
  expect(await tryList({ ...node, cluster: 'another' })).toBe('NodeUnreachable');
  blockingServer.close();
  sshd = await startSshd('accepts');
});

test('the SSH key is read only once while a machine is frozen; afterwards login works, even if sshd waits for the client’s banner', async () => {
  await setUp('accepts', { ...defaultDeadlines, silence: 1_000 });
  const machine = { state: 'frozen', connections: 0 };
  const proxy = createServer((socket) => {
    machine.connections += 1;
    socket.on('error', () => undefined);
    if (machine.state === 'frozen') return void socket.resume();
    socket.once('readable', () =>
      socket.pipe(connect(sshd.port, '127.0.0.1').on('error', () => undefined)).pipe(socket),
    );
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const node = target({ port: (proxy.address() as AddressInfo).port });
  while (machine.connections < 3) expect(await tryList(node)).toBe('NodeUnreachable');
  expect(privateKey).toHaveBeenCalledOnce();
  machine.state = 'thawed';
  await expect.poll(() => tryList(node), { timeout: 60_000 }).toBe('answers');
});
