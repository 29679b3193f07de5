import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { maxTemporalWorkers } from './addresses.ts';
import { LabError } from './errors.ts';
import { runningProcess, startProcess, stopProcess, waitUntil } from './processes.ts';
import { answersOk } from './servers/http.ts';
import { settingsText } from './settings.ts';
import { cacheDirectory, repository, writeAtomically } from './state.ts';
import type { LabPaths, LabRecord } from './state.ts';

export interface WorkerOptions {
  /** Number of the last worker to start. Default: `from`. */
  readonly count?: number;
  /** Number of the first worker to start; workers with lower numbers are left alone. */
  readonly from?: number;
  /** Additional environment variables for the workers that this call starts. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** The checkout to start the worker from, with its dependencies installed. Default: this checkout. */
  readonly checkout?: string;
}

/** Starts any stopped Temporal workers numbered `from` to `count`. Returns all their PIDs once /healthz answers. Throws LabError. */
export async function startWorkers(lab: LabRecord, paths: LabPaths, options: WorkerOptions = {}): Promise<number[]> {
  const { from = 1, count = from, environment = {}, checkout = repository } = options;
  if (count > maxTemporalWorkers)
    throw new LabError({
      what: `a lab can run at most ${maxTemporalWorkers} Temporal workers`,
      why: `the lab has no free ports for worker ${count}`,
      fix: 'start fewer workers',
    });
  const pids: number[] = [];
  for (let worker = from; worker <= count; worker++) {
    const pidFile = paths.record(`worker-${worker}`);
    const settings = worker === 1 ? paths.settings : join(paths.directory, `cke-worker-${worker}.yaml`);
    if (worker > 1) writeAtomically(settings, settingsText(lab, paths, worker), 0o600);
    const running = runningProcess(pidFile);
    const { pid } =
      running ??
      (await startProcess([execPath, '--max-semi-space-size=8', join(checkout, 'worker', 'main.ts')], {
        record: pidFile,
        log: paths.log(`worker-${worker}`),
        // The operator's Vault token is only for `cke-client init`; a worker must work without it.
        env: {
          ...process.env,
          MALLOC_ARENA_MAX: '2',
          PATH: pathWithEtcd(),
          ...environment,
          CKE_CONFIG: settings,
          VAULT_TOKEN: undefined,
        },
        cwd: checkout,
      }));
    pids.push(pid);
    const healthUrl = `http://127.0.0.1:${lab.ports.workerMetrics + worker - 1}/healthz`;
    await waitUntil(`worker ${worker}`, async () => (await answersOk(healthUrl)) || undefined, {
      log: paths.log(`worker-${worker}`),
      record: pidFile,
      timeoutMilliseconds: 180_000,
    });
  }
  return pids;
}

/** PATH with etcd and etcdutl, which the worker needs to test-restore a backup. The worker's published image includes both. */
function pathWithEtcd(): string {
  return `${process.env.PATH}:${join(cacheDirectory(), 'bin')}`;
}

/** Names of the workers that have a PID file, whether they are running or not. */
export function workerNames(paths: LabPaths): string[] {
  return readdirSync(join(paths.directory, 'run'))
    .filter((file) => /^worker-\d+\.pid$/.test(file))
    .map((file) => file.replace(/\.pid$/, ''))
    .sort();
}

/** Ends every worker: `stop` gives each worker up to 20 s to finish its work, `kill` ends it at once. */
export async function endWorkers(paths: LabPaths, how: 'stop' | 'kill'): Promise<void> {
  const options = how === 'stop' ? { graceMilliseconds: 20_000 } : { signal: 'SIGKILL' as const };
  await Promise.all(workerNames(paths).map((name) => stopProcess(paths.record(name), options)));
}
