import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process, { execPath } from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import { run } from '../../../lab/command.ts';
import { repository } from '../../../lab/state.ts';
import { allContainers, containerIds, changedContainers } from '../support/containers.ts';
import { declaredNames, forFirstRelease, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { prepareKubectl } from '../support/cluster-setup.ts';
import { cke, cluster, printMeasurement, kubectl, lab, planOf, reconcile, status } from '../support/harness.ts';
import { expectEtcdVersion, expectNoDrift, expectKubeletVersion, podSummaries } from './upgrading.ts';

/** The oldest commit whose clusters every later release must be able to take over, and that commit's default versions. */
const oldestSupported = { commit: 'd74172c', kubernetes: '1.34.4', etcd: '3.6.16' };

/** The containers that this release recreates because their specs had bugs in the older release. See docs/manager/manager-care.md. */
const expectedRecreated = ['etcd-rivers', 'kube-proxy', 'rivers'];

const olderCheckout = mkdtempSync(join(tmpdir(), 'cke-older-'));

/** Runs `cke-client …` of the older release. If the command fails, throws with its error output. */
async function olderClient(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await lab.run(execPath, [join(olderCheckout, 'client', 'main.ts'), ...args]);
  expect(code, stderr).toBe(0);
  return stdout;
}

const declaration = () => writeDeclaration(forFirstRelease);

const imagesOfKubernetes = async (): Promise<string[]> =>
  (await allContainers())
    .flatMap(({ node, labels }) =>
      [...(labels['cke.spec'] ?? '').matchAll(/[\w./-]*\/(?:kube[\w-]*|etcd):v[\d.]+/gu)].map(
        ([image]) => `${node} ${image}`,
      ),
    )
    .sort();

describe('a cluster that an older release built from a declaration without a version', () => {
  beforeAll(async () => {
    await run('sh', ['-c', `git archive ${oldestSupported.commit} | tar -x -C "$0"`, olderCheckout], {
      cwd: repository,
    });
    await run('npm', ['ci', '--no-audit', '--no-fund', '--ignore-scripts'], { cwd: olderCheckout, env: process.env });
    await lab.down();
    await lab.up({ controlPlanes: 3, workers: 2, images: 'first release too' });
    // The older release defaults to haproxy:3.0.10, and the lab has no such image.
    for (const name of declaredNames) await lab.node(name).exec(['docker', 'tag', 'haproxy:3.0.25', 'haproxy:3.0.10']);
    await olderClient('init', cluster, '--ssh-key', lab.paths.sshKey);
    await lab.startWorkers({ checkout: olderCheckout, environment: { CKE_WORKFLOW_BUNDLE: undefined } });
    const report = await olderClient('apply', declaration(), '--yes', '--cluster', cluster, '--output', 'json');
    expect(fromJson<OperationReport>(report)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
  });
  afterAll(async () => {
    await lab.down();
    rmSync(olderCheckout, { recursive: true });
  });

  test('keeps its versions and its pods when this release’s worker takes over', { retry: 0 }, async () => {
    await prepareKubectl();
    await lab.setPodRoutes();
    await kubectl('apply', '--filename', join(repository, 'lab/demo/workload.yaml'));
    await kubectl('rollout', 'status', 'deployment/echo', '--timeout=120s');
    const [pods, containers, images] = [
      await podSummaries('app=echo'),
      await containerIds(),
      await imagesOfKubernetes(),
    ];

    await lab.endWorkers();
    await lab.startWorkers();
    const report = await reconcile();
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    for (const step of report.done) printMeasurement('done by the new worker', step);
    const recreated = changedContainers(containers, await containerIds()).map((container) =>
      container.replace(/^.*\//u, ''),
    );
    expect([...new Set(recreated)].sort(), 'recreated').toEqual(expectedRecreated);
    expect(await imagesOfKubernetes()).toEqual(images);
    await expectKubeletVersion(oldestSupported.kubernetes);
    await expectEtcdVersion(oldestSupported.etcd);
    expect(await podSummaries('app=echo')).toEqual(pods);
    await expectNoDrift();
  });

  test('plan lists the newer versions but upgrades to none of them', async () => {
    expect((await planOf(declaration())).steps).toEqual([]);
    const result = await cke('plan', declaration(), '--cluster', cluster);
    expect(result.stdout + result.stderr).toMatch(/^Newer versions: 1\.35\.\d+, /mu);
    expect((await status()).status?.lastReport?.outcome).toBe('converged');
  });
});
