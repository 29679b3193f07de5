import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { firstUpgradeSeed } from './fleets.ts';
import { playOnLanes } from './lanes.ts';
import { createSpecCache } from './spec-cache.ts';
import type { Seeds } from './play-seeds.ts';
import { isSimulationKind, simulationKinds, type SimulationKind } from './simulation-kinds.ts';

const usage = `npm run simulate -- [--schedules 200000] [--from 1] [--length 120] [--lanes CORES] [--about fleet|rotations]
    runs one fault schedule of --length events per seed, on --lanes threads; Ctrl-C stops the run and prints a summary
    with seeds from ${firstUpgradeSeed} up, versions and roles also change, and operators answer approval requests
npm run simulate -- [--about rotations] --replay 7,2318,…
    plays one schedule and prints its events`;

/** Stop once this many schedules have broken a rule. */
const maxViolatingSchedules = 5;
const progressIntervalSeconds = 10;

const { values } = parseArgs({
  options: {
    schedules: { type: 'string', default: '200000' },
    from: { type: 'string', default: '1' },
    length: { type: 'string', default: '120' },
    lanes: { type: 'string', default: String(availableParallelism()) },
    replay: { type: 'string' },
    about: { type: 'string', default: 'fleet' },
    help: { type: 'boolean', default: false },
  },
});

if (values.help || !isSimulationKind(values.about)) console.log(usage);
else if (values.replay !== undefined) await replay(values.replay.split(',').map(Number), values.about);
else
  await simulate(
    { count: Number(values.schedules), from: Number(values.from), length: Number(values.length), about: values.about },
    Number(values.lanes),
  );

async function replay(schedule: number[], about: SimulationKind): Promise<void> {
  const { trace, violations } = await simulationKinds[about].run({ schedule, specCache: createSpecCache() });
  console.log(trace.join('\n'));
  if (violations.length > 0) process.exitCode = 1;
}

async function simulate(seeds: Seeds, lanes: number): Promise<void> {
  const stop = new AbortController();
  process.once('SIGINT', () => stop.abort());
  let [played, simulatedSeconds, violating] = [0, 0, 0];
  const cpuAtStart = process.cpuUsage();
  const summary = () => {
    const { user, system } = process.cpuUsage(cpuAtStart);
    const seconds = (user + system) / 1e6;
    const days = (simulatedSeconds / 86_400).toFixed(1);
    return `${played} of ${seeds.count} schedules from seed ${seeds.from} (${days} simulated days), ${(played / seconds).toFixed(0)} per CPU second: ${violating} broke a rule`;
  };
  const progressTimer = setInterval(() => console.log(summary()), progressIntervalSeconds * 1000);
  await playOnLanes(seeds, lanes, {
    signal: stop.signal,
    onPlayed: (seconds) => {
      played += 1;
      simulatedSeconds += seconds;
    },
    onFinding: ({ seed, property, because, replay: command }) => {
      violating += 1;
      console.log(`seed ${seed} breaks ${property}: ${because}\n  ${command}`);
      if (violating >= maxViolatingSchedules) stop.abort();
    },
  });
  clearInterval(progressTimer);
  console.log(summary());
  if (violating > 0) process.exitCode = 1;
}
