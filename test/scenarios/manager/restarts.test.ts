import { env } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { HistoryEntry } from '../../../activities/store/history.ts';
import type { ClusterSituation } from '../../../client/reconcile/status-text.ts';
import { checkHistory, tally } from '../../workload/check.ts';
import { startWorkload, type Workload } from '../../workload/workload.ts';
import { identityOf, retryingApiClient } from '../support/api-client.ts';
import { printMeasurement, lab, formatSeconds, until } from '../support/harness.ts';
import { fromJson } from '../support/json.ts';
import {
  startBareControlPlanes,
  buildCluster,
  declare,
  installManager,
  addManagerMachine,
  unseal,
  type ManagerMachine,
  type VaultKeys,
} from './manager-machine.ts';

/** 20 minutes, unless `CKE_SOAK_MINUTES` is set. */
const minutes = Number(env['CKE_SOAK_MINUTES'] ?? 20);
const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];
const wholeMachine = 'the whole machine';

let stopDns: (() => Promise<void>) | undefined;
let manager: ManagerMachine;
let keys: VaultKeys;

beforeAll(async () => {
  stopDns = await startBareControlPlanes(controlPlanes.length);
  manager = await addManagerMachine('manager');
  keys = await installManager(manager);
  await buildCluster(manager, keys);
});
afterAll(async () => stopDns?.());

test(`for ${minutes} minutes, operations survive restarts of each manager container and of the manager’s machine`, async () => {
  const begun = Date.now();
  const services = (await manager.run('docker compose ps --services')).trim().split('\n');
  const api = retryingApiClient(controlPlanes, identity);
  // Every service, and the machine, is restarted at least once, however short the test is.
  for (let turn = 0; turn <= services.length || Date.now() < begun + minutes * 60_000; turn += 1) {
    const restarted = [...services, wholeMachine][turn % (services.length + 1)] ?? wholeMachine;
    const since = performance.now();
    const workload = await startWriting(`soak-${begun.toString(36)}-${turn}`);
    const revision = await applyChange(turn);
    await sleep(Math.random() * 10_000);
    await restart(restarted);
    await until(`revision ${revision} after a restart of ${restarted}`, () => isConverged(revision), {
      seconds: 600,
      everyMilliseconds: 5_000,
    });
    const history = await workload.stop();
    const { acknowledged, refused, unknown } = tally(history);
    const writes = `${acknowledged} writes acknowledged, ${refused} refused, ${unknown} unanswered`;
    printMeasurement(
      `${restarted} restarted`,
      `converged after ${formatSeconds(performance.now() - since)}; ${writes}`,
    );
    expect(checkHistory(history), 'inconsistencies in the clients’ writes and reads').toEqual([]);
  }
  printMeasurement('requests to the API answered', await api.stop());
  expect(api.failed, 'API requests that failed on every retry').toEqual([]);
  const history = fromJson<HistoryEntry[]>(await manager.run('cke-client history --limit 1000 --output json'));
  // On a busy machine, an operation may be blocked because etcd answers too late. That is fine: the operation resumes by itself.
  const failed = history.filter(({ at, report }) => Date.parse(at) > begun && report.outcome === 'failed');
  expect(failed.map(({ at, report }) => `${at}: ${report.failed.map(({ message }) => message).join(', ')}`)).toEqual(
    [],
  );
});

/** Triggers a rolling replacement of all API servers. Returns the revision of the declaration. */
async function applyChange(turn: number): Promise<number> {
  await declare(manager, (document) =>
    document.setIn(['options', 'kube-api', 'extra_args'], [`--event-ttl=${60 + (turn % 2)}m`]),
  );
  await manager.run('cke-client apply cluster.yaml --no-wait');
  return (await status()).revision ?? 0;
}

async function restart(restarted: string): Promise<void> {
  if (restarted === wholeMachine) {
    await manager.node.powerOff();
    await manager.node.powerOn();
  } else await manager.run(`docker compose restart ${restarted}`);
  if (restarted === wholeMachine || restarted === 'vault')
    await until('an unsealed Vault', () => unseal(manager, keys).then(() => true), { seconds: 120 });
}

const status = async () => fromJson<ClusterSituation>(await manager.run('cke-client status --output json || true'));

async function isConverged(revision: number): Promise<true | undefined> {
  const report = (await status()).status?.lastReport;
  return (report?.revision === revision && report.outcome === 'converged') || undefined;
}

const identity = async () => identityOf(await manager.run('cke-client kubeconfig'));

/**
 * Starts API and etcd clients, whose writes must not be lost. `name` prefixes their keys and ConfigMaps. It must differ in each call,
 * because the clients append to existing values.
 */
async function startWriting(name: string): Promise<Workload> {
  const { ca, cert, key } = await identity();
  const etcd = fromJson<{ ca: string; cert: string; key: string }>(await manager.run('cke-client etcd root-cert'));
  return startWorkload({
    addresses: controlPlanes.map((node) => lab.node(node).address),
    kubernetes: { ca, certificate: cert, privateKey: key },
    etcd: { ca: etcd.ca, certificate: etcd.cert, privateKey: etcd.key },
    name,
    // Slow the clients down: they share this machine's CPUs with the manager and three control planes.
    pauseFactor: 5,
  });
}
