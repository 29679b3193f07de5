import { copyFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { Progress } from '../../../lab/progress.ts';
import { repository } from '../../../lab/state.ts';
import { resolveTools } from '../../../lab/toolchain.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { apply, cluster, kubectl, lab, run, until } from '../support/harness.ts';
import { shellBlocksOfChapter } from '../docs/guide.ts';
import { moduleSources } from '../support/sources.ts';

const [command = ''] = shellBlocksOfChapter('cis-benchmark.md', 'CIS benchmark', 1);
const skippedChecks = /--skip (\S+)/.exec(command)?.[1]?.split(',') ?? [];

interface Results {
  Controls: { tests: { results: { test_number: string; test_desc: string; status: string; scored: boolean }[] }[] }[];
}

const nodeNames = ['cp-1', 'worker-1'];

beforeAll(async () => {
  await lab.down();
  await lab.up({ controlPlanes: 1, workers: 1 });
  await run('cke-client', 'init', cluster, '--ssh-key', lab.paths.sshKey);
  await lab.startWorkers();
  expect(await apply(writeDeclaration(undefined, nodeNames))).toMatchObject({ outcome: 'converged', failed: [] });
});

describe('a new cluster', () => {
  test('a kubeconfig gets its rights from a ClusterRoleBinding, and loses them when the binding is deleted', async () => {
    const kubeconfig = (...flags: string[]) => run('cke-client', 'kubeconfig', '--cluster', cluster, ...flags);
    writeFileSync(lab.paths.kubeconfig, await kubeconfig(), { mode: 0o600 });
    expect(await kubectl('auth', 'whoami')).toMatch(/Groups\s+\[cke:administrators system:authenticated\]/u);
    expect(await kubectl('auth', 'can-i', '*', '*')).toContain('yes');

    const mastersKubeconfig = join(lab.paths.directory, 'master');
    writeFileSync(mastersKubeconfig, await kubeconfig('--group', 'system:masters'), { mode: 0o600 });
    await run('cke-client', 'pause', '--cluster', cluster, '--reason', 'a kubeconfig was stolen');
    await kubectl('--kubeconfig', mastersKubeconfig, 'delete', 'clusterrolebinding', 'cke:administrators');
    const canDoEverything = async () => (await lab.run('kubectl', ['auth', 'can-i', '*', '*'])).stdout.trim();
    await until('no rights', async () => (await canDoEverything()) === 'no' || undefined, { seconds: 10 });
    const { stderr } = await lab.run('cke-client', ['kubeconfig', '--cluster', cluster]);
    expect(stderr).toContain('this kubeconfig has no rights');

    await run('cke-client', 'resume', '--cluster', cluster);
    await until('all rights again', async () => (await canDoEverything()) === 'yes' || undefined, { seconds: 60 });
  });

  test.each(nodeNames)('kube-bench finds no failure on %s', async (name) => {
    const node = lab.node(name);
    const directory = join(node.disk, 'kube-bench');
    const sources = await moduleSources('kube-bench', 'github.com/aquasecurity/kube-bench');
    cpSync(join(sources, 'cfg'), join(directory, 'cfg'), { recursive: true });
    copyFileSync((await resolveTools(['kube-bench'], new Progress()))('kube-bench'), join(directory, 'kube-bench'));
    copyFileSync(join(repository, 'docs', 'reference', 'kube-bench.yaml'), join(directory, 'kube-bench.yaml'));
    const nodeCommand = name.startsWith('cp-') ? command : command.replace(/--targets \S+/, '--targets node');
    const output = await node.exec([
      'sh',
      '-ec',
      `cd /var/lib/kube-bench && PATH=.:$PATH ${nodeCommand.trim()} --json`,
    ]);
    const results = fromJson<Results>(output).Controls.flatMap(({ tests }) => tests.flatMap((group) => group.results));
    const automated = results.filter(({ scored, test_number: id }) => scored && !skippedChecks.includes(id));
    const notPassed = automated.filter(({ status }) => status !== 'PASS');
    expect(notPassed.map(({ test_number, test_desc }) => `${test_number} ${test_desc}`)).toEqual([]);
    expect(automated.length).toBeGreaterThan(name.startsWith('cp-') ? 50 : 10);
  });
});
