import { setTimeout as sleep } from 'node:timers/promises';
import type { HistoryEntry } from '../../../activities/store/history.ts';
import type { ClusterSituation } from '../../../client/reconcile/status-text.ts';
import type { Plan, OperationReport } from '../../../cluster/plan.ts';
import type { RunResult } from '../../../lab/command.ts';
import { openLab } from '../../../lab/lab.ts';
import type { Lab } from '../../../lab/lab.ts';
import { Progress } from '../../../lab/progress.ts';
import { fromJson } from './json.ts';
import { inReusedClient } from './reused-client.ts';

/** The names of the lab and the cluster that all e2e tests share. */
export const labName = process.env['CKE_E2E_LAB'] ?? 'e2e';
export const cluster = 'story';

export const lab: Lab = openLab({ name: labName, progress: new Progress() });

/** Runs `cke-client` in a new process, as a user does. Returns its exit code and output. */
export function cke(...args: string[]): Promise<RunResult> {
  return lab.run('cke-client', args);
}

/** Runs a command for the test cluster with `--output json`, and parses the output. Throws if the output is not JSON. */
async function runForJson<T>(...args: string[]): Promise<T> {
  const result = await inReusedClient({
    args: [...args, '--cluster', cluster, '--output', 'json'],
    env: lab.environment(),
  });
  try {
    return fromJson<T>(result.stdout);
  } catch {
    throw new Error(`cke-client ${args.join(' ')} ended with ${result.code}: ${result.stdout}${result.stderr}`);
  }
}

/** Returns a new kubeconfig of the cluster's administrator. */
export async function kubeconfig(): Promise<string> {
  const { code, stdout, stderr } = await inReusedClient({
    args: ['kubeconfig', '--cluster', cluster],
    env: lab.environment(),
  });
  if (code !== 0) throw new Error(`cke-client kubeconfig ended with ${code}: ${stderr}`);
  return stdout;
}

export const status = (): Promise<ClusterSituation> => runForJson('status');
export const reconcile = (): Promise<OperationReport> => runForJson('reconcile', '--wait');
export const planOf = (...file: string[]): Promise<Plan> => runForJson('plan', ...file);
export const why = (node: string): Promise<unknown> => runForJson('why', node);

/** The report of the last operation. Retries, because on a busy machine the cluster's long-lived workflow may not respond in time. */
export const lastReport = (): Promise<OperationReport> =>
  until('the last report', async () => (await status()).status?.lastReport, { seconds: 60, everyMilliseconds: 1000 });

/** The history of operations, oldest first. */
export const history = (limit = 100): Promise<HistoryEntry[]> => runForJson('history', '--limit', String(limit));

/**
 * Returns the steps of all operations since `begun` (ms since 1970). A test can't rely on the report of its own operation alone,
 * because an event may have triggered an earlier operation that did some of the steps.
 */
export async function stepsDoneSince(begun: number): Promise<string[]> {
  return (await history()).filter(({ at }) => Date.parse(at) >= begun).flatMap(({ report }) => report.done);
}

/** Applies a declaration and confirms any removal of nodes. Returns the operation's report, whatever the outcome. */
export const apply = (file: string): Promise<OperationReport> => runForJson('apply', file, '--yes');

/** Replaces a node with a lab machine. Returns the operation's report, whatever the outcome. */
export function replaceNode(old: string, replacement: string): Promise<OperationReport> {
  return runForJson('replace', old, '--with', lab.node(replacement).address, '--hostname', replacement);
}

/** Runs a program with the lab's environment and returns its stdout. Throws if the program fails. */
export async function run(command: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await lab.run(command, args);
  if (code === 0) return stdout;
  throw new Error(`${command} ${args.join(' ')} ended with ${code}: ${stderr.trim()}`);
}

export const kubectl = (...args: string[]): Promise<string> => run('kubectl', ...args);

interface PollingOptions {
  readonly seconds: number;
  readonly everyMilliseconds?: number;
}

/** Waits until `probe` returns a value. On timeout, throws an error that includes `what` and the probe's last failure. */
export async function until<T>(
  what: string,
  probe: () => Promise<T | undefined> | T | undefined,
  { seconds, everyMilliseconds = 250 }: PollingOptions,
): Promise<T> {
  const end = Date.now() + seconds * 1000;
  for (let failure = ''; ;) {
    try {
      const value = await probe();
      if (value !== undefined) return value;
    } catch (error) {
      failure = `: ${String(error)}`;
    }
    if (Date.now() > end) throw new Error(`${what}: not within ${seconds} s${failure}`);
    await sleep(everyMilliseconds);
  }
}

/** The node names of the etcd members, with the role appended for non-voters. Empty while etcd can't be observed. */
export async function memberNames(): Promise<string[]> {
  const etcd = (await status()).view?.etcd;
  if (etcd?.state !== 'observed') return [];
  return etcd.members.map(({ node, id, role }) => `${node ?? id}${role === 'voter' ? '' : ` (${role})`}`).sort();
}

/** Waits until the last operation's outcome is `converged`. Does not request an operation. */
export async function untilConverged(seconds: number): Promise<void> {
  await until('a converged cluster', converged, { seconds, everyMilliseconds: 1000 });
}

async function converged(): Promise<true | undefined> {
  return (await status()).status?.lastReport?.outcome === 'converged' || undefined;
}

/** Requests a reconcile. Returns true if it converges without doing a step, otherwise undefined. */
export async function reconcileIsNoOp(): Promise<true | undefined> {
  const { outcome, done } = await reconcile();
  return (outcome === 'converged' && done.length === 0) || undefined;
}

/** Prints a measurement for people to read. No test asserts on the value, so that a busy machine can't fail a test. */
export function printMeasurement(what: string, value: string | number): void {
  process.stdout.write(`    figure  ${what}: ${value}\n`);
}

export const formatSeconds = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(1)} s`;

export function percentile(values: readonly number[], fraction: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * fraction) - 1)] ?? Number.NaN;
}
