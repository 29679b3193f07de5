import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Connection, WithStartWorkflowOperation } from '@temporalio/client';
import type { PayloadCodec } from '@temporalio/common';
import { DefaultLogger, NativeConnection, Runtime } from '@temporalio/worker';
import { inject } from 'vitest';
import { createWorker } from '../../worker/temporal.ts';
import { markUnencrypted } from '../../worker/unencrypted.ts';
import {
  clusterWorkflowId,
  destroyWorkflowId,
  operationWorkflowId,
  requestReconcile,
  status,
  watchWorkflowId,
  type ClusterStatus,
  type ReconcileRequest,
} from '../../workflows/contracts.ts';
import type { clusterWorkflow } from '../../workflows/index.ts';
import type { ScriptedActivities } from './script.ts';

/** A test's handle on one cluster, which has a dedicated worker with the real workflow code and the given activities. */
export interface TestCluster {
  cluster: string;
  client: Client;
  taskQueue: string;
  /** Requests a reconcile and returns its ticket (the request's number). Starts the cluster workflow if it is not running. */
  request(because?: string, options?: Pick<ReconcileRequest, 'planned'>): Promise<number>;
  status(): Promise<ClusterStatus>;
  /** Waits until the request with this ticket has completed, and returns the status at that time. */
  waitForTicket(ticket: number): Promise<ClusterStatus>;
}

/** Connects to the test's Temporal server, for a cluster whose worker runs elsewhere. */
export async function connectTestCluster(
  cluster: string,
  codec?: PayloadCodec,
): Promise<TestCluster & { close(): Promise<void> }> {
  const connection = await Connection.connect({ address: inject('temporalAddress') });
  const client = new Client({ connection, ...(codec && { dataConverter: { payloadCodecs: [codec] } }) });
  return { ...testClusterOf(client, cluster), close: () => connection.close() };
}

/**
 * Runs `body` while a worker polls, then terminates the cluster's workflows. With a codec, client and worker both encrypt payloads,
 * as in production.
 */
export async function withTestCluster(
  cluster: string,
  { activities, endWatch }: ScriptedActivities,
  body: (testCluster: TestCluster) => Promise<void>,
  codec?: PayloadCodec,
): Promise<void> {
  installRuntime();
  const address = inject('temporalAddress');
  const connection = await NativeConnection.connect({ address });
  const testCluster = await connectTestCluster(cluster, codec);
  const worker = await createWorker({
    connection,
    namespace: 'default',
    taskQueue: cluster,
    bundle: await readFile(inject('workflowBundle'), 'utf8'),
    activities,
    ...(codec && { dataConverter: { payloadCodecs: [markUnencrypted(codec)] } }),
  });
  const running = worker.run();
  try {
    await body(testCluster);
  } finally {
    await terminateClusterWorkflows(testCluster.client, cluster);
    endWatch();
    worker.shutdown();
    await running;
    await testCluster.close();
    await connection.close();
  }
}

function installRuntime(): void {
  try {
    Runtime.install({
      logger: new DefaultLogger('ERROR'),
      telemetryOptions: { logging: { filter: 'ERROR', forward: {} } },
    });
  } catch {
    // The runtime is already installed; once per process is enough.
  }
}

function testClusterOf(client: Client, cluster: string): TestCluster {
  const queryStatus = () => client.workflow.getHandle(clusterWorkflowId(cluster)).query(status);
  return {
    cluster,
    client,
    taskQueue: cluster,
    status: queryStatus,
    async request(because = 'the test asked', options = {}) {
      const start = new WithStartWorkflowOperation<typeof clusterWorkflow>('clusterWorkflow', {
        workflowId: clusterWorkflowId(cluster),
        workflowIdConflictPolicy: 'USE_EXISTING',
        taskQueue: cluster,
        args: [{ cluster }],
      });
      const request = { requestedBy: 'test', because, ...options };
      const { ticket } = await client.workflow.executeUpdateWithStart(requestReconcile, {
        args: [request],
        startWorkflowOperation: start,
      });
      return ticket;
    },
    async waitForTicket(ticket) {
      return until(`ticket ${ticket} is done`, async () => {
        const current = await queryStatus();
        return current.completedTicket >= ticket ? current : undefined;
      });
    },
  };
}

async function terminateClusterWorkflows(client: Client, cluster: string): Promise<void> {
  for (const id of [clusterWorkflowId, watchWorkflowId, operationWorkflowId, destroyWorkflowId].map((idOf) =>
    idOf(cluster),
  ))
    await client.workflow
      .getHandle(id)
      .terminate('the test is over')
      .catch(() => undefined);
}

/** Calls `poll` every 30 ms until it returns a value. The timeout is a generous 110 s, because builds may slow the machine down. */
export async function until<T>(what: string, poll: () => Promise<T | undefined>): Promise<T> {
  const deadline = Date.now() + 110_000;
  while (Date.now() < deadline) {
    const value = await poll();
    if (value !== undefined) return value;
    await sleep(30);
  }
  throw new Error(`timed out waiting until: ${what}`);
}

/** A promise that the test resolves by calling `open`. */
export interface Gate {
  opened: Promise<void>;
  readonly open: () => void;
}

export function gate(): Gate {
  const { promise, resolve } = Promise.withResolvers<void>();
  return { opened: promise, open: resolve };
}
