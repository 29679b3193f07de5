import { setTimeout as sleep } from 'node:timers/promises';
import Docker from 'dockerode';
import { components, componentInfo, type Component } from '../../cluster/components/component.ts';
import type { LabNode } from '../../lab/node/controls.ts';
import type { BenchLab } from './bench-lab.ts';
import { p50AndP95Text, type Figure } from './figures.ts';

/** Ways to kill a container. After `kill -9`, Docker's restart policy brings it back; after the other two, the Temporal worker does. */
const killMethods = ['docker kill', 'docker rm -f', 'kill -9'] as const;
type KillMethod = (typeof killMethods)[number];

/** Each kill method is used at most three times, on a different node each time: more kills would look like a crash loop. */
const maxRounds = 3;

const timeoutMilliseconds = 60_000;

/** Recovery times of Cybozu's CKE at its default reconcile interval of one minute, and at a shorter interval. */
const cybozuCkeFigures: Partial<Record<Component, string>> = {
  'kube-scheduler': '42 s (3.4 s at an interval of 3 s)',
  rivers: '36 s (2.5 s at an interval of 3 s)',
};

/** For each component, the time from killing its container until it runs again. */
export async function measureRecovery(bench: BenchLab, rounds: number): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const component of components.filter((one) => one !== 'vault-kms')) {
    const times = new Map<KillMethod, number[]>(killMethods.map((method) => [method, []]));
    for (let round = 0; round < Math.min(rounds, maxRounds); round++)
      for (const method of killMethods) {
        await bench.waitUntilConverged();
        times.get(method)?.push(await timeContainerRecovery(nodeFor(bench, component, round), component, method));
      }
    const ckeFigure = cybozuCkeFigures[component];
    figures.push({
      what: `${component}: ${killMethods.join(', ')} → running, p50 / p95`,
      ours: killMethods.map((method) => p50AndP95Text(times.get(method) ?? [])).join(',  '),
      ...(ckeFigure !== undefined && { cke: ckeFigure }),
      ...(component === 'rivers' && { goal: '< 2 s' }),
    });
    bench.progress.log(`${component}: ${figures.at(-1)?.ours}`);
  }
  return figures;
}

function nodeFor({ lab }: BenchLab, component: Component, round: number): LabNode {
  const nodes = lab
    .nodes()
    .filter(({ name }) => componentInfo[component].runsOn === 'every node' || name.startsWith('cp-'));
  const node = nodes[round % nodes.length];
  if (node === undefined) throw new Error(`no node runs ${component}`);
  return node;
}

async function timeContainerRecovery(node: LabNode, component: Component, method: KillMethod): Promise<number> {
  const docker = new Docker({ socketPath: node.dockerSocket() });
  const container = docker.getContainer(component);
  const before = await container.inspect();
  const began = performance.now();
  if (method === 'docker kill') await container.kill();
  else if (method === 'docker rm -f') await container.remove({ force: true });
  else await node.exec(['kill', '-9', String(before.State.Pid)]);
  for (;;) {
    const current = await container.inspect().catch(() => undefined);
    const isNew = current?.State.StartedAt !== before.State.StartedAt;
    if (current?.State.Status === 'running' && isNew) return performance.now() - began;
    if (performance.now() - began > timeoutMilliseconds) return Infinity;
    await sleep(20);
  }
}
