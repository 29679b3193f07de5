import Table from 'cli-table3';
import { applyDeclaration, initialise, saveKubeconfig, waitForNodes } from '../../lab/demo/cluster.ts';
import { writeDeclaration } from '../../lab/demo/declaration.ts';
import { quantile, secondsText, roundedText, type Figure } from './figures.ts';
import { operationsSince, roundsOf, type OperationHistory } from './operation-history.ts';
import type { BenchLab } from './bench-lab.ts';

/** Times `cke-client apply` of a new cluster: 3 control planes and 2 worker nodes, on empty nodes that already have the images. */
export async function bootstrap({ lab, progress, client, cluster }: BenchLab): Promise<Figure[]> {
  const declaration = writeDeclaration(lab);
  await initialise(lab);
  await lab.startWorkers();
  const began = Date.now();
  const { milliseconds } = await applyDeclaration(lab, progress, declaration);
  const operations = await operationsSince(client, cluster, began);
  await saveKubeconfig(lab);
  const readyWaitBegan = performance.now();
  await waitForNodes(lab);
  process.stdout.write(`${roundsText(operations)}\n${activitiesText(operations)}\n`);
  return [
    {
      what: 'bootstrap, 3 + 2 nodes: cke-client apply until converged',
      ours: secondsText(milliseconds),
      cke: '81 s (45 s at an interval of 3 s)',
      goal: '< 30 s',
    },
    {
      what: '… operations, rounds, events in their histories',
      ours: [operations.length, operations.flatMap(roundsOf).length, sum(operations.map(({ events }) => events))].join(
        ', ',
      ),
    },
    { what: '… then until all nodes are Ready', ours: secondsText(performance.now() - readyWaitBegan) },
  ];
}

/** A table of the operations' rounds, with the phase, step count and durations of each round. */
export function roundsText(operations: OperationHistory[]): string {
  const table = new Table({
    head: ['round', 'phase', 'steps', 'observing', 'acting'],
    style: { head: [], border: [] },
  });
  for (const [index, { phase, steps, observeMs, actMs }] of operations.flatMap(roundsOf).entries())
    table.push([index + 1, phase, steps, roundedText(observeMs, 'ms'), roundedText(actMs, 'ms')]);
  return table.toString();
}

/** A table of the time spent in each kind of activity. */
export function activitiesText(operations: OperationHistory[]): string {
  const table = new Table({
    head: ['activity', 'times', 'failed', 'p50', 'longest', 'sum'],
    style: { head: [], border: [] },
  });
  const byName = Map.groupBy(
    operations.flatMap(({ activities }) => activities),
    ({ name }) => name,
  );
  const rows = [...byName].map(([name, runs]) => {
    const times = runs.map(({ endedAt, scheduledAt }) => endedAt - scheduledAt);
    const failed = runs.filter(({ outcome }) => outcome === 'failed').length;
    return { name, failed, times, total: sum(times) };
  });
  for (const { name, failed, times, total } of rows.sort((a, b) => b.total - a.total)) {
    const [median, longest] = [quantile(times, 0.5), Math.max(...times)];
    table.push([
      name,
      times.length,
      failed,
      roundedText(median, 'ms'),
      roundedText(longest, 'ms'),
      roundedText(total, 'ms'),
    ]);
  }
  return table.toString();
}

const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);
