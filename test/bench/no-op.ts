import { clusterWorkflowId } from '../../workflows/contracts.ts';
import { createBenchObserver } from './observer.ts';
import { quantile, p50AndP95Text, roundedText, type Figure } from './figures.ts';
import { lastOperation } from './operation-history.ts';
import { countRequests } from './requests.ts';
import type { BenchLab } from './bench-lab.ts';

const nodeCount = 5;

/** Reconciles a converged cluster, and measures the duration, the worker's CPU time and the number of requests. */
export async function measureNoOpReconcile(site: BenchLab, repetitions: number): Promise<Figure[]> {
  await site.waitUntilConverged();
  for (let warmUp = 0; warmUp < 3; warmUp++) await site.reconcile();
  const entity = site.client.workflow.getHandle(clusterWorkflowId(site.cluster));
  const entityHistoryLength = async () => (await entity.describe()).historyLength;
  const eventsBefore = await entityHistoryLength();
  const durations: number[] = [];
  for (let run = 0; run < repetitions; run++) durations.push(await site.reconcile());
  const entityEvents = Math.max(0, (await entityHistoryLength()) - eventsBefore) / repetitions;
  const operation = await lastOperation(site.client, site.cluster);
  const cpuTimes: number[] = [];
  for (let run = 0; run < repetitions; run++) cpuTimes.push(await site.costOfReconcile());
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
      what: '… history events: operation workflow + cluster workflow',
      ours: `${operation.events} + ${Math.round(entityEvents)}`,
      goal: '< 30',
    },
    ...(await measureObservations(site, repetitions)),
  ];
}

const inMilliseconds = (value: number): string => roundedText(value, 'ms');

/** Measures the observation alone, in this process and without Temporal. */
async function measureObservations(site: BenchLab, repetitions: number): Promise<Figure[]> {
  const observer = await createBenchObserver(site);
  try {
    const first = await countRequests(async () => observer.observe());
    await observer.observe();
    const steady = await countRequests(async () => observer.observe());
    const times: number[] = [];
    for (let run = 0; run < repetitions; run++) {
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
