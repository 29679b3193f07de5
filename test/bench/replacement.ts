import { setTimeout as sleep } from 'node:timers/promises';
import { askStatus } from '../../client/reconcile/requests.ts';
import { runShowingStderr } from '../../lab/demo/commands.ts';
import type { LabNode } from '../../lab/node/controls.ts';
import type { BenchLab } from './bench-lab.ts';
import { activitiesText, roundsText } from './bootstrap.ts';
import { secondsText, type Figure } from './figures.ts';
import { operationsSince } from './operation-history.ts';

const [originalName, spareName] = ['cp-3', 'spare-1'];

const cybozuCkeResult = '36–39 s, without stopping the old machine';

/** Replaces a healthy control plane with a spare machine. Then powers the spare off and replaces it with the original machine. */
export async function measureReplacement(bench: BenchLab): Promise<Figure[]> {
  const { lab } = bench;
  const [original, spare] = [lab.node(originalName), await lab.addNode(spareName)];
  await bench.waitUntilConverged();
  // The Temporal worker considers the etcd members stable only after it has observed them for a while.
  await bench.reconcile();
  const healthyReplaceMs = await timeReplacement(bench, original, spare);
  await spare.powerOff();
  const detectionMs = await timeUntilFailureShown(bench);
  const deadReplaceMs = await timeReplacement(bench, spare, original);
  const cleanupMs = await timeCleanupAfterPowerOn(bench, spare);
  return [
    {
      what: 'replacement of a healthy control plane, old machine drained and cleaned',
      ours: secondsText(healthyReplaceMs),
      cke: cybozuCkeResult,
      goal: '< 30 s',
    },
    { what: 'from a control plane’s power loss until status shows the failure', ours: secondsText(detectionMs) },
    {
      what: 'replacement of a dead control plane, ordered once status shows the failure',
      ours: secondsText(deadReplaceMs),
      cke: cybozuCkeResult,
      goal: '< 40 s',
    },
    { what: '… then from the dead machine’s power-on until its containers are removed', ours: secondsText(cleanupMs) },
  ];
}

/** Milliseconds until status shows an operation that did not converge. That is when an operator would order the replacement. */
async function timeUntilFailureShown({ client, cluster }: BenchLab): Promise<number> {
  const begun = performance.now();
  while ((await askStatus(client, cluster))?.lastReport?.outcome === 'converged') await sleep(200);
  return performance.now() - begun;
}

/** Milliseconds that `cke-client replace` takes. Throws if the cluster does not converge. */
async function timeReplacement(
  { lab, client, cluster }: BenchLab,
  oldNode: LabNode,
  newNode: LabNode,
): Promise<number> {
  const [since, begun] = [Date.now(), performance.now()];
  const args = ['replace', oldNode.name, '--with', newNode.address, '--hostname', newNode.name, '--cluster', cluster];
  const { code, stdout } = await runShowingStderr(lab, 'cke-client', ...args);
  const milliseconds = performance.now() - begun;
  const operations = await operationsSince(client, cluster, since);
  process.stdout.write(`${roundsText(operations)}\n${activitiesText(operations)}\n`);
  if (code !== 0) throw new Error(`cke-client ${args.join(' ')} ended with ${code}: ${stdout}`);
  return milliseconds;
}

async function timeCleanupAfterPowerOn({ lab }: BenchLab, node: LabNode): Promise<number> {
  await lab.node(node.name).powerOn();
  const begun = performance.now();
  const remainingContainers = () => node.exec(['docker', 'ps', '--all', '--quiet']);
  while ((await remainingContainers()).trim() !== '') await sleep(200);
  return performance.now() - begun;
}
