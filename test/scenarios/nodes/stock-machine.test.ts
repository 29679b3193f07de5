import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { env } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseDocument, type Document } from 'yaml';
import { exampleDeclaration } from '../../../lab/demo/declaration.ts';
import { repository, writeAtomically } from '../../../lab/state.ts';
import { prepareKubectl } from '../support/cluster-setup.ts';
import { apply, cke, cluster, formatSeconds, kubectl, lab, printMeasurement, run } from '../support/harness.ts';
import { fromJson } from '../support/json.ts';
import { startUpstreamDns } from '../support/upstream-dns.ts';

/** The virtual machine. All other nodes are namespaces. */
const machine = 'worker-1';
const bastion = 'spare-1';
const outsideAddress = '192.0.2.80';
const stayUpMilliseconds = 5 * 60_000;

const onMachine = (script: string) => lab.node(machine).exec(['sh', '-c', script]);
const inPod = (script: string) => kubectl('exec', 'deployment/asker', '--', 'sh', '-c', script);

/**
 * Writes examples/production.yaml with the lab's addresses and names. The stock machine gets the example's settings unchanged. The other
 * nodes have no systemd and share this machine's kernel, so a pool gives them the settings of the demo.
 */
async function writeProductionExample(change?: (document: Document) => void): Promise<string> {
  const document: Document = parseDocument(readFileSync(join(repository, 'examples', 'production.yaml'), 'utf8'));
  const { nodes } = document.toJS() as { nodes: { hostname: string; control_plane?: boolean }[] };
  for (const [index, { hostname, control_plane }] of nodes.entries()) {
    const node = lab.node(hostname);
    document.setIn(['nodes', index, 'address'], node.address);
    if (hostname !== machine) document.setIn(['nodes', index, 'pool'], 'namespaces');
    if (!control_plane) continue;
    const [, fingerprint] = (await node.exec(['ssh-keygen', '-lf', '/etc/ssh/ssh_host_ed25519_key.pub'])).split(' ');
    document.setIn(['nodes', index, 'ssh', 'host_key'], fingerprint);
  }
  const demo = exampleDeclaration();
  demo.setIn(['options', 'kubelet', 'config', 'cgroupDriver'], 'cgroupfs');
  const { options } = demo.toJS() as { options: object };
  document.set('pools', document.createNode([{ name: 'namespaces', ...options }]));
  document.set('name', cluster);
  document.set('dns_servers', document.createNode([lab.record().gateway]));
  document.setIn(['ssh', 'bastion', 'address'], lab.node(bastion).address);
  change?.(document);
  const file = join(lab.paths.directory, 'production.yaml');
  writeAtomically(file, document.toString());
  return file;
}

/** Runs cke-client, expects it to succeed, and prints how long it took. */
async function expectSuccess(...args: string[]): Promise<void> {
  const begun = performance.now();
  const { code, stdout, stderr } = await cke(...args);
  printMeasurement(
    `cke-client ${args
      .filter((word) => !/^[-/]/u.test(word))
      .slice(0, 2)
      .join(' ')}`,
    formatSeconds(performance.now() - begun),
  );
  expect(code, stdout + stderr).toBe(0);
}

async function askerContainer() {
  const path = 'jsonpath={.items[0].status.containerStatuses[0]}';
  return fromJson<{ containerID: string; restartCount: number; state: { running?: { startedAt: string } } }>(
    await kubectl('get', 'pods', '--selector=app=asker', '--output', path),
  );
}

/** Checks the limits and the network of the pod on the machine, and returns when the pod has run for `milliseconds` without a restart. */
async function expectPodWorks(cgroup: string, milliseconds = stayUpMilliseconds): Promise<void> {
  await kubectl('rollout', 'status', 'deployment/asker', '--timeout=300s');
  const first = await askerContainer();
  expect(await inPod('cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max')).toBe('67108864\n50000 100000\n');
  expect(await onMachine('cat /proc/$(pgrep -xf "sleep 100000")/cgroup')).toContain(`0::/${cgroup}/`);
  const echoAddress = await kubectl('get', 'pod/echo', '--output', 'jsonpath={.status.podIP}');
  for (const url of [`${echoAddress}:8080`, 'echo.default.svc.cluster.local'])
    expect(await inPod(`timeout 30 wget -qO- http://${url}/`)).toContain('echo answers');
  expect(await inPod('nslookup -type=a www.example.com.')).toContain(outsideAddress);
  await sleep(Math.max(0, Date.parse(first.state.running?.startedAt ?? '') + milliseconds - Date.now()));
  expect(await askerContainer()).toMatchObject({ containerID: first.containerID, restartCount: 0, state: first.state });
}

// Each test builds on the one before, so a second attempt would prove nothing.
describe('examples/production.yaml with a stock Debian 13 machine', { retry: 0, timeout: 1_800_000 }, () => {
  let stopDns: (() => Promise<void>) | undefined;

  beforeAll(async () => {
    // The whole scenario takes most of an hour. With a kept lab, single tests can be repeated.
    if (env['CKE_E2E_KEEP'] !== '1') await lab.down();
    await lab.up({ controlPlanes: 3, workers: 0, spares: 1 });
    for (const name of ['worker-2', 'worker-3']) await lab.addNode(name);
    await lab.addNode(machine, { machine: true });
    stopDns = await startUpstreamDns(lab.record().gateway, outsideAddress);
    await run('cke-client', 'init', cluster, '--ssh-key', lab.paths.sshKey);
    await lab.startWorkers();
  });
  afterAll(() => stopDns?.());

  test('nodes prepare installs Docker, which then forwards the traffic of pods', async () => {
    await expectSuccess('nodes', 'prepare', await writeProductionExample(), machine, '--yes');
    expect(await onMachine('iptables -S FORWARD')).toContain('-P FORWARD ACCEPT');
  });

  test('apply converges, with all images from the mirror', async () => {
    await expectSuccess('apply', await writeProductionExample(), '--yes');
    await prepareKubectl();
    const images = await onMachine('ctr --namespace k8s.io images list --quiet | grep -v ^sha256:');
    expect(images).toContain('registry.example.com/mirror/pause:');
    expect(images).not.toMatch(/^(?!registry\.example\.com\/)./mu);
  });

  test('a pod stays up for five minutes with its limits, resolves names, and reaches another node’s pod and a Service', async () => {
    // As on any Kubernetes, a hostPath without a type must exist before a subPath of it is mounted.
    await onMachine('mkdir /srv/shop');
    await kubectl('apply', '--filename', join(import.meta.dirname, 'stock-machine.yaml'));
    await expectPodWorks('kubepods.slice');
  });

  test('the kubelet sees its host: the pod’s volumes are there, and a shutdown waits for the pods', async () => {
    expect(await onMachine('cat /srv/shop/db/out.txt && ls -d /opt/local-path-provisioner/pvc-1')).toContain('kept');
    expect(await onMachine('systemd-inhibit --list --no-pager')).toMatch(/kubelet.*shutdown/u);
  });

  test('cke-client reboot runs to its end, and all of that holds afterwards', async () => {
    const bootId = () => onMachine('cat /proc/sys/kernel/random/boot_id');
    const before = await bootId();
    await expectSuccess('reboot', machine, '--wait', '--cluster', cluster);
    expect(await bootId()).not.toBe(before);
    await expectPodWorks('kubepods.slice');
  });

  test('another cgroup driver is refused while containerd has the old one, and nodes prepare --drain changes both', async () => {
    const file = await writeProductionExample((document) =>
      document.setIn(['options', 'kubelet', 'config', 'cgroupDriver'], 'cgroupfs'),
    );
    const kubeletId = () => onMachine('docker ps --quiet --filter name=kubelet');
    const before = await kubeletId();
    expect(await apply(file)).toMatchObject({ failed: [{ code: 'PreflightFailed' }] });
    expect(await kubeletId()).toBe(before);
    await expectSuccess('nodes', 'prepare', file, machine, '--drain', '--yes');
    await expectPodWorks('kubepods', 60_000);
  });
});
