import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { containerOn, dockerOf } from '../support/containers.ts';
import type { Container } from '../support/containers.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { printMeasurement, history, lab, percentile, reconcile, formatSeconds, until } from '../support/harness.ts';

/**
 * Generous, because the machine may be busy. The periodic reconcile runs only every 15 minutes, so a recovery within this time must
 * be a direct reaction to the kill.
 */
const timeoutSeconds = 60;

const victims: [Component, string][] = [
  ['rivers', 'worker-1'],
  ['etcd-rivers', 'cp-1'],
  ['kube-apiserver', 'cp-2'],
  ['kube-controller-manager', 'cp-3'],
  ['kube-scheduler', 'cp-1'],
  ['kubelet', 'worker-2'],
  ['kube-proxy', 'cp-2'],
];

const recoveryTimes: Record<string, number[]> = { 'docker kill': [], 'docker rm -f': [], 'kill -9 of the process': [] };

describe('a component that is killed is back at once, without waiting for the periodic reconcile', () => {
  beforeAll(ensureCluster);
  afterAll(() => {
    for (const [how, times] of Object.entries(recoveryTimes)) {
      const [p50, p95] = [percentile(times, 0.5), percentile(times, 0.95)];
      printMeasurement(
        `recovery time after ${how}, ${times.length} components`,
        `p50 ${formatSeconds(p50)}, p95 ${formatSeconds(p95)}`,
      );
    }
  });

  test.each(victims)('docker kill %s on %s', async (name, node) => {
    const killedAt = await killAndAwaitRecovery(name, node, 'docker kill', async ({ id }) => {
      await dockerOf(lab.node(node)).getContainer(id).kill();
    });
    await untilHistoryHasStep(`start ${name} on ${node}: it has stopped`, killedAt);
  });

  test.each(victims)('docker rm -f %s on %s', async (name, node) => {
    const killedAt = await killAndAwaitRecovery(name, node, 'docker rm -f', async ({ id }) => {
      await dockerOf(lab.node(node)).getContainer(id).remove({ force: true });
    });
    await untilHistoryHasStep(`run ${name} on ${node}: it is not there`, killedAt);
  });

  test.each(victims)('the process in %s on %s is killed', async (name, node) => {
    const killedAt = await killAndAwaitRecovery(name, node, 'kill -9 of the process', async ({ pid }) => {
      await lab.node(node).exec(['kill', '-9', String(pid)]);
    });
    await untilHistoryHasReason(`${name} on ${node} died with exit code 137`, killedAt);
  });

  test('after all the kills, the cluster matches its declaration', async () => {
    expect(await reconcile()).toMatchObject({ outcome: 'converged', blockers: [], failed: [] });
  });
});

/** Kills a component, confirms that its process is gone, and measures the time until it runs again. Returns the time of the kill. */
async function killAndAwaitRecovery(
  name: Component,
  nodeName: string,
  how: string,
  kill: (victim: Container) => Promise<void>,
): Promise<number> {
  const node = lab.node(nodeName);
  const victim = await until(`${name} on ${nodeName} before the kill`, () => runningContainer(nodeName, name), {
    seconds: 30,
  });
  const killedAt = Date.now();
  await kill(victim);
  await until(
    `the death of process ${victim.pid} of ${name}`,
    async () => (await node.tryExec(['test', '-e', `/proc/${victim.pid}/exe`])).code !== 0 || undefined,
    { seconds: timeoutSeconds, everyMilliseconds: 20 },
  );
  const restarted = await until(
    `${name} on ${nodeName} after ${how}`,
    async () => {
      const current = await runningContainer(nodeName, name);
      return current !== undefined && current.startedAt !== victim.startedAt ? current : undefined;
    },
    { seconds: timeoutSeconds, everyMilliseconds: 50 },
  );
  recoveryTimes[how]?.push(Date.now() - killedAt);
  await sleep(500);
  expect((await runningContainer(nodeName, name))?.id, `${name} stays up`).toBe(restarted.id);
  return killedAt;
}

async function runningContainer(node: string, name: string): Promise<Container | undefined> {
  const found = await containerOn(lab.node(node), name);
  return found?.running ? found : undefined;
}

async function untilHistoryHasStep(step: string, since: number): Promise<void> {
  const entry = await until(
    `an entry in history with "${step}"`,
    async () => (await history()).find(({ at, report }) => Date.parse(at) >= since && includesStep(report.done, step)),
    { seconds: 60, everyMilliseconds: 500 },
  );
  expect(entry.requestedBy).toBe('event');
  expect(entry.because).toMatch(/ on .* (died|was removed)/);
}

/** Waits for a history entry with this reason. Docker itself restarts the container, so the entry has no step to look for. */
async function untilHistoryHasReason(reasonText: string, since: number): Promise<void> {
  await until(
    `an entry in history because ${reasonText}`,
    async () => (await history()).find(({ at, because }) => Date.parse(at) >= since && because.includes(reasonText)),
    { seconds: 60, everyMilliseconds: 500 },
  );
}

const includesStep = (done: readonly string[], step: string): boolean => done.some((one) => one.startsWith(step));
