import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { loadSettings, type Settings } from '../../activities/manager/settings.ts';
import { askStatus } from '../../client/reconcile/requests.ts';
import { openVault } from '../../client/session/session.ts';
import { connectTemporal } from '../../client/session/temporal.ts';
import { openLab, type Lab } from '../../lab/lab.ts';
import { Progress } from '../../lab/progress.ts';
import { runningProcess } from '../../lab/processes.ts';
import type { UpOptions } from '../../lab/up.ts';
import type { ClusterStatus } from '../../workflows/contracts.ts';
import { costOfReconcile, reconcileOnce } from './reconcile.ts';

/** The lab that is measured, with the one cluster on it. */
export interface BenchLab {
  lab: Lab;
  progress: Progress;
  cluster: string;
  settings: Settings;
  client: Client;
  /** PID of the Temporal worker. */
  workerPid(): number;
  /** Reconciles once and returns the milliseconds from the request to its completion. */
  reconcile(): Promise<number>;
  /** Reconciles once and returns the milliseconds of CPU time that the Temporal worker used. */
  costOfReconcile(): Promise<number>;
  /** Waits until no operation runs and the last one has converged. */
  waitUntilConverged(): Promise<ClusterStatus>;
}

/** Brings up a lab with nodes for 3 control planes and 2 worker nodes. This setup is not measured. */
export async function openBenchLab(name: string, options: UpOptions = {}): Promise<BenchLab> {
  const progress = new Progress();
  const lab = openLab({ name, progress });
  await lab.up(options);
  Object.assign(process.env, lab.environment());
  const settings = loadSettings(lab.paths.settings);
  const client = await connectTemporal(settings, openVault(settings));
  const cluster = 'demo';
  const log = (line: string) => progress.log(line);
  const workerPid = () => runningProcess(lab.paths.record('worker-1'))?.pid ?? 0;
  return {
    lab,
    progress,
    cluster,
    settings,
    client,
    workerPid,
    reconcile: () => reconcileOnce(client, cluster, log),
    async costOfReconcile() {
      const [cost = Number.NaN] = await costOfReconcile({ client, cluster, onNoWorker: log, pids: [workerPid()] });
      return cost;
    },
    async waitUntilConverged() {
      for (;;) {
        const status = await askStatus(client, cluster);
        if (status?.state === 'idle' && status.lastReport?.outcome === 'converged') return status;
        await sleep(200);
      }
    },
  };
}
