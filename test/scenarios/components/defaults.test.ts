import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Document } from 'yaml';
import { beforeAll, describe, expect, test } from 'vitest';
import { components } from '../../../cluster/components/component.ts';
import { repository } from '../../../lab/state.ts';
import { allContainers, containerIds, dockerOf, changedContainers, type Container } from '../support/containers.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { beginKeyChange, untilKeyChanged, readEncryptionRecord } from '../encryption/key-changes.ts';
import { freshLab, prepareKubectl } from '../support/cluster-setup.ts';
import {
  apply,
  cke,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  planOf,
  run,
  formatSeconds,
  until,
} from '../support/harness.ts';

const withDefaults1 = (document: Document): void => document.set('defaults', 1);
const withDefaults2 = (document: Document): void => document.set('defaults', 2);

/** Declares `defaults: 2`, with Vault as the KMS for Secrets. */
const withVaultKms = (document: Document): void => {
  withDefaults2(document);
  const { gateway, ports } = lab.record();
  const vault = { address: `https://${gateway}:${ports.vault}`, ca: readFileSync(lab.paths.pki('ca.crt'), 'utf8') };
  document.set('secrets_encryption', document.createNode({ provider: 'kms', vault }));
};

const componentContainers = async (): Promise<Container[]> =>
  (await allContainers()).filter(({ name, running }) => running && components.some((component) => component === name));

/** Returns the components whose files are visible inside the container. Each component's files are stored under `.sets/COMPONENT`. */
async function visibleFileSets({ node, pid }: Container): Promise<string[]> {
  const roots = ['kubernetes', 'etcd', 'rivers'].map((name) => `/proc/${pid}/root/etc/${name}`).join(' ');
  const found = await lab.node(node).exec(['sh', '-c', `find ${roots} -type f 2>/dev/null || true`]);
  return [...new Set([...found.matchAll(/\/\.sets\/([^/]+)\//gu)].map(([, set = '']) => set))];
}

async function expectContainersIsolated(): Promise<void> {
  for (const container of await componentContainers()) {
    const where = `${container.name} on ${container.node}`;
    expect(await visibleFileSets(container), where).toEqual([container.name]);
    const { HostConfig } = await dockerOf(lab.node(container.node)).getContainer(container.name).inspect();
    const isPrivileged = container.name === 'kubelet' || container.name === 'kube-proxy';
    expect([where, HostConfig.Privileged, HostConfig.CapDrop]).toEqual([
      where,
      isPrivileged,
      isPrivileged ? null : ['ALL'],
    ]);
  }
}

describe('a cluster declared with `defaults: 1`, the older set of default settings', () => {
  beforeAll(async () => {
    await freshLab({ images: 'kms too' });
    await run('cke-client', 'init', cluster, '--kms-from', lab.record().subnet);
    await lab.startWorkers();
    expect(await apply(writeDeclaration(withDefaults1))).toMatchObject({ outcome: 'converged' });
    await prepareKubectl();
    await kubectl('apply', '--filename', join(repository, 'lab/demo/workload.yaml'));
    await kubectl('rollout', 'status', 'deployment/echo', '--timeout=120s');
  });

  test('keeps `defaults: 1` if a later declaration does not set `defaults`', async () => {
    const before = await containerIds();
    expect(await apply(writeDeclaration())).toMatchObject({ outcome: 'converged', done: [] });
    expect(changedContainers(before, await containerIds())).toEqual([]);
  });

  test('switches when `defaults: 2` is declared: the plan gives the reason, and each container sees only its own files', async () => {
    expect(JSON.stringify((await planOf(writeDeclaration(withDefaults2))).steps)).toContain(
      'capabilities: as Docker has them',
    );
    const begun = performance.now();
    expect(await apply(writeDeclaration(withDefaults2))).toMatchObject({ outcome: 'converged', failed: [] });
    printMeasurement(
      'switch to defaults 2 for 3 control planes and 2 workers',
      formatSeconds(performance.now() - begun),
    );
    await expectContainersIsolated();
  });

  test('health ports of kubelet and kube-proxy answer on their node only', async () => {
    for (const name of declaredNames) {
      const node = lab.node(name);
      for (const port of [10248, 10249, 10256]) {
        expect(await node.fetch(`http://127.0.0.1:${port}/healthz`), `${name}:${port}`).toBeDefined();
        await expect(fetch(`http://${node.address}:${port}/healthz`), `${name}:${port}`).rejects.toThrow();
      }
    }
  });

  test('kube-controller-manager and kube-scheduler listen on the loopback interface only', async () => {
    const listening = await lab.node('cp-1').exec(['ss', '--tcp', '--listening', '--numeric', '--no-header']);
    const addresses = [...listening.matchAll(/(\S+):(?:10257|10259)\s/gu)].map(([, address]) => address);
    expect(addresses).toEqual(['127.0.0.1', '127.0.0.1']);
  });

  test('Services answer, and API servers write their audit log', async () => {
    const address = await kubectl('get', 'service', 'echo', '--output', 'jsonpath={.spec.clusterIP}');
    await until('an answer of the Service', () => lab.node('worker-1').fetch(`http://${address}/`), { seconds: 60 });
    const log = await lab.node('cp-1').exec(['tail', '-n', '1', '/var/log/kubernetes/audit.log']);
    expect(JSON.parse(log)).toMatchObject({ kind: 'Event', level: 'Metadata' });
  });

  test('etcd and API servers still load new certificates without a restart', async () => {
    const before = await containerIds();
    const result = await cke('certificates', 'rotate', '--cluster', cluster);
    expect(result.code, result.stderr).toBe(0);
    expect(
      changedContainers(before, await containerIds()).filter((container) => /etcd$|apiserver$/u.test(container)),
    ).toEqual([]);
  });

  test('the Vault KMS plugin wraps keys, and its container is isolated like the others', async () => {
    await apply(writeDeclaration(withVaultKms));
    await beginKeyChange();
    await untilKeyChanged();
    expect((await readEncryptionRecord()).settled).toEqual(['kms v1']);
    await expectContainersIsolated();
  });

  test('`defaults: 3`, which doctor recommends, replaces only the kubelets, restarts no pod, and lets them see their hosts', async () => {
    const podContainers = () =>
      kubectl('get', 'pods', '-A', '-o', 'jsonpath={.items[*].status.containerStatuses[*].containerID}');
    const recommends = async () => (await cke('doctor', '--cluster', cluster)).stdout.includes('defaults: 3');
    const [containersBefore, podsBefore] = [await containerIds(), await podContainers()];
    expect(await recommends()).toBe(true);
    const file = writeDeclaration((document) => {
      withVaultKms(document);
      document.set('defaults', 3);
    });
    expect(await apply(file)).toMatchObject({ outcome: 'converged', failed: [] });
    expect(changedContainers(containersBefore, await containerIds())).toEqual(
      declaredNames.map((name) => `${name}/kubelet`),
    );
    const volumes = [{ name: 'v', hostPath: { path: '/opt/typed', type: 'DirectoryOrCreate' } }];
    const containers = [{ name: 'c', image: 'cke.lab/echo:1', volumeMounts: [{ name: 'v', mountPath: '/data' }] }];
    const overrides = JSON.stringify({ spec: { containers, volumes } });
    await kubectl('run', 'typed', '--image=cke.lab/echo:1', `--overrides=${overrides}`);
    await kubectl('wait', 'pod/typed', '--for=condition=Ready', '--timeout=120s');
    await kubectl('delete', 'pod/typed');
    expect(await podContainers()).toBe(podsBefore);
    expect(await recommends()).toBe(false);
  });
});
