import { hostname } from 'node:os';
import { pid } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DataConverter } from '@temporalio/common';
import { NativeConnection, Runtime, Worker } from '@temporalio/worker';
import { CkeError } from '../cluster/errors.ts';
import type { Activities } from '../activities/contracts/activities.ts';
import { temporalTls } from '../activities/manager/pem-files.ts';
import type { TemporalSettings } from '../activities/manager/settings.ts';
import { workerIdentity } from '../activities/manager/version.ts';

/** Maximum number of concurrent activities. The limit is high because most activities only wait for remote machines. */
const concurrentActivities = 200;

/** How long activities may continue after SIGTERM, before they are cancelled and another worker repeats them. */
const shutdownGracePeriod = '20 seconds';

/** @throws CkeError TemporalUnavailable, SettingsInvalid */
export async function connectTemporal({ address, tls }: TemporalSettings): Promise<NativeConnection> {
  const options = { address, ...(tls && { tls: temporalTls(tls) }) };
  try {
    return await NativeConnection.connect(options);
  } catch {
    throw new CkeError({
      code: 'TemporalUnavailable',
      message: `Temporal at ${address} does not answer`,
      fix: 'start Temporal, or correct temporal.address and temporal.tls in the settings',
      remedy: 'retry',
    });
  }
}

/**
 * All of an operation's state can be rebuilt by observing again. So if new code can't replay an operation that older code started, the
 * operation may safely fail. The cluster's long-running workflow (`clusterWorkflow`) then starts a new operation with a higher fencing
 * epoch. `clusterWorkflow` itself must stay replayable.
 */
const failOnNondeterminism = ['NondeterminismError'];
const workflowFailureErrorTypes = {
  '*': [],
  reconcile: failOnNondeterminism,
  batch: failOnNondeterminism,
  planWorkflow: failOnNondeterminism,
  observeWorkflow: failOnNondeterminism,
  certificatesWorkflow: failOnNondeterminism,
  checkFilesWorkflow: failOnNondeterminism,
  sshKeyWorkflow: failOnNondeterminism,
  etcdUserWorkflow: failOnNondeterminism,
};

export interface WorkerParts {
  connection: NativeConnection;
  namespace: string;
  taskQueue: string;
  /** The workflow code as one file. */
  bundle: string;
  activities: Partial<Activities>;
  /** Encrypts payloads. Absent in tests that need unencrypted histories. */
  dataConverter?: DataConverter;
}

const commonWorkerOptions = {
  identity: workerIdentity({ host: hostname(), pid }),
  maxConcurrentActivityTaskExecutions: concurrentActivities,
  maxHeartbeatThrottleInterval: '2 seconds',
  defaultHeartbeatThrottleInterval: '2 seconds',
  shutdownGraceTime: shutdownGracePeriod,
  shutdownForceTime: '30 seconds',
} as const;

export async function createWorker({ bundle, ...parts }: WorkerParts): Promise<Worker> {
  return Worker.create({
    ...parts,
    ...commonWorkerOptions,
    workflowBundle: { code: bundle },
    workflowFailureErrorTypes,
  });
}

/**
 * Milliseconds to wait before polling a task queue again after an error. The SDK refuses to create a worker for a queue while this
 * process's previous worker for that queue is still shutting down.
 */
const queueRetryMilliseconds = 5_000;

/** Runs the activities of an additional task queue until `signal` aborts or the process shuts down. Never throws. */
export async function serveQueue(parts: Omit<WorkerParts, 'bundle'>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      const worker = await Worker.create({ ...parts, ...commonWorkerOptions, maxConcurrentActivityTaskPolls: 2 });
      const running = worker.run();
      const stop = () => worker.getState() === 'RUNNING' && worker.shutdown();
      if (signal.aborted) stop();
      signal.addEventListener('abort', stop, { once: true });
      return await running;
    } catch (error) {
      Runtime.instance().logger.warn(`can't poll the task queue ${parts.taskQueue}: ${String(error)}`);
      await sleep(queueRetryMilliseconds, undefined, { signal }).catch(() => undefined);
    }
  }
}
