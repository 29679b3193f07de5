import { setTimeout as sleep } from 'node:timers/promises';
import type { Document } from 'yaml';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Component } from '../../../cluster/components/component.ts';
import { operationsSince } from '../../bench/operation-history.ts';
import { allContainers, containerIds, changedContainers } from '../support/containers.ts';
import type { Container } from '../support/containers.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, lastReport, formatSeconds, until } from '../support/harness.ts';
import { withTemporal } from '../support/temporal-server.ts';

const flag = '--no-such-flag';

/** Each case has the component's key under `options` in the declaration, and the component's name. */
const cases: [string, Component][] = [
  ['kube-scheduler', 'kube-scheduler'],
  ['kubelet', 'kubelet'],
];

describe.each(cases)('%s is given an unknown flag', (option, component) => {
  const before = { ids: {} as Record<string, string> };
  beforeAll(ensureCluster);

  test('the flag is tried on one node, where the component crashes; no other container is replaced', async () => {
    // If the test is retried, one node may have the flag already.
    await apply(writeDeclaration());
    before.ids = await containerIds();
    const begun = performance.now();
    const report = await apply(writeDeclaration((document) => addFlag(document, option)));
    printMeasurement(`refused argument of ${component}: duration of apply`, formatSeconds(performance.now() - begun));
    expect(report.outcome).toMatch(/^(failed|blocked)$/);
    const [canary, ...extra] = await containersWithFlag(component);
    expect(extra, 'tried on more than one node').toEqual([]);
    const crashing = async () => ((await containersWithFlag(component))[0]?.running === false ? true : undefined);
    await until(`${component} that crashes`, crashing, { seconds: 30 });
    expect(changedContainers(before.ids, await containerIds())).toEqual([`${canary?.node}/${component}`]);
  });

  test('`status` and `why` report the component, the node and the component’s error message', async () => {
    const [canary] = await containersWithFlag(component);
    const errorMessage = /unknown flag: --no-such-flag/;
    const { blockers } = await lastReport();
    const blocker = blockers.find(({ node }) => node === canary?.node);
    expect(blocker?.because).toMatch(new RegExp(`${component} on ${canary?.node}`));
    expect(blocker?.because).toMatch(errorMessage);
    // Poll, because the component runs for a moment between two crashes.
    await expect
      .poll(async () => (await cke('status', '--cluster', cluster)).stdout, { timeout: 60_000, interval: 1_000 })
      .toMatch(new RegExp(`${component} (restarting|exited)`));
    const { stdout, code } = await cke('why', canary?.node ?? '', '--cluster', cluster);
    expect(stdout).toMatch(errorMessage);
    expect(code).not.toBe(0);
  });

  test('retries back off, and the flag is not rolled out to any other node meanwhile', async () => {
    const begun = Date.now();
    await sleep(20_000);
    const operationCount = (await withTemporal((client) => operationsSince(client, cluster, begun))).length;
    printMeasurement(`operations within 20 s of crashes of ${component}`, operationCount);
    expect(operationCount, 'operations within 20 s').toBeLessThan(10);
    const flagged = await containersWithFlag(component);
    expect(flagged).toHaveLength(1);
    expect(changedContainers(before.ids, await containerIds())).toHaveLength(1);
  });

  test('once the flag is removed, the component recovers, and only its container is recreated', async () => {
    const report = await apply(writeDeclaration());
    expect(report).toMatchObject({ outcome: 'converged', blockers: [], failed: [] });
    expect(await containersWithFlag(component)).toEqual([]);
    const changed = changedContainers(before.ids, await containerIds());
    expect(changed).toHaveLength(1);
    expect(changed[0]).toMatch(new RegExp(`/${component}$`));
    await until('a converged report without blockers', convergedWithoutBlockers, {
      seconds: 60,
      everyMilliseconds: 1000,
    });
  });
});

function addFlag(document: Document, option: string): void {
  document.setIn(['options', option, 'extra_args'], [flag]);
}

async function containersWithFlag(component: Component): Promise<Container[]> {
  return (await allContainers()).filter(({ name, command }) => name === component && command.includes(flag));
}

async function convergedWithoutBlockers(): Promise<true | undefined> {
  const { outcome, blockers } = await lastReport();
  return (outcome === 'converged' && blockers.length === 0) || undefined;
}
