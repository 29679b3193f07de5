import { fork } from 'node:child_process';
import { once } from 'node:events';
import { cpuUsage } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { decide } from '../../../cluster/reconcile/decide.ts';
import { fleetFixture, createFleetObserver, type FleetOptions } from '../../fleet/fleet-observer.ts';
import type { FleetStats } from '../../fleet/serve.ts';

export const observationColumns = [
  'what',
  'seconds',
  'worker’s CPU, s',
  'nodes’ CPU, s',
  'connections',
  'falsely unreachable nodes',
];

/**
 * Measures how a newly started Temporal worker observes and watches hollow (simulated) nodes, which run in a separate process. Returns
 * table rows.
 */
export async function measureFleetObservations(options: FleetOptions): Promise<string[][]> {
  const fleetProcess = fork(fileURLToPath(import.meta.resolve('../../fleet/serve.ts')), [JSON.stringify(options)]);
  const receiveStats = async (): Promise<FleetStats> => {
    const [answer] = (await once(fleetProcess, 'message')) as [FleetStats];
    return answer;
  };
  const requestStats = (): Promise<FleetStats> => {
    const answer = receiveStats();
    fleetProcess.send('tell');
    return answer;
  };
  const { port } = await receiveStats();
  const fixture = fleetFixture(options);
  const observer = createFleetObserver(fixture, port);
  const rows: string[][] = [];

  /** Measures `run` and adds a row to the table. `run` returns the number of falsely unreachable nodes, or '' if not applicable. */
  const measure = async (what: string, run: () => Promise<string>): Promise<void> => {
    const before = await requestStats();
    const [begun, cpu] = [performance.now(), cpuUsage()];
    const falselyUnreachable = await run();
    const [seconds, { user, system }] = [(performance.now() - begun) / 1000, cpuUsage(cpu)];
    const after = await requestStats();
    const connections = after.counts.connections - before.counts.connections;
    const spent = [seconds, (user + system) / 1e6, (after.cpuMicroseconds - before.cpuMicroseconds) / 1e6].map((one) =>
      one.toFixed(2),
    );
    rows.push([what, ...spent, String(connections), falselyUnreachable]);
  };

  const down = new Set([...fixture.fleet.silent, ...fixture.fleet.closed]);
  const countFalselyUnreachable = async (observe = observer.observeAll): Promise<string> => {
    const { nodes } = await observe();
    return String(Object.entries(nodes).filter(([name, { state }]) => state !== 'observed' && !down.has(name)).length);
  };

  await measure('first observation, while the watch starts', async () => {
    observer.watch();
    return countFalselyUnreachable();
  });
  await measure('until the watch follows all nodes', async () => {
    while ((await requestStats()).counts.streams < options.nodes - down.size) await sleep(100);
    return '';
  });
  for (const what of ['second observation', 'third observation']) await measure(what, countFalselyUnreachable);
  await measure('observation of changed nodes only', () => countFalselyUnreachable(observer.observeChanged));
  const observation = await observer.observeAll();
  for (const what of ['first decision', 'second decision'])
    await measure(what, async () => {
      decide({ ...fixture, observation });
      return '';
    });
  await measure('10 s at rest', async () => {
    await sleep(10_000);
    return '';
  });
  observer.close();
  fleetProcess.disconnect();
  return rows;
}
