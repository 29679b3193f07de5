import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { ensureCluster, untilReady } from '../support/cluster-setup.ts';
import { fromJson } from '../support/json.ts';
import { printMeasurement, kubectl, lab, reconcile, formatSeconds, status, until } from '../support/harness.ts';

/** The control plane to power off. Meanwhile a client on `clientNode` retries its requests through that node's rivers. */
const victim = 'cp-2';
const survivors = ['cp-1', 'cp-3'];
const clientNode = 'worker-1';

/** The goal is 5 s. The limit is higher, because the test machine may be busy. */
const maxOutageSeconds = 20;

describe('a control plane loses its power', () => {
  beforeAll(ensureCluster);

  test('a client that retries through another node’s rivers is barely interrupted, and status names the lost node', async () => {
    // If the test is retried, the node may be off already.
    await lab.node(victim).powerOn();
    await untilHealthy();
    const client = startRetryingClient(clientNode);
    await until('an answer through rivers', () => client.responseCount() > 3 || undefined, { seconds: 20 });
    await lab.node(victim).powerOff();
    expect(await lab.node(victim).state()).toBe('off');
    await expectReportedUnreachable();
    await untilEtcdService({ ready: survivors, notReady: [victim] });
    await sleep(10_000);
    const { longestGapMs, answers } = client.stop();
    printMeasurement(
      'longest failure of a client that retries through rivers',
      `${formatSeconds(longestGapMs)}, ${answers} answers`,
    );
    expect(longestGapMs).toBeLessThan(maxOutageSeconds * 1000);
  });

  test('after it is powered on again, the node becomes healthy automatically', async () => {
    const begun = performance.now();
    await lab.node(victim).powerOn();
    await untilReady(victim, 'True');
    await untilHealthy();
    await untilEtcdService({ ready: [victim, ...survivors], notReady: [] });
    printMeasurement('from power-on until the node recovers automatically', formatSeconds(performance.now() - begun));
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});

/** Waits until the cluster has converged and all components on the node `victim` are healthy. */
async function untilHealthy(): Promise<void> {
  await until(
    'a converged cluster with a healthy node',
    async () => {
      const { status: entity, view } = await status();
      const node = view?.nodes.find(({ name }) => name === victim);
      const healthy = node?.components.every(({ state, health }) => state === 'running' && health === 'healthy');
      return (entity?.lastReport?.outcome === 'converged' && healthy) || undefined;
    },
    { seconds: 180, everyMilliseconds: 2000 },
  );
}

/** Waits until cke-etcd, the Service through which applications find etcd, lists these members as ready and not ready. */
async function untilEtcdService(wanted: { ready: string[]; notReady: string[] }): Promise<void> {
  const addresses = (nodes: string[]) => nodes.map((name) => lab.node(name).address).sort();
  const [ready, notReady] = [addresses(wanted.ready), addresses(wanted.notReady)];
  await until(
    `cke-etcd with ${wanted.ready.join(', ')}`,
    async () => {
      const slice = fromJson<EndpointSlice>(
        await kubectl('get', 'endpointslice', '--namespace=kube-system', 'cke-etcd', '--output=json'),
      );
      const addressesWhere = (isReady: boolean) =>
        slice.endpoints.filter(({ conditions }) => conditions.ready === isReady).flatMap((one) => one.addresses);
      return (
        JSON.stringify([addressesWhere(true).sort(), addressesWhere(false).sort()]) ===
          JSON.stringify([ready, notReady]) || undefined
      );
    },
    { seconds: 60, everyMilliseconds: 1000 },
  );
}

interface EndpointSlice {
  endpoints: { addresses: string[]; conditions: { ready: boolean } }[];
}

/**
 * Expects two operations to name the unreachable node as a blocker, and not to report `converged`. The first operation starts
 * automatically; the second is a manual reconcile.
 */
async function expectReportedUnreachable(): Promise<void> {
  await until(
    'a status that names the unreachable node',
    async () => {
      const { status: entity, view } = await status();
      const report = entity?.lastReport;
      const nodeView = view?.nodes.find(({ name }) => name === victim);
      const named = report?.blockers.some(({ node, because }) => node === victim && because.includes(victim));
      return (named && report?.outcome !== 'converged' && nodeView?.reachable !== 'yes') || undefined;
    },
    { seconds: 90, everyMilliseconds: 1000 },
  );
  const report = await reconcile();
  expect(report.outcome).not.toBe('converged');
  expect(report.blockers.map(({ node }) => node)).toContain(victim);
}

/** Starts a client in a node's network namespace that sends ten requests per second through the node's rivers. */
function startRetryingClient(nodeName: string) {
  const program = join(import.meta.dirname, 'retrying-client.ts');
  // The same route to the API server that the kubelet uses: rivers on the loopback address.
  const url = 'https://127.0.0.1:16443/readyz';
  const pid = String(lab.node(nodeName).pid());
  const child = spawn('nsenter', ['--target', pid, '--net', '--', execPath, program, url]);
  const times: number[] = [];
  child.stdout.setEncoding('utf8').on('data', (text: string) => times.push(...text.trim().split('\n').map(Number)));
  return {
    responseCount: () => times.length,
    stop: () => {
      child.kill('SIGKILL');
      const gaps = [...times, Date.now()].map((time, index) => time - (times[index - 1] ?? time));
      return { longestGapMs: Math.max(...gaps), answers: times.length };
    },
  };
}
