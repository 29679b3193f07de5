import { clusterWorkflowId } from '../../workflows/contracts.ts';
import { createBenchObserver } from './look.ts';
import { quantile, p50AndP95Text, roundedText, type Figure } from './figures.ts';
import { lastOperation } from './operation-history.ts';
import { countRequests } from './requests.ts';
import type { BenchLab } from './site.ts';

const nodeCount = 5;

/** Reconciles a converged cluster, and measures the duration, the worker's CPU time and the number of requests. */
export async function measureNoOpReconcile(site: BenchLab, rounds: number): Promise<Figure[]> {
  await site.waitUntilConverged();
  for (let warm = 0; warm < 3; warm++) await site.reconcile();
  const entity = site.client.workflow.getHandle(clusterWorkflowId(site.cluster));
  const entityLength = async () => (await entity.describe()).historyLength;
  const eventsBefore = await entityLength();
  const durations: number[] = [];
  for (let round = 0; round < rounds; round++) durations.push(await site.reconcile());
  const entityEvents = Math.max(0, (await entityLength()) - eventsBefore) / rounds;
  const operation = await lastOperation(site.client, site.cluster);
  const cpuTimes: number[] = [];
  for (let round = 0; round < rounds; round++) cpuTimes.push(await site.costOfReconcile());
  return [
    {
      what: 'no-op reconcile, from request to answer, p50 / p95',
      ours: p50AndP95Text(durations, inMilliseconds),
      goal: '< 200 ms',
    },
    { what: '… its operation alone', ours: roundedText(operation.milliseconds, 'ms'), cke: '629 ms' },
    {
      what: '… CPU time of the worker',
      ours: roundedText(quantile(cpuTimes, 0.5), 'ms'),
      cke: '76 ms, and 25 docker CLI processes',
    },
    {
      what: '… events: operation + entity',
      ours: `${operation.events} + ${Math.round(entityEvents)}`,
      goal: '< 30',
    },
    ...(await measureObservations(site, rounds)),
  ];
}

const inMilliseconds = (value: number): string => roundedText(value, 'ms');

/** Measures the observation alone, in this process and without Temporal. */
async function measureObservations(site: BenchLab, rounds: number): Promise<Figure[]> {
  const observer = await createBenchObserver(site);
  try {
    const first = await countRequests(async () => observer.observe());
    await observer.observe();
    const steady = await countRequests(async () => observer.observe());
    const times: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const began = performance.now();
      await observer.observe();
      times.push(performance.now() - began);
    }
    const { http, grpc, fetch } = steady;
    const all = http + grpc + fetch;
    return [
      { what: '… the observation alone, p50', ours: roundedText(quantile(times, 0.5), 'ms') },
      {
        what: '… requests over the network: HTTP + gRPC',
        ours: `${http + fetch} + ${grpc}`,
        cke: '5 new SSH connections, 38 remote commands',
        goal: '≤ 2 a node',
      },
      { what: '… requests per node', ours: (all / nodeCount).toFixed(1) },
      {
        what: '… requests of the first observation (includes logins, certificates)',
        ours: `${first.http + first.fetch} + ${first.grpc}`,
      },
    ];
  } finally {
    observer.close();
  }
}
