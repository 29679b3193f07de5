import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { newSshKey, authorizedKeyLineOf } from '../../activities/access/vault/ssh-keys.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { complaintOf, startTestNode, type TestNode } from '../fixtures/lab-node.ts';

let testNode: TestNode;

beforeAll(async () => {
  testNode = await startTestNode('ssh-keys');
});
afterAll(() => testNode?.stop());

const inNode = (script: string) => testNode.host.exec(['sh', '-c', script]);

/** Sets sshd's AuthorizedKeysFile and reloads sshd. Existing connections stay open. */
async function setAuthorizedKeysFile(files: string): Promise<void> {
  const countSshdStarts = async () => (await inNode('cat /var/log/lab/sshd.log')).split('Server listening on').length;
  const before = await countSshdStarts();
  await inNode(`sed -i 's#^AuthorizedKeysFile .*#AuthorizedKeysFile ${files}#' /etc/ssh/sshd_config
    kill -HUP "$(pgrep -ox sshd)"`);
  // Until sshd has restarted, it still uses the old configuration.
  await expect.poll(countSshdStarts, longTimeout).toBeGreaterThan(before);
}

/** The machine that runs the lab may be busy. */
const longTimeout = { timeout: 60_000 };

const newKey = (): string => newSshKey('test');
const oldKey = (): string => readFileSync(testNode.lab.paths.sshKey, 'utf8');
const authorizedLineOf = (key: string): string => authorizedKeyLineOf(key, 'cke-test');

function authorizedKeysAt(file: string) {
  const declaration: Declaration = {
    ...testNode.declaration,
    ssh: { ...testNode.declaration.ssh, authorized_keys_file: file },
  };
  return testNode.open().authorizedKeys(declaration, testNode.target);
}

/** Resets both authorized_keys files to hold only the lab's own key, and configures sshd to read the file `sshdFile`. */
async function resetToOldKey(sshdFile: string): Promise<void> {
  await inNode(`set -e
    home=$(getent passwd cke | cut -d : -f 6)
    rm -rf "$home/.ssh" && mkdir -p -m 700 "$home/.ssh"
    echo '${authorizedLineOf(oldKey())}' | tee "$home/.ssh/authorized_keys" >/etc/ssh/authorized_keys/cke
    chown -R cke "$home" /etc/ssh/authorized_keys/cke
    chmod 755 "$home"; chmod 600 "$home/.ssh/authorized_keys" /etc/ssh/authorized_keys/cke`);
  await setAuthorizedKeysFile(sshdFile);
}

describe.each([
  ['its default path', '.ssh/authorized_keys', '.ssh/authorized_keys'],
  ['a declared path', '/etc/ssh/authorized_keys/%u', '/etc/ssh/authorized_keys/%u'],
])('the SSH login key is rotated, with authorized_keys at %s', (_what, sshdFile, declared) => {
  beforeEach(() => resetToOldKey(sshdFile));

  test('both keys work at first, then only the new key; another person’s key is kept', async () => {
    const [nextKey, foreignKey] = [newKey(), newKey()];
    const authorizedKeys = authorizedKeysAt(declared);
    expect(await authorizedKeys.tryKey(nextKey)).toBe('is refused');
    await authorizedKeys.add(authorizedLineOf(foreignKey));
    await authorizedKeys.add(authorizedLineOf(nextKey));
    await authorizedKeys.add(authorizedLineOf(nextKey));
    expect(await Promise.all([oldKey(), nextKey, foreignKey].map((key) => authorizedKeys.tryKey(key)))).toEqual([
      'opens',
      'opens',
      'opens',
    ]);
    await authorizedKeys.remove(authorizedLineOf(oldKey()));
    await authorizedKeys.remove(authorizedLineOf(oldKey()));
    expect(await Promise.all([oldKey(), nextKey, foreignKey].map((key) => authorizedKeys.tryKey(key)))).toEqual([
      'is refused',
      'opens',
      'opens',
    ]);
    const connectionWithNextKey = testNode.open({ privateKey: () => Promise.resolve(nextKey) });
    expect(await connectionWithNextKey.docker(testNode.target).list()).toEqual([]);
  });
});

test('if our user cannot write authorized_keys, the error names the node, the file and the fix', async () => {
  await resetToOldKey('/etc/ssh/authorized_keys/%u');
  await inNode('chown root /etc/ssh/authorized_keys/cke; chmod 644 /etc/ssh/authorized_keys/cke');
  const complaint = await complaintOf(authorizedKeysAt('/etc/ssh/authorized_keys/%u').add(authorizedLineOf(newKey())));
  expect(complaint).toMatchObject({ code: 'NodeAuthentication', node: 'cp-1', remedy: 'never' });
  expect(complaint.message).toContain('/etc/ssh/authorized_keys/cke could not be changed');
  expect(complaint.fix).toContain('ssh.authorized_keys_file');
});

test('no connection is made to a reinstalled machine until a person accepts its new host key', async () => {
  await resetToOldKey('/etc/ssh/authorized_keys/%u');
  const listContainers = () => testNode.open().docker(testNode.target).list();
  await listContainers();
  await inNode(`rm /etc/ssh/ssh_host_ed25519_key*
    ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key`);
  await setAuthorizedKeysFile('/etc/ssh/authorized_keys/%u');
  const fingerprint = (await inNode('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')).split(' ')[1] ?? '';
  const complaint = await complaintOf(listContainers());
  expect(complaint).toMatchObject({ code: 'NodeHostKeyChanged', got: fingerprint });
  expect(complaint.fix).toContain(`cke-client ssh accept-host-key cp-1 ${fingerprint}`);
  testNode.pinned.set(testNode.target.address, fingerprint);
  expect(await listContainers()).toEqual([]);
});
