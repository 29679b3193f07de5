import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { startSshd, type LoginBehaviour, type TestSshd } from '../../test/fixtures/sshd.ts';
import { defaultDeadlines } from './deadlines.ts';
import { createNodes, type Nodes } from './nodes.ts';
import type { NodeTarget } from './target.ts';
import { newSshKey } from '../vault/ssh-keys.ts';

const newKey = () => newSshKey('test');

let sshd: TestSshd;
let nodes: Nodes;
let key: string;
const privateKey = vi.fn(() => Promise.resolve(key));

async function begin(manner: LoginBehaviour, deadlines = defaultDeadlines): Promise<void> {
  sshd = await startSshd(manner);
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

const target = (more: Partial<NodeTarget> = {}): NodeTarget => ({
  cluster: 'demo',
  name: 'cp-1',
  address: '127.0.0.1',
  port: sshd.port,
  user: 'cke',
  ...more,
});

const pass = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000);

/** Lists the node's containers. Returns `answers` on success, otherwise the error code. */
const look = (at = target()): Promise<string> =>
  nodes
    .docker(at)
    .list()
    .then(
      () => 'answers',
      (error: unknown) => (error instanceof CkeError ? error.complaint.code : String(error)),
    );

test('if a node keeps refusing the key, all callers together try one login per minute, and get the same error', async () => {
  await begin('refuses');
  const bastion = { address: '127.0.0.1', port: sshd.port, user: 'cke' };
  const said = new Set<string>();
  for (let second = 0; second < 600; second += 10) {
    said.add(await look());
    said.add(await look(target({ name: 'behind-it', address: '10.255.255.1', bastion })));
    pass(10);
  }
  expect([...said]).toEqual(['NodeAuthentication']);
  const pauses = sshd.logins.slice(1).map((at, index) => at - (sshd.logins[index] ?? 0));
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(60_000);
  expect(sshd.logins.length).toBeGreaterThanOrEqual(9);
  expect(sshd.connections(), 'every connection attempts a login').toBe(sshd.logins.length);
});

test('a key that was added to the node is noticed within a minute', async () => {
  await begin('refuses');
  expect(await look()).toBe('NodeAuthentication');
  sshd.manner = 'accepts';
  expect(await look(), 'the refusal is cached').toBe('NodeAuthentication');
  pass(61);
  expect(await look()).toBe('answers');
});

test('when a person requests an operation, a refused login is retried at once, but repeated requests are rate-limited', async () => {
  await begin('refuses');
  await look();
  for (let again = 0; again < 5; again += 1) {
    nodes.mayBeCured('demo');
    expect(await look()).toBe('NodeAuthentication');
  }
  expect(sshd.logins).toHaveLength(2);
  sshd.manner = 'accepts';
  pass(6);
  expect(await look()).toBe('answers');
});

test('a new key in Vault is tried at once', async () => {
  await begin('refuses');
  await look();
  key = newKey();
  sshd.manner = 'accepts';
  expect(await look()).toBe('answers');
});

test('adding the user to the docker group is noticed, although an SSH session keeps the groups from its login', async () => {
  await begin('accepts, without Docker');
  expect(await look()).toBe('DockerDenied');
  sshd.manner = 'accepts';
  expect(await look()).toBe('answers');
});

test('while a node is unreachable, the SSH key is read only once; the login resumes when the node answers', async () => {
  await begin('accepts');
  const at = target();
  await sshd.close();
  for (let times = 0; times < 5; times += 1) expect(await look(at)).toBe('NodeUnreachable');
  expect(privateKey).toHaveBeenCalledOnce();
  const waiting = nodes.nextLogin(at, AbortSignal.timeout(30_000));
  sshd = await startSshd('accepts', at.port);
  await expect.poll(() => look(at)).not.toBe('NodeUnreachable');
  await waiting;
});

test('when sshd blocks our address after refused logins, the error is still the authentication failure', async () => {
  await begin('refuses');
  const at = target();
  expect(await look(at)).toBe('NodeAuthentication');
  await sshd.close();
  const shut = createServer((socket) => socket.on('error', () => undefined).end('Not allowed at this time\r\n'));
  await once(shut.listen(at.port, '127.0.0.1'), 'listening');
  pass(61);
  expect(await look(at)).toBe('NodeAuthentication');
  expect(await look({ ...at, cluster: 'another' })).toBe('NodeUnreachable');
  shut.close();
  sshd = await startSshd('accepts');
});

test('secrets are not reread while a machine is frozen; afterwards login works, even if the server waits for our banner', async () => {
  await begin('accepts', { ...defaultDeadlines, handshake: 1_000 });
  const machine = { state: 'frozen', connections: 0 };
  const front = createServer((socket) => {
    machine.connections += 1;
    socket.on('error', () => undefined);
    if (machine.state === 'frozen') return void socket.resume();
    socket.once('readable', () =>
      socket.pipe(connect(sshd.port, '127.0.0.1').on('error', () => undefined)).pipe(socket),
    );
  });
  onTestFinished(() => void front.close());
  await once(front.listen(0, '127.0.0.1'), 'listening');
  const at = target({ port: (front.address() as AddressInfo).port });
  while (machine.connections < 3) expect(await look(at)).toBe('NodeUnreachable');
  expect(privateKey).toHaveBeenCalledOnce();
  machine.state = 'thawed';
  await expect.poll(() => look(at), { timeout: 60_000 }).toBe('answers');
});
