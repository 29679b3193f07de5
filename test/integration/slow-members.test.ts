import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import { accepted, document, fleet } from '../../cluster/declaration/testing/minimal.ts';
import { run } from '../../lab/command.ts';
import { silentProgress } from '../../lab/progress.ts';
import { ensureRootFileSystems } from '../../lab/roots.ts';
import { createAuthority, type TestAuthority } from '../fixtures/etcd-certificates.ts';
import { Session, startProxy, type TestProxy } from '../fixtures/test-proxy.ts';
import { TlsMember } from '../fixtures/tls-member.ts';

const network = `127.${randomInt(10, 250)}.${randomInt(1, 250)}`;
const addresses = [1, 2, 3].map((number) => `${network}.${number}`);
const proxyAddress = { host: `${network}.100`, port: 12379 };
const directory = mkdtempSync(join(tmpdir(), 'cke-test-proxy-'));
const longTimeout = { timeout: 60_000, interval: 100 };

let chrootDirectory: string;
let authority: TestAuthority;
let members: TlsMember[];
let proxy: TestProxy;
let sessions: Session[];

beforeAll(async () => {
  chrootDirectory = (await ensureRootFileSystems(silentProgress())).base;
  authority = await createAuthority(directory);
  await authority.issue({ name: 'server', commonName: 'etcd', addresses });
  await authority.issue({ name: 'client', commonName: 'etcd-rivers', addresses: [] });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

beforeEach(async () => {
  const credentials = authority.credentials('server');
  members = addresses.map((address) => new TlsMember({ name: address, address, port: 2379, credentials }));
  await Promise.all(members.map((member) => member.open()));
  proxy = startProxy({ root: chrootDirectory, directory, configuration: configuration() });
  await expect.poll(() => open().then(({ isOpen }) => isOpen, String), longTimeout).toBe(true);
  sessions = await openSessionPerMember();
});
afterEach(async () => {
  proxy.stop();
  for (const member of members) member.stop();
});

/** The etcd-rivers configuration for three control planes, with this test's addresses and certificates. */
function configuration(): string {
  const declaration = accepted(document(fleet(3)));
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  const { files } = componentSpec({ declaration, node, component: 'etcd-rivers' });
  const file = files.find(({ path }) => path.endsWith('haproxy.cfg'));
  if (file?.content !== 'text') throw new Error('etcd-rivers has no configuration');
  return file.text
    .replaceAll('/etc/rivers/etcd-rivers', '/mnt')
    .replaceAll('10.0.0.', `${network}.`)
    .replace('127.0.0.1:', `${proxyAddress.host}:`);
}

const open = (): Promise<Session> => Session.open(proxyAddress, authority.credentials('client'));

/** Opens one connection to each member. This takes several tries, because the proxy picks a member at random. */
async function openSessionPerMember(): Promise<Session[]> {
  const found = new Map<string, Session>();
  while (found.size < members.length) {
    const session = await open();
    if (found.has(session.member)) session.close();
    else found.set(session.member, session);
  }
  return addresses.flatMap((address) => found.get(address) ?? []);
}

/** Opens several new connections, and returns the members that they reach. */
async function reachedMembers(): Promise<string[]> {
  const opened = await Promise.all(Array.from({ length: 12 }, open));
  for (const session of opened) session.close();
  return [...new Set(opened.map(({ member }) => member))].toSorted();
}

const waitForLog = (text: string) => expect.poll(() => proxy.log(), longTimeout).toContain(text);

const areOpen = () => sessions.map(({ isOpen }) => isOpen);

/** The member under test, and the names of the other members. */
function oneAndOthers(): [TlsMember, string[]] {
  const [one, ...others] = members;
  if (one === undefined) throw new Error('there are no members');
  return [one, others.map(({ name }) => name)];
}

describe('etcd-rivers', () => {
  test('a member that is too slow for health checks keeps its connections; new connections go to the other members', async () => {
    const [slow, others] = oneAndOthers();
    slow.delayMilliseconds = 3_000;
    await waitForLog(`Server etcd/${slow.name} is DOWN`);
    expect(await reachedMembers()).toEqual(others);
    expect(await sessions[0]?.currentMember()).toBe(slow.name);
  });

  test('if all members are too slow, no connection is closed and new connections are still accepted', async () => {
    for (const member of members) member.delayMilliseconds = 3_000;
    for (const member of members) await waitForLog(`Server etcd/${member.name} is DOWN`);
    expect(await Promise.all(sessions.map((session) => session.currentMember()))).toEqual(addresses);
    expect(addresses).toContain((await open()).member);
  });

  test('a member that reports not ready gets no new connections', async () => {
    const [unready, others] = oneAndOthers();
    unready.readyStatus = 503;
    await waitForLog(`Server etcd/${unready.name} is DOWN`);
    expect(await reachedMembers()).toEqual(others);
    expect(areOpen()).toEqual([true, true, true]);
  });

  test('a member that refuses connections is skipped at once', async () => {
    const [gone, others] = oneAndOthers();
    gone.close();
    expect(await reachedMembers()).toEqual(others);
    await expect.poll(areOpen, longTimeout).toEqual([false, true, true]);
  });

  test('connections to a powered-off machine are closed, whether idle or in use; other connections stay open', async () => {
    const [gone, others] = oneAndOthers();
    const [inUse] = await openSessionPerMember();
    await dropPackets(gone.address);
    inUse?.currentMember().catch(() => undefined);
    try {
      await expect.poll(areOpen, longTimeout).toEqual([false, true, true]);
      await expect.poll(() => inUse?.isOpen, longTimeout).toBe(false);
      await waitForLog(`Server etcd/${gone.name} is DOWN`);
      expect(await reachedMembers()).toEqual(others);
    } finally {
      await nft('delete table inet cke_test_proxy');
    }
  });
});

/** Silently drops all packets to and from this address. */
async function dropPackets(address: string): Promise<void> {
  await nft(`add table inet cke_test_proxy
add chain inet cke_test_proxy out { type filter hook output priority 0; }
add rule inet cke_test_proxy out ip daddr ${address} drop
add rule inet cke_test_proxy out ip saddr ${address} drop`);
}

const nft = (rules: string) => run('chroot', [chrootDirectory, 'nft', '-f', '-'], { input: rules });
