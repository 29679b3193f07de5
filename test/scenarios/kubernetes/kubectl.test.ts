import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { currentVersions } from '../../../lab/versions.ts';
import { declaredNames } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { getViaPortForward } from './port-forward.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { cluster, kubectl, lab, run, until } from '../support/harness.ts';

interface Pods {
  items: { metadata: { name: string }; spec: { nodeName: string } }[];
}

const workload = join(import.meta.dirname, 'kubectl-workload.yaml');
const inNamespace = ['--namespace', 'kubectl-story'];
/** Checks on a newly started container are retried, because its kubelet may be busy. */
const waitOptions = { seconds: 120, everyMilliseconds: 1000 };

let podByNode: ReadonlyMap<string, string>;
const podOn = (node: string): string => podByNode.get(node) ?? `no pod on ${node}`;

beforeAll(async () => {
  await ensureCluster();
  await kubectl('apply', '-f', workload);
  await kubectl(...inNamespace, 'rollout', 'status', 'daemonset/talks', '--timeout=240s');
  const { items } = fromJson<Pods>(await kubectl(...inNamespace, 'get', 'pods', '--output', 'json'));
  podByNode = new Map(items.map(({ metadata, spec }) => [spec.nodeName, metadata.name]));
});
afterAll(() => kubectl('delete', '-f', workload, '--ignore-not-found'));

describe('kubectl with the kubeconfig that cke-client issues', () => {
  test('version, readyz and whoami work', async () => {
    const { serverVersion } = fromJson<{ serverVersion: { gitVersion: string } }>(
      await kubectl('version', '--output', 'json'),
    );
    expect(serverVersion.gitVersion).toBe(`v${currentVersions.kubernetes}`);
    expect(await kubectl('get', '--raw', '/readyz')).toBe('ok');
    expect(await kubectl('get', '--raw', '/livez?verbose')).toContain('livez check passed');
    expect(await kubectl('auth', 'whoami')).toMatch(/Groups\s+\[cke:administrators system:authenticated\]/u);
    expect(await kubectl('cluster-info')).toContain('control plane');
  });

  test('logs and exec reach the kubelet of every node', async () => {
    for (const node of declaredNames) {
      expect(await kubectl(...inNamespace, 'logs', podOn(node), '-c', 'main', '--tail=1')).toBe(`I am on ${node}\n`);
      const output = await kubectl(...inNamespace, 'exec', podOn(node), '-c', 'main', '--', 'sh', '-c', 'echo $NODE');
      expect(output.trim()).toBe(node);
    }
    const all = await kubectl(
      ...inNamespace,
      'logs',
      '-l',
      'app=talks',
      '-c',
      'main',
      '--prefix',
      '--max-log-requests=5',
    );
    expect(all.trim().split('\n')).toHaveLength(declaredNames.length);
  });

  test('exec forwards standard input and returns the exit code', async () => {
    const [node = ''] = declaredNames;
    const args = [...inNamespace, 'exec', '-i', podOn(node), '-c', 'main', '--', 'sh', '-c', 'cat; exit 9'];
    const { code, stdout } = await lab.run('kubectl', args, 'through the pipe\n');
    expect([code, stdout]).toEqual([9, 'through the pipe\n']);
  });

  test('attach reaches the container’s main process', async () => {
    const [node = ''] = declaredNames;
    // kubectl exits when its input ends, so look for the received text in the container's log.
    await lab.run('kubectl', [...inNamespace, 'attach', '-i', podOn(node), '-c', 'main'], 'attached\n');
    const isInputLogged = async () =>
      (await kubectl(...inNamespace, 'logs', podOn(node), '-c', 'main')).includes('heard attached') || undefined;
    await until('the attached input in the container’s log', isInputLogged, waitOptions);
  });

  test('port-forward reaches a pod on every node, and a Service', async () => {
    for (const node of declaredNames)
      expect(await getViaPortForward(...inNamespace, `pod/${podOn(node)}`, ':8080')).toBe(
        `${podOn(node)} answers GET /`,
      );
    expect(await getViaPortForward(...inNamespace, 'service/talks', ':80')).toContain('answers GET /');
  });

  test('cp copies a file into a pod and back', async () => {
    const [node = ''] = declaredNames;
    const directory = mkdtempSync(join(tmpdir(), 'kubectl-'));
    try {
      const [original, copy] = [join(directory, 'there'), join(directory, 'back')];
      const text = 'a line\n'.repeat(10_000);
      writeFileSync(original, text);
      await kubectl(...inNamespace, 'cp', '-c', 'main', original, `${podOn(node)}:/tmp/copied`);
      await kubectl(...inNamespace, 'cp', '-c', 'main', `${podOn(node)}:/tmp/copied`, copy);
      expect(readFileSync(copy, 'utf8')).toBe(text);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  test('the API server proxies requests to pods, Services and kubelets', async () => {
    const [node = ''] = declaredNames;
    const namespacePath = '/api/v1/namespaces/kubectl-story';
    expect(await kubectl('get', '--raw', `${namespacePath}/pods/${podOn(node)}:8080/proxy/`)).toContain(
      'answers GET /',
    );
    expect(await kubectl('get', '--raw', `${namespacePath}/services/talks:http/proxy/`)).toContain('answers GET /');
    expect(await kubectl('get', '--raw', `/api/v1/nodes/${node}/proxy/healthz`)).toBe('ok');
  });

  test('a kubeconfig issued for another user has that user’s identity and permissions', async () => {
    const file = join(lab.paths.directory, 'alice.kubeconfig');
    const flags = ['--user', 'alice', '--group', 'viewers', '--cluster', cluster];
    writeFileSync(file, await run('cke-client', 'kubeconfig', ...flags), { mode: 0o600 });
    const alice = (...args: string[]) => lab.run('kubectl', ['--kubeconfig', file, ...args]);
    expect((await alice('auth', 'whoami')).stdout).toMatch(/Username\s+\S*alice\n.*viewers/u);
    const refused = await alice('get', 'nodes');
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('cannot list resource "nodes"')]);
    rmSync(file);
  });
});
