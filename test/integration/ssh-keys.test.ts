import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { newSshKey, authorizedKeyLineOf } from '../../activities/vault/ssh-keys.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { complaintOf, startTestNode, type TestNode } from '../fixtures/lab-node.ts';

let it: TestNode;

beforeAll(async () => {
  it = await startTestNode('ssh-keys');
});
afterAll(() => it?.stop());

const inNode = (script: string) => it.host.exec(['sh', '-c', script]);

/** Sets sshd's AuthorizedKeysFile and reloads sshd. Existing connections stay open. */
async function sshdReads(files: string): Promise<void> {
  const starts = async () => (await inNode('cat /var/log/lab/sshd.log')).split('Server listening on').length;
  const before = await starts();
  await inNode(`sed -i 's#^AuthorizedKeysFile .*#AuthorizedKeysFile ${files}#' /etc/ssh/sshd_config
    kill -HUP "$(pgrep -ox sshd)"`);
  // Until sshd has restarted, it still uses the old configuration.
  await expect.poll(starts, patiently).toBeGreaterThan(before);
}

/** The machine that runs the lab may be busy. */
const patiently = { timeout: 60_000 };

const newKey = (): string => newSshKey('test');
const old = (): string => readFileSync(it.lab.paths.sshKey, 'utf8');
const lineOf = (key: string): string => authorizedKeyLineOf(key, 'cke-test');

function doorOf(file: string) {
  const declaration: Declaration = { ...it.declaration, ssh: { ...it.declaration.ssh, authorized_keys_file: file } };
  return it.open().authorizedKeys(declaration, it.target);
}

/** Resets both authorized_keys files to hold only the lab's own key, and configures sshd to read the file `reads`. */
async function openedByTheOldKey(reads: string): Promise<void> {
  await inNode(`set -e
    home=$(getent passwd cke | cut -d : -f 6)
    rm -rf "$home/.ssh" && mkdir -p -m 700 "$home/.ssh"
    echo '${lineOf(old())}' | tee "$home/.ssh/authorized_keys" >/etc/ssh/authorized_keys/cke
    chown -R cke "$home" /etc/ssh/authorized_keys/cke
    chmod 755 "$home"; chmod 600 "$home/.ssh/authorized_keys" /etc/ssh/authorized_keys/cke`);
  await sshdReads(reads);
}

describe.each([
  ['the home directory', '.ssh/authorized_keys', '.ssh/authorized_keys'],
  ['a declared path', '/etc/ssh/authorized_keys/%u', '/etc/ssh/authorized_keys/%u'],
])('a node’s SSH key is rotated in %s', (_what, reads, declared) => {
  beforeEach(() => openedByTheOldKey(reads));

  test('both keys work at first, then only the new key; another person’s key is kept', async () => {
    const [coming, somebody] = [newKey(), newKey()];
    const door = doorOf(declared);
    expect(await door.tryKey(coming)).toBe('is refused');
    await door.add(lineOf(somebody));
    await door.add(lineOf(coming));
    await door.add(lineOf(coming));
    expect(await Promise.all([old(), coming, somebody].map((key) => door.tryKey(key)))).toEqual([
      'opens',
      'opens',
      'opens',
    ]);
    await door.remove(lineOf(old()));
    await door.remove(lineOf(old()));
    expect(await Promise.all([old(), coming, somebody].map((key) => door.tryKey(key)))).toEqual([
      'is refused',
      'opens',
      'opens',
    ]);
    const fresh = it.open({ privateKey: () => Promise.resolve(coming) });
    expect(await fresh.docker(it.target).list()).toEqual([]);
  });
});

test('if our user cannot write authorized_keys, the error names the node, the file and the fix', async () => {
  await openedByTheOldKey('/etc/ssh/authorized_keys/%u');
  await inNode('chown root /etc/ssh/authorized_keys/cke; chmod 644 /etc/ssh/authorized_keys/cke');
  const said = await complaintOf(doorOf('/etc/ssh/authorized_keys/%u').add(lineOf(newKey())));
  expect(said).toMatchObject({ code: 'NodeAuthentication', node: 'cp-1', remedy: 'never' });
  expect(said.message).toContain('/etc/ssh/authorized_keys/cke could not be changed');
  expect(said.fix).toContain('ssh.authorized_keys_file');
});

test('a reinstalled machine is quarantined until a person accepts its new host key', async () => {
  await openedByTheOldKey('/etc/ssh/authorized_keys/%u');
  const reach = () => it.open().docker(it.target).list();
  await reach();
  await inNode(`rm /etc/ssh/ssh_host_ed25519_key*
    ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key`);
  await sshdReads('/etc/ssh/authorized_keys/%u');
  const shown = (await inNode('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')).split(' ')[1] ?? '';
  const said = await complaintOf(reach());
  expect(said).toMatchObject({ code: 'NodeHostKeyChanged', got: shown });
  expect(said.fix).toContain(`cke-client ssh accept-host-key cp-1 ${shown}`);
  it.pinned.set(it.target.address, shown);
  expect(await reach()).toEqual([]);
});
