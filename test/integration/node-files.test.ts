import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { FileSet } from '../../activities/nodes/files/file-set.ts';
import type { NodeFiles } from '../../activities/nodes/files/files.ts';
import { complaintOf, startTestNode, type TestNode } from '../fixtures/lab-node.ts';

let testNode: TestNode;
let files: NodeFiles;

beforeAll(async () => {
  testNode = await startTestNode('node-files');
  files = testNode.open().files(testNode.declaration, testNode.node);
  await files.prepare();
});
afterAll(() => testNode?.stop());

/** A long timeout, because the machine that hosts the lab may be busy. */
const longTimeout = { timeout: 60_000 };

const inNode = (script: string) => testNode.host.exec(['sh', '-c', script]);

const operation = (epoch: number, cluster = 'demo') => ({ cluster, epoch });

/** A fake certificate and key. Both files have the same content, so a reader can check that they belong together. */
function certificateAndKeySet(component: string, content: string): FileSet {
  const file = (name: string, mode: '0600' | '0644') => ({
    path: `/etc/kubernetes/pki/${component}.${name}`,
    mode,
    bytes: Buffer.from(content),
  });
  return {
    component,
    root: '/etc/kubernetes',
    files: [file('crt', '0644'), file('key', '0600')],
    manifest: { digest: `d${content}${'0'.repeat(8)}`, certificates: [] },
    by: operation(1),
  };
}

function cniSet(name: string): FileSet {
  return {
    component: 'cni',
    root: '/etc/cni/net.d',
    files: [{ path: `/etc/cni/net.d/${name}`, mode: '0644', bytes: Buffer.from('{}') }],
    manifest: { digest: name.repeat(3), certificates: [] },
    by: operation(1),
  };
}

async function installFourGenerations(nodeFiles: NodeFiles, component: string): Promise<void> {
  for (let turn = 0; turn < 4; turn += 1)
    await nodeFiles.installFileSet(certificateAndKeySet(component, `${component}-${turn}`));
}

describe('a set of files', () => {
  test('is installed at the paths that its readers use, with the right modes, owners and manifest', async () => {
    const { generation } = await files.installFileSet(certificateAndKeySet('apiserver', 'one'));
    const listing = await inNode(
      'cd /etc/kubernetes/pki && stat -L -c "%n %a %U %G" * && cat apiserver.key && readlink apiserver.crt',
    );
    expect(listing.trim().split('\n')).toEqual([
      'apiserver.crt 644 root root',
      'apiserver.key 600 root root',
      'one../.sets/apiserver/..data/pki/apiserver.crt',
    ]);
    expect(await files.readManifest({ component: 'apiserver', root: '/etc/kubernetes' })).toEqual({
      digest: 'done00000000',
      certificates: [],
    });
    expect(await files.stat('/etc/kubernetes/.sets/apiserver/..data')).toEqual({
      state: 'link',
      target: expect.stringContaining(generation),
    });
    expect(await files.readManifest({ component: 'nobody', root: '/etc/kubernetes' })).toBeUndefined();
  });

  test('is switched atomically: no reader ever sees a key with the wrong certificate', async () => {
    await files.installFileSet(certificateAndKeySet('proxy', 'start'));
    await inNode('rm -f /tmp/reading /tmp/stop-reading');
    const reader = testNode.host.exec(['sh', '-c', pairReaderScript]);
    const durations: number[] = [];
    try {
      await expect
        .poll(async () => (await testNode.host.tryExec(['test', '-e', '/tmp/reading'])).code, longTimeout)
        .toBe(0);
      for (let turn = 0; turn < 12; turn += 1) {
        const start = performance.now();
        await files.installFileSet(certificateAndKeySet('proxy', `turn-${turn}`));
        durations.push(performance.now() - start);
      }
    } finally {
      await inNode(': >/tmp/stop-reading');
    }
    const lines = (await reader).trim().split('\n');
    expect(lines.filter((line) => line.startsWith('torn'))).toEqual([]);
    const read = Number(lines.find((line) => line.startsWith('read '))?.split(' ')[1]);
    const different = Number(lines.find((line) => line.startsWith('different '))?.split(' ')[1]);
    console.log(
      `${read} reads, ${different} different contents; a publication takes`,
      durations.map(Math.round).join(' '),
      'ms',
    );
    expect(different).toBeGreaterThan(3);
  });

  test('keeps only its current and previous generations; the symlink of a file that left the set is removed', async () => {
    const set = certificateAndKeySet('scheduler', 'a');
    await files.installFileSet(set);
    await files.installFileSet(certificateAndKeySet('scheduler', 'b'));
    await files.installFileSet({ ...certificateAndKeySet('scheduler', 'c'), files: set.files.slice(0, 1) });
    expect((await inNode('ls -A /etc/kubernetes/.sets/scheduler')).trim().split('\n')).toEqual([
      '..data',
      expect.stringMatching(/^\.\.gen-db0000/),
      expect.stringMatching(/^\.\.gen-dc0000/),
    ]);
    expect(await inNode('ls /etc/kubernetes/pki/scheduler.*')).toBe('/etc/kubernetes/pki/scheduler.crt\n');
  });

  test('whose upload was interrupted or damaged is never published', async () => {
    await files.installFileSet(certificateAndKeySet('kubelet', 'good'));
    await inNode(
      `cd /etc/kubernetes/.sets/kubelet && cp -a "$(readlink ..data)" ..gen-harmed && : >..gen-harmed/pki/kubelet.key && echo ..gen-harmed >..pending`,
    );
    await files.installFileSet(certificateAndKeySet('other', 'x'));
    expect(await inNode('docker logs cke-files 2>&1 | tail -n 1')).toContain('..gen-harmed is damaged');
    expect(await inNode('cat /etc/kubernetes/pki/kubelet.key')).toBe('good');
    expect(await inNode('cat /etc/kubernetes/pki/other.key'), 'other sets are still published').toBe('x');
    await files.installFileSet(certificateAndKeySet('kubelet', 'better'));
    expect(await inNode('cat /etc/kubernetes/pki/kubelet.key')).toBe('better');
  });

  test('restores the symlink to one of its files after somebody removed or replaced the symlink', async () => {
    await inNode(
      'rm /etc/kubernetes/pki/apiserver.crt; rm /etc/kubernetes/pki/apiserver.key; echo mine >/etc/kubernetes/pki/apiserver.key',
    );
    await files.installFileSet(certificateAndKeySet('apiserver', 'two'));
    expect(await inNode('cat /etc/kubernetes/pki/apiserver.crt /etc/kubernetes/pki/apiserver.key')).toBe('twotwo');
  });

  test('for the CNI directory is copied there, and its outdated files are removed', async () => {
    await files.installFileSet(cniSet('10-first.conflist'));
    expect(await inNode('find /etc/cni/net.d -maxdepth 1 -type f')).toBe('/etc/cni/net.d/10-first.conflist\n');
    await files.installFileSet(cniSet('20-second.conflist'));
    expect(await inNode('find /etc/cni/net.d -maxdepth 1 -type f')).toBe('/etc/cni/net.d/20-second.conflist\n');
  });

  test('can be installed while another Temporal worker installs a different set', async () => {
    const second = testNode.open().files(testNode.declaration, testNode.node);
    await Promise.all([
      installFourGenerations(files, 'left'),
      installFourGenerations(second, 'right'),
      installFourGenerations(files, 'middle'),
    ]);
    expect(await inNode('cat /etc/kubernetes/pki/left.key /etc/kubernetes/pki/right.crt')).toBe('left-3right-3');
  });

  test('leaves no secret in Docker’s inspect, logs or diff output for the file container', async () => {
    const secret = randomBytes(16).toString('hex');
    await files.installFileSet(certificateAndKeySet('secret', secret));
    const output = await inNode('docker inspect cke-files; docker logs cke-files 2>&1; docker diff cke-files');
    expect(output).not.toContain(secret);
    expect(await inNode('cat /etc/kubernetes/pki/secret.key')).toBe(secret);
  });

  test('with a path outside its root is refused', async () => {
    const set = certificateAndKeySet('apiserver', 'x');
    for (const path of ['/etc/shadow', '/etc/kubernetes/../shadow', '/etc/kubernetes/a b', '/etc/kubernetes']) {
      const bad = { ...set, files: [{ path, mode: '0600' as const, bytes: Buffer.from('x') }] };
      expect((await complaintOf(files.installFileSet(bad))).code).toBe('InvalidRequest');
    }
  });

  test('can’t be replaced or removed by an operation with a lower epoch, unless that operation belongs to another cluster', async () => {
    const content = () => inNode('cat /etc/kubernetes/pki/fenced.key');
    await files.installFileSet({ ...certificateAndKeySet('fenced', 'newer'), by: operation(9) });
    expect(
      (await complaintOf(files.installFileSet({ ...certificateAndKeySet('fenced', 'late'), by: operation(8) }))).code,
    ).toBe('Fenced');
    expect(await content()).toBe('newer');
    await complaintOf(files.removeFileSets(operation(8)));
    expect(await content()).toBe('newer');
    await files.installFileSet({ ...certificateAndKeySet('fenced', 'again'), by: operation(9) });
    await files.installFileSet({ ...certificateAndKeySet('fenced', 'theirs'), by: operation(2, 'other') });
    expect(await content()).toBe('theirs');
    await files.removeFileSets(operation(9));
    expect(await inNode('find /etc/kubernetes /etc/cni/net.d -type f -o -type l')).toBe('');
  });

  test('is installed even if somebody removed the file container: the container is recreated', async () => {
    await inNode('docker rm -f cke-files');
    await files.installFileSet(certificateAndKeySet('apiserver', 'three'));
    expect(await inNode('cat /etc/kubernetes/pki/apiserver.key')).toBe('three');
  });
});

/** A script that reads the current certificate and key in a loop until /tmp/stop-reading exists. Prints `torn` if they do not match. */
const pairReaderScript = `cd /etc/kubernetes/.sets/proxy; : >/tmp/reading; read=0 different=0 last=
while [ ! -e /tmp/stop-reading ]; do
  generation=$(readlink ..data) || { echo torn: no generation; continue; }
  IFS= read -r certificate <$generation/pki/proxy.crt; IFS= read -r key <$generation/pki/proxy.key
  [ "$certificate" = "$key" ] || echo "torn $certificate $key"
  [ "$key" = "$last" ] || different=$((different + 1))
  last=$key read=$((read + 1))
done
echo "read $read"; echo "different $different"`;

describe('the data directory of etcd', () => {
  const base = '/var/lib/etcd-cke';

  test('is created, inspected, renamed and removed', async () => {
    const [old, trash] = [`${base}/m-1`, `${base}/trash/m-1`];
    expect(await files.directoryState(old)).toBe('absent');
    await files.makeDirectories([{ path: old, mode: '0700' }]);
    expect(await inNode(`stat -c '%a %U' ${old}`)).toBe('700 root\n');
    expect(await files.directoryState(old)).toBe('empty');
    expect(await files.findMemberDirectory(base)).toBeUndefined();
    await inNode(`mkdir -p ${old}/member/wal ${old}/member/snap`);
    expect(await files.directoryState(old), 'a wal directory without a WAL file counts as empty').toBe('empty');
    await inNode(`truncate -s 64M ${old}/member/wal/0000000000000000-0000000000000000.wal`);
    expect(await files.directoryState(old)).toBe('intact');
    expect(await files.findMemberDirectory(base)).toBe('m-1');
    expect(await files.renamePath({ from: old, to: trash })).toBe('renamed');
    expect(await files.renamePath({ from: old, to: trash })).toBe('already-renamed');
    expect(await files.directoryState(trash)).toBe('intact');
    expect(await files.findMemberDirectory(base), 'the trash is not searched').toBeUndefined();
    expect(await files.removeTree(trash)).toBe('removed');
    expect(await files.removeTree(trash)).toBe('absent');
    expect(await files.renamePath({ from: old, to: trash })).toBe('absent');
  });

  test('is never renamed onto an existing directory', async () => {
    await files.makeDirectories([
      { path: `${base}/m-2`, mode: '0700' },
      { path: `${base}/m-3`, mode: '0700' },
    ]);
    expect((await complaintOf(files.renamePath({ from: `${base}/m-2`, to: `${base}/m-3` }))).got).toContain('exists');
  });

  test.each(['/etc/passwd', '/var/lib/etcd-cke', '/var/lib/etcd-cke/../docker', '/etc/kubernetes/a\tb'])(
    'a request to remove %s is refused',
    async (path) => {
      expect((await complaintOf(files.removeTree(path))).code).toBe('InvalidRequest');
    },
  );

  test('cannot be inspected without the file container: the call fails instead of reporting the directory as absent', async () => {
    await inNode('docker rm -f cke-files');
    expect((await complaintOf(files.directoryState(`${base}/m-2`))).code).toBe('DockerFailed');
  });
});

describe('settings that depend on the node', () => {
  test('systemd-resolved’s own resolv.conf is used if /etc/resolv.conf names only the stub resolver 127.0.0.53', async () => {
    const write = (text: string) => inNode(`printf '${text}' >/etc/resolv.conf`);
    const before = await inNode('cat /etc/resolv.conf');
    await write('nameserver 127.0.0.53\\noptions edns0\\n');
    expect(await files.resolvConf()).toBe('/run/systemd/resolve/resolv.conf');
    await write('nameserver 10.0.0.2\\n');
    expect(await files.resolvConf()).toBe('/etc/resolv.conf');
    await write(before.replaceAll('\n', '\\n'));
  });

  test('missing CNI programs are installed from the image, and a network plug-in’s programs are kept', async () => {
    await inNode('rm -rf /opt/cni/bin && mkdir /opt/cni/bin && echo mine >/opt/cni/bin/bridge');
    expect((await files.stat('/opt/cni/bin/loopback')).state).toBe('absent');
    await files.installCniPrograms(testNode.declaration.images['cni-plugins'] ?? '');
    expect(await inNode('cat /opt/cni/bin/bridge')).toBe('mine\n');
    expect(await inNode('CNI_COMMAND=VERSION /opt/cni/bin/loopback </dev/null')).toContain('cniVersion');
    expect(await inNode('ls -A /opt/cni/bin | grep next; docker ps -aq --filter name=cke-cni')).toBe('');
  });
});
