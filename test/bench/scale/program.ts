import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { assumeHealthySeconds } from '../../../activities/reconcile/observe/observe-node.ts';
import { loadSettings } from '../../../activities/manager/settings.ts';
import { count } from '../../../client/terminal/output.ts';
import { askStatus } from '../../../client/reconcile/requests.ts';
import { openVault } from '../../../client/session/session.ts';
import { connectTemporal } from '../../../client/session/temporal.ts';
import { explain } from '../../../lab/errors.ts';
import { fleetYaml } from '../../fleet/declare-fleet.ts';
import { openFleetSite, type FleetSite } from '../../fleet/site.ts';
import type { Fault } from '../../fleet/whole-fleet.ts';
import { quantile, secondsText, p50AndP95Text, roundedText } from '../figures.ts';
import { memoryKilobytesOf, processorMilliseconds } from '../process-figures.ts';
import { costOfReconcile, reconcileOnce } from '../reconcile.ts';
import { largestPayload } from './payloads.ts';
import { printTable } from './print-table.ts';
import { countReads } from './reads.ts';

/** Options for the benchmark of the whole program. `npm run bench:scale -- --only program` runs it in its own network namespace. */
export interface ProgramOptions {
  nodes: number;
  /**
   * The numbers of Temporal workers to compare. All measurements run with the first number. For each further number, only the worker
   * restart, the reconciles, the container kills and a rollout are measured again.
   */
  workers: number[];
  /** The maximum response time of a node, in milliseconds. */
  latency: number;
  seed: number;
  /** How many containers are killed. The memory measurement runs five times as many reconciles. */
  rounds: number;
}

const cluster = 'fleet';

/** How long reads of Vault and etcd are counted. */
const readCountSeconds = 20;

interface Bench extends ProgramOptions {
  site: FleetSite;
  client: Client;
}

type Row = [what: string, measured: string, goal: string];

const log = (line: string): void => void process.stderr.write(`${line}\n`);

/** Milliseconds of CPU time. */
interface Cpu {
  workers: number[];
  temporal: number;
  /** The process that simulates the nodes. Excludes the real etcd and API server. */
  fleet: number;
}

const pidsOf = (site: FleetSite): number[] => [site.temporalPid(), site.hollowNodesPid(), ...site.workerPids()];
const cpuOf = ([temporal = 0, fleet = 0, ...workers]: number[]): Cpu => ({ workers, temporal, fleet });

/** Calls `run`, and returns its duration and CPU times as text. */
async function timed(site: FleetSite, run: () => Promise<unknown>): Promise<string> {
  const [begun, before] = [performance.now(), pidsOf(site).map(processorMilliseconds)];
  await run();
  const spent = pidsOf(site).map((pid, index) => processorMilliseconds(pid) - (before[index] ?? 0));
  return spentText(performance.now() - begun, cpuOf(spent));
}

const spentText = (elapsed: number, { workers, temporal, fleet }: Cpu): string =>
  `${durationText(elapsed)}; CPU: workers ${workers.map(durationText).join(' + ')}, Temporal server ${durationText(temporal)}, simulated nodes ${durationText(fleet)}`;

const durationText = (milliseconds: number): string =>
  milliseconds < 1000 ? roundedText(Math.max(0, milliseconds), 'ms') : secondsText(milliseconds);

async function apply({ site, nodes }: Pick<Bench, 'site' | 'nodes'>, extraYaml = ''): Promise<void> {
  const file = join(site.directory, 'cluster.yaml');
  writeFileSync(file, fleetYaml(nodes, `update_strategy: {max_concurrent_updates: 50}\n${extraYaml}`, 1));
  await site.cke(['apply', file, '--yes']);
}

const reconcile = ({ client }: Bench): Promise<number> => reconcileOnce(client, cluster, log);

/** CPU time is the mean of ten reconciles, because the nodes are divided among the Temporal workers differently each time. */
async function measureNoOpReconcile(bench: Bench): Promise<Row[]> {
  const { site, client } = bench;
  // Wait, so that health probes are not measured: an observation probes each container until it has run for `assumeHealthySeconds`.
  await sleep(assumeHealthySeconds * 1000);
  await reconcile(bench);
  const pids = pidsOf(site);
  const durations: number[] = [];
  const costs: number[][] = [];
  for (let round = 0; round < 10; round++) {
    durations.push(await reconcile(bench));
    costs.push(await costOfReconcile({ client, cluster, onNoWorker: log, pids }));
  }
  const mean = pids.map((_pid, index) => costs.reduce((sum, cost) => sum + (cost[index] ?? 0), 0) / costs.length);
  return [['reconcile, nothing to do', spentText(quantile(durations, 0.5), cpuOf(mean)), '< 2 s, CPU < 1 s']];
}

/** Kills containers on healthy nodes, one at a time. Returns the p50 and p95 of the time until a container runs again. */
async function measureKillRecovery({ site, nodes, rounds }: Bench, healthyCount = nodes - 1): Promise<string> {
  const times: number[] = [];
  for (let kill = 0; kill < rounds; kill++) {
    const node = `worker-${1 + Math.floor((kill * healthyCount) / rounds)}`;
    const { milliseconds = Number.NaN } = await site.sendOrder({ order: 'kill', node, component: 'kube-proxy' });
    times.push(milliseconds);
    // Let the operation that restarted the container finish.
    await sleep(1000);
  }
  return p50AndP95Text(times);
}

/** Restarts the Temporal workers. Measures the time until they watch all nodes, and counts reports of unreachable nodes meanwhile. */
async function measureWorkerRestart({ site, client, nodes }: Bench, workers: number): Promise<Row[]> {
  await site.endWorkers();
  const begun = performance.now();
  await site.startWorkers(workers);
  const startupMs = performance.now() - begun;
  const unreachable = new Set<string>();
  while ((await site.sendOrder({ order: 'tell' })).streams < nodes) {
    const report = (await askStatus(client, cluster).catch(() => undefined))?.lastReport;
    for (const { gate, because } of report?.blockers ?? []) if (gate === 'node-unreachable') unreachable.add(because);
    await sleep(200);
  }
  return [
    [`${count(workers, 'new worker')}: time to start`, secondsText(startupMs), ''],
    ['… further time until all nodes are watched', secondsText(performance.now() - begun - startupMs), '< 30 s'],
    ['… false reports of unreachable nodes', String(unreachable.size), '0'],
  ];
}

/** Pass a different `verbosity` on each call; otherwise the kubelets do not change and nothing is rolled out. */
async function measureKillsAndRollout(bench: Bench, verbosity: number): Promise<Row[]> {
  const newKubelets = `options: {kubelet: {extra_args: [--v=${verbosity}]}}\n`;
  return [
    ['restart a killed container, p50 / p95', await measureKillRecovery(bench), 'p95 < 2 s'],
    ['new kubelets everywhere, 50 at a time', await timed(bench.site, () => apply(bench, newKubelets)), '< 60 s'],
  ];
}

async function measureMemory(bench: Bench): Promise<Row[]> {
  const reconciles = bench.rounds * 5;
  const residentMegabytes = () =>
    Math.max(...bench.site.workerPids().map((pid) => memoryKilobytesOf(pid, 'VmRSS'))) / 1024;
  for (let index = 0; index < reconciles / 10; index++) await reconcile(bench);
  const before = residentMegabytes();
  for (let index = reconciles / 10; index < reconciles; index++) await reconcile(bench);
  const what = `memory of a worker after ${reconciles / 10} reconciles, and after ${reconciles}`;
  return [[what, `${roundedText(before, 'MB')}, ${roundedText(residentMegabytes(), 'MB')}`, '< 400 MB, flat']];
}

/** 30 % of the nodes never respond, 5 % respond after 30 s, and one node sends an endless list. */
async function measureFaultyFleet(bench: Bench): Promise<Row[]> {
  const { site, nodes } = bench;
  const names = Array.from({ length: nodes - 1 }, (_, index) => `worker-${index + 1}`);
  const [silent, slow] = [Math.floor(nodes * 0.3), Math.ceil(nodes * 0.05)];
  const healthy = names.length - silent - slow - 1;
  const faults: [Fault, string[]][] = [
    ['silent', names.slice(-silent)],
    ['slow', names.slice(healthy, healthy + slow)],
    ['garbage', names.slice(healthy + slow, healthy + slow + 1)],
  ];
  const baseline = await countReads(site, readCountSeconds);
  for (const [fault, broken] of faults) await site.sendOrder({ order: 'break', nodes: broken, fault });
  await sleep(readCountSeconds * 1000);
  const reads = await countReads(site, readCountSeconds);
  const recoveryTimes = await measureKillRecovery(bench, healthy);
  const peakMegabytes = Math.max(...site.workerPids().map((pid) => memoryKilobytesOf(pid, 'VmHWM'))) / 1024;
  const extraReadsPerSecond = (reads.vault + reads.etcd - baseline.vault - baseline.etcd) / readCountSeconds;
  const faultyNodes = names.slice(healthy);
  await site.sendOrder({ order: 'break', nodes: faultyNodes, fault: 'none' });
  // Wait for convergence, so that later measurements do not see an old report that lists these nodes as faulty.
  do await reconcile(bench);
  while ((await askStatus(bench.client, cluster))?.lastReport?.outcome !== 'converged');
  return [
    [`restart a killed container with ${faultyNodes.length} faulty nodes, p50 / p95`, recoveryTimes, 'as above'],
    ['… more reads of Vault and etcd than before', `${extraReadsPerSecond.toFixed(1)} a second`, '< 5'],
    ['… peak memory of a worker so far', roundedText(peakMegabytes, 'MB'), ''],
  ];
}

async function measure(options: ProgramOptions): Promise<Row[]> {
  const { nodes } = options;
  const [workers = 1, ...otherCounts] = options.workers;
  const site = await openFleetSite(options);
  const rows: Row[] = [];
  const add = (...newRows: Row[]): void => {
    rows.push(...newRows);
    for (const row of newRows) log(row.join(': '));
  };
  try {
    await site.cke(['init', cluster, '--ssh-key', site.sshKey]);
    add(['start of the workers', await timed(site, () => site.startWorkers(workers)), '']);
    const settings = loadSettings(site.settings);
    const client = await connectTemporal(settings, openVault(settings));
    const bench = { ...options, site, client };
    add([`build the cluster of ${nodes} nodes`, await timed(site, () => apply(bench)), '']);
    add(...(await measureWorkerRestart(bench, workers)));
    add(...(await measureNoOpReconcile(bench)));
    add(...(await measureMemory(bench)));
    add(...(await measureKillsAndRollout(bench, 1)));
    const renew = () => site.cke(['certificates', 'rotate', '--cluster', cluster]);
    add(['renew all certificates', await timed(site, renew), '< 5 min']);
    add(...(await measureFaultyFleet(bench)));
    for (const [index, workerCount] of otherCounts.entries()) {
      add(...(await measureWorkerRestart(bench, workerCount)));
      add(...(await measureNoOpReconcile(bench)));
      add(...(await measureKillsAndRollout(bench, 2 + index)));
    }
    add([
      'largest payload in Temporal’s histories',
      roundedText((await largestPayload(client)) / 1000, 'kB'),
      '< 512 kB',
    ]);
  } catch (error) {
    process.exitCode = 1;
    log(explain(error));
  }
  await site.close();
  return rows;
}

const options = JSON.parse(process.argv[2] ?? '') as ProgramOptions;
const rows = await measure(options);
printTable(`The whole program: ${options.nodes} nodes`, ['what', 'measured', 'goal'], rows);
process.exit();
