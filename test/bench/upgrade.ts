import { readFileSync } from 'node:fs';
import { applyDeclaration, initialise, saveKubeconfig, waitForNodes } from '../../lab/demo/cluster.ts';
import { writeDeclaration } from '../../lab/demo/declaration.ts';
import { writeAtomically } from '../../lab/state.ts';
import { currentVersions, previousVersions } from '../../lab/versions.ts';
import { requestCountsText, gapsBetweenWrites, applyWithClients } from './clients.ts';
import { quantile, secondsText, roundedText, type Figure } from './figures.ts';
import type { OperationHistory } from './operation-history.ts';
import type { BenchLab } from './bench-lab.ts';

/**
 * Builds a cluster of 3 control planes and 2 worker nodes at older versions. Then upgrades first Kubernetes and then etcd by one minor
 * version, while clients read and write.
 */
export async function upgrade(site: BenchLab): Promise<Figure[]> {
  const { lab, progress } = site;
  await initialise(lab);
  await lab.startWorkers();
  await applyDeclaration(lab, progress, writeVersionedDeclaration(site, previousVersions));
  await saveKubeconfig(lab);
  await waitForNodes(lab);
  await site.waitUntilConverged();
  const kubernetesUpgrade = await applyWithClients(
    site,
    writeVersionedDeclaration(site, { ...previousVersions, kubernetes: currentVersions.kubernetes }),
  );
  await site.waitUntilConverged();
  const etcdUpgrade = await applyWithClients(site, writeVersionedDeclaration(site, currentVersions));
  const spans = nodeUpgradeSpans(kubernetesUpgrade.operations);
  const slowest = Math.max(...spans.map(({ began, ended }) => ended - began));
  return [
    {
      what: 'Kubernetes minor upgrade, 3 + 2 nodes, no drain',
      ours: secondsText(kubernetesUpgrade.durationMs),
      goal: '< 2 min',
    },
    {
      what: '… time for all kubelets and kube-proxies; time for the slowest node',
      ours: `${secondsText(totalSpanMilliseconds(spans))}; ${secondsText(slowest)}`,
      // The 5 nodes are updated up to 10 at a time (the default of max_concurrent_updates).
      goal: `⌈5/10⌉ × slowest + 10 s = ${secondsText(slowest + 10_000)}`,
    },
    {
      what: '… requests through rivers: all, tried again, failed',
      ours: requestCountsText(kubernetesUpgrade.requests),
      goal: '0 failed',
    },
    { what: 'etcd minor upgrade, three members', ours: secondsText(etcdUpgrade.durationMs) },
    {
      what: '… requests through rivers: all, tried again, failed',
      ours: requestCountsText(etcdUpgrade.requests),
      goal: '0 failed',
    },
    {
      what: '… time between an etcd client’s writes: p50 / p99 / longest',
      ours: [0.5, 0.99, 1]
        .map((fraction) => roundedText(quantile(gapsBetweenWrites(etcdUpgrade.writes), fraction), 'ms'))
        .join(' / '),
      goal: 'p99 < 250 ms',
    },
  ];
}

/** Writes the demo's declaration with these versions to the lab's directory, and returns its path. */
function writeVersionedDeclaration(
  { lab }: BenchLab,
  { kubernetes, etcd }: { kubernetes: string; etcd: string },
): string {
  const file = writeDeclaration(lab);
  const text = readFileSync(file, 'utf8').replace(/^kubernetes_version: .*$/m, `kubernetes_version: ${kubernetes}`);
  writeAtomically(file, `${text}\nimages:\n  etcd: quay.io/coreos/etcd:v${etcd}\n`);
  return file;
}

/** When the upgrade of each node's kubelet and kube-proxy began and ended, from pulling the images until both are healthy. */
function nodeUpgradeSpans(operations: OperationHistory[]): { began: number; ended: number }[] {
  const nodeActivities = operations
    .flatMap(({ activities }) => activities)
    .filter(({ target: { component = '' } }) => ['kubelet', 'kube-proxy'].includes(component));
  return [...Map.groupBy(nodeActivities, ({ target }) => target.node).values()].map((runs) => ({
    began: Math.min(...runs.map(({ scheduledAt }) => scheduledAt)),
    ended: Math.max(...runs.map(({ endedAt }) => endedAt)),
  }));
}

function totalSpanMilliseconds(spans: ReturnType<typeof nodeUpgradeSpans>): number {
  return Math.max(...spans.map(({ ended }) => ended)) - Math.min(...spans.map(({ began }) => began));
}
