import type { Server } from 'node:http';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeDeclaration } from '../support/declaration.ts';
import {
  canaries,
  deleteSecrets,
  countMatches,
  knownSecrets,
  startWebhookReceiver,
  collectRefusalOutput,
  setSecret,
  type Secret,
} from './canary-secrets.ts';
import {
  clusterEtcd,
  commandLines,
  exportedHistories,
  containerInspectOutput,
  managementEtcd,
  nodeLogsAndTempFiles,
  temporalDatabase,
  workerLogs,
  workerMetrics,
} from './leak-locations.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, lab, run, until } from '../support/harness.ts';

/** The most verbose logging, for both the Temporal worker and its libraries. */
const debugEnv = { CKE_LOG_LEVEL: 'debug', DEBUG: '*' };

describe('no secret leaks to places that people and programs can read', () => {
  const secrets: Secret[] = [];
  const captured = { secretSources: '', webhookRequests: [] as string[], refusals: '' };
  let receiver: Server | undefined;

  beforeAll(async () => {
    await ensureCluster();
    const { requests, url, server } = await startWebhookReceiver();
    receiver = server;
    captured.webhookRequests = requests;
    const entries = [`canary=${url}`, `signing_key=${canaries.signingKey}`];
    await run('vault', 'kv', 'put', `-mount=cke/${cluster}/secrets`, 'notifications', ...entries);
    await lab.endWorkers();
    await lab.startWorkers({ environment: debugEnv });
    await apply(
      writeDeclaration((document) =>
        document.setIn(['notifications'], {
          webhooks: [{ name: 'canary', url_secret: 'canary', events: ['blocked', 'failed', 'converged'] }],
        }),
      ),
    );
    await setSecret();
    const rotated = await cke('certificates', 'rotate', '--node', 'cp-1', '--cluster', cluster);
    expect(rotated.code, rotated.stderr).toBe(0);
    captured.refusals = await collectRefusalOutput();
    await until('two calls to the webhook', () => requests.length > 1 || undefined, { seconds: 120 });
    const known = await knownSecrets();
    secrets.push(...known.secrets);
    captured.secretSources = known.legitimateText;
  });
  afterAll(async () => {
    receiver?.close();
    await deleteSecrets();
    await lab.endWorkers();
    await lab.startWorkers();
    await apply(writeDeclaration());
    await run('vault', 'kv', 'delete', `-mount=cke/${cluster}/secrets`, 'notifications');
  });

  test('sanity check: the search finds each secret where it is meant to be stored', () => {
    printMeasurement('secrets that are looked for', secrets.length);
    for (const { what, needles } of secrets)
      expect(countMatches(captured.secretSources, needles), what).toBeGreaterThan(0);
  });

  test.each<[string, () => Promise<string> | string, RegExp]>([
    ['the history of all workflows, in Temporal’s own database', temporalDatabase, /clusterWorkflow/],
    ['the exported history of all workflows', exportedHistories, /installFiles/],
    ['the logs of the Temporal workers, debug level included', workerLogs, /\[DEBUG\][^]*modem/],
    ['the metrics of a Temporal worker', workerMetrics, /^cke_certificate_expiry_timestamp_seconds\{/m],
    ['docker inspect of all containers', containerInspectOutput, /kube-apiserver/],
    ['the logs of all containers', nodeLogsAndTempFiles, /etcdserver/],
    ['the dump of the management etcd', managementEtcd, /^cke\/story\//m],
    ['the dump of the cluster’s etcd', clusterEtcd, /\/registry\/secrets\/default\/canary/],
    ['the command lines and environments of all processes', commandLines, /kube-apiserver/],
    ['the requests sent to webhooks', () => captured.webhookRequests.join('\n'), /"event":/],
    ['the output of refused commands', () => captured.refusals, /canary-refused/],
  ])('%s', async (what, read, marker) => {
    const text = await read();
    printMeasurement(`searched ${what}`, `${Math.round(text.length / 1024)} KiB`);
    expect(marker.test(text), `${marker} in what was searched`).toBe(true);
    for (const { what: secret, needles } of secrets)
      expect(countMatches(text, needles), `${secret} in ${what}`).toBe(0);
    expect(
      /hvs\.[\w-]{20,}|PRIVATE KEY-----/.exec(text)?.[0],
      `text that looks like a secret in ${what}`,
    ).toBeUndefined();
  });
});
