import { cpuUsage } from 'node:process';
import { acceptedDeclarations } from '../../../activities/reconcile/declarations.ts';
import { viewActivities } from '../../../activities/reconcile/operation.ts';
import { observeCluster } from '../../../activities/reconcile/observe/observe-cluster.ts';
import type { Store } from '../../../activities/store/store.ts';
import { planText } from '../../../client/apply/plan.ts';
import { plain } from '../../../client/terminal/paint.ts';
import { nodeTable } from '../../../client/reconcile/status-text.ts';
import { decide } from '../../../cluster/reconcile/decide.ts';
import { converged, untouched } from '../../../cluster/reconcile/testing/fleet.ts';
import { declareFleet, fleetYaml, withRecords } from '../../fleet/declare-fleet.ts';
import { nodesFromMemory, fakeObserveDeps } from '../../fleet/from-memory.ts';

/** CPU time of one task, in milliseconds, for each cluster size. */
export interface Growth {
  what: string;
  milliseconds: number[];
}

type Work = () => unknown;

/**
 * Measures the CPU time of a Temporal worker and of cke-client for these numbers of nodes. Docker's responses are faked in memory, so
 * the cost of connections is not included. Each task runs four times, and the fastest of the last three runs counts.
 */
export async function measureGrowth(sizes: readonly number[]): Promise<Growth[]> {
  const timesByTask = new Map<string, number[]>();
  for (const size of sizes)
    for (const [what, run] of Object.entries(tasksToMeasure(size))) {
      await run();
      const spent = [await cpuMillisecondsOf(run), await cpuMillisecondsOf(run), await cpuMillisecondsOf(run)];
      timesByTask.set(what, [...(timesByTask.get(what) ?? []), Math.min(...spent)]);
    }
  return [...timesByTask].map(([what, milliseconds]) => ({ what, milliseconds }));
}

/** The growth exponent from the first size to the last: 1 if the time is linear in the number of nodes, 2 if it is quadratic. */
export function exponent(sizes: readonly number[], milliseconds: readonly number[]): number {
  const growthFactor = (values: readonly number[]) => (values.at(-1) ?? 1) / (values[0] ?? 1);
  return Math.log(growthFactor(milliseconds)) / Math.log(growthFactor(sizes));
}

function tasksToMeasure(nodes: number): Record<string, Work> {
  const convergedFacts = withRecords(converged(declareFleet(nodes)));
  const convergedCluster = clusterFromMemory(nodes, convergedFacts);
  const newCluster = clusterFromMemory(nodes, untouched(declareFleet(nodes)));
  const newKubelets = fleetYaml(nodes, 'options: {kubelet: {extra_args: [--v=3]}}\n');
  return {
    observation: convergedCluster.observe,
    'decide, nothing to do': () => decide(convergedFacts),
    // The caches are keyed by the identity of the declaration object, so a copy counts as a changed declaration.
    'decide, declaration changed': () => decide({ ...convergedFacts, declaration: { ...convergedFacts.declaration } }),
    status: convergedCluster.status,
    'plan, nothing to do': () => convergedCluster.plan(),
    'plan, kubelet flags changed': () => convergedCluster.plan(newKubelets),
    'plan of a new cluster': () => newCluster.plan(),
  };
}

function clusterFromMemory(nodes: number, { declaration, observation }: ReturnType<typeof converged>) {
  const latest = { revision: 1, text: fleetYaml(nodes) };
  const store = {
    declarations: { get: async () => latest },
    approvals: { list: async () => [], policy: async () => undefined },
  } as unknown as Pick<Store, 'declarations' | 'approvals' | 'pauses'>;
  const observe = fakeObserveDeps(nodesFromMemory(observation), observation);
  const views = viewActivities({ store, declarations: acceptedDeclarations(store.declarations), observe });
  const cluster = declaration.name;
  return {
    observe: () => observeCluster(observe, declaration),
    status: async () => nodeTable(await views.view({ cluster }), plain),
    plan: async (text?: string) =>
      planText(await views.preview({ cluster, ...(text !== undefined && { text }) }), { next: '' }),
  };
}

async function cpuMillisecondsOf(run: Work): Promise<number> {
  const before = cpuUsage();
  await run();
  const { user, system } = cpuUsage(before);
  return (user + system) / 1000;
}
