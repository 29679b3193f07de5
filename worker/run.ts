import { setFlagsFromString } from 'node:v8';
import { Client } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import { createActivities } from '../activities/create-activities.ts';
import { readCodecToken } from '../activities/manager/payloads/codec-callers.ts';
import { serveCodec } from '../activities/manager/payloads/codec-server.ts';
import { createPayloadCodec } from '../activities/manager/payloads/codec.ts';
import { openPayloadKeyring } from '../activities/manager/payloads/open.ts';
import { deleteSchedule } from '../activities/manager/schedules.ts';
import { loadSettings } from '../activities/manager/settings.ts';
import { CkeError, describeComplaint } from '../cluster/errors.ts';
import { escapeControlCharacters } from '../cluster/foreign-text.ts';
import { clusterWorkflowId, taskQueue, wake, watchQueue } from '../workflows/contracts.ts';
import { scheduledTypes, scheduleId } from '../workflows/table.ts';
import { failureConverterPath, loadWorkflowBundle } from './bundle.ts';
import { registerCertificateGauges, registerManagerCertificateGauge } from './certificate-gauges.ts';
import { closeDeps, openDeps } from './deps.ts';
import { drainGauges } from './drain-gauges.ts';
import { createRegistry, serveHealth } from './health.ts';
import { parseKillAt, withKillAt } from './kill-at.ts';
import { logLevel, createLogger } from './logger.ts';
import { onRenewal, ownCertificates, certificateRenewedMessage } from './renewed-certificates.ts';
import { connectTemporal, createWorker, serveQueue, type WorkerParts } from './temporal.ts';
import { markUnencrypted } from './unencrypted.ts';

/** grpc-js, which etcd3 uses, sets a TLS option that Node.js will remove. Operators can't do anything about the warning. */
process.noDeprecation = true;

/** By default, V8 lets the heap grow to four times its live size before a collection. That costs an extra 300 MB at 1,000 nodes. */
setFlagsFromString('--heap-growing-percent=30');

/** Runs the worker: reads the settings, connects to the servers, and works until it gets a signal to stop. */
async function main(): Promise<void> {
  const level = logLevel();
  // Node.js throws and catches two errors inside each `createCipheriv`, which runs for each SSH packet. Capturing the stack traces of
  // those errors takes a tenth of the time of a cluster observation.
  if (level !== 'DEBUG' && level !== 'TRACE') Error.stackTraceLimit = 0;
  Runtime.install({
    logger: createLogger(level),
    telemetryOptions: { logging: { filter: level, forward: {} } },
  });
  const settings = loadSettings();
  const { codec_server: address, codec_login: login, codec_token_file: tokenFile, ui } = settings.temporal;
  const token = tokenFile === undefined ? undefined : readCodecToken(tokenFile);
  const connection = await connectTemporal(settings.temporal);
  const { namespace } = settings.temporal;
  const deps = openDeps(settings);
  const keyring = openPayloadKeyring({ settings, vault: deps.vault });
  const codec = createPayloadCodec(keyring);
  const dataConverter = { payloadCodecs: [codec], failureConverterPath };
  const client = new Client({ connection, namespace, dataConverter });
  const registry = createRegistry();
  const [updateCertificateGauges, updateDrainGauges] = [registerCertificateGauges(registry), drainGauges(registry)];
  const stopping = new AbortController();
  const realActivities = createActivities({
    ...deps,
    onObservation: (observed) => {
      updateCertificateGauges(observed);
      updateDrainGauges(observed);
    },
    wake: (cluster, because, events) =>
      client.workflow.getHandle(clusterWorkflowId(cluster)).signal(wake, { because, events }),
    pollClusterQueue: (cluster, signal) => serveQueue({ ...workerOptions, taskQueue: watchQueue(cluster) }, signal),
    stopping: stopping.signal,
    deleteSchedules: (cluster) => deleteSchedules(client, cluster),
  });
  const killAt = process.env['CKE_TEST_KILL_AT'];
  const activities = killAt === undefined ? realActivities : withKillAt(realActivities, parseKillAt(killAt));
  const workerOptions: Omit<WorkerParts, 'taskQueue' | 'bundle'> = {
    connection,
    namespace,
    activities,
    dataConverter: { ...dataConverter, payloadCodecs: [markUnencrypted(codec)] },
  };
  const worker = await createWorker({ ...workerOptions, taskQueue, bundle: await loadWorkflowBundle() });
  const health = await serveHealth({
    registry,
    address: settings.metrics?.address,
    isPolling: () => worker.getState() === 'RUNNING',
  });
  const codecAccess = address === undefined ? undefined : { address, ui, token, login };
  const codecServer = codecAccess && (await serveCodec({ keyring, callers: codecAccess }));
  registerManagerCertificateGauge(registry, settings);
  const stop = () => {
    if (worker.getState() === 'RUNNING') worker.shutdown();
    stopping.abort();
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, stop);
  onRenewal(ownCertificates(settings), (file) => {
    console.error(`worker: ${certificateRenewedMessage(file)}`);
    process.exitCode = 1;
    stop();
  });
  console.log(`worker: polling ${settings.temporal.address}, namespace ${namespace}`);
  try {
    await worker.run();
  } finally {
    health?.close();
    codecServer?.close();
    closeDeps(deps);
    await connection.close();
  }
}

main().catch((error: unknown) => {
  console.error(
    escapeControlCharacters(
      error instanceof CkeError ? describeComplaint(error.complaint) : `worker: ${String(error)}`,
    ),
  );
  // Exit explicitly. Otherwise open connections would keep the failed process alive, and no restart policy would replace it.
  process.exit(1);
});

/** Deletes the Temporal Schedules of a cluster, if they exist. */
async function deleteSchedules(client: Client, cluster: string): Promise<void> {
  for (const type of scheduledTypes) await deleteSchedule(client, scheduleId(type, cluster));
}
