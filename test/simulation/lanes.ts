import { Worker } from 'node:worker_threads';
import type { Finding, Seeds } from './play-seeds.ts';

/**
 * A message from a lane (a worker thread): the lane has run one seed's schedule, found a violation, or finished its batch of seeds.
 * `seconds` is simulated time.
 */
export type LaneMessage =
  { kind: 'played'; seconds: number } | { kind: 'finding'; finding: Finding } | { kind: 'done' };

interface Listeners {
  onPlayed(seconds: number): void;
  onFinding(finding: Finding): void;
}

/** Schedules create many short-lived objects. With a larger young generation, the garbage collector runs less often. */
const youngGenerationMegabytes = 64;

/** The number of seeds that a lane (a worker thread) runs per batch. A batch shares one `SpecCache`, which takes about 1 s to fill. */
const seedsPerBatch = 1_000;

/** Runs seeds on several threads in parallel, until all seeds are done or the signal aborts. */
export async function playOnLanes(seeds: Seeds, lanes: number, listeners: Listeners & { signal: AbortSignal }) {
  const batches = splitIntoBatches(seeds);
  await Promise.all(Array.from({ length: lanes }, () => playOnLane(batches, listeners)));
}

function* splitIntoBatches({ from, count, ...rest }: Seeds): Generator<Seeds> {
  for (let at = 0; at < count; at += seedsPerBatch)
    yield { from: from + at, count: Math.min(seedsPerBatch, count - at), ...rest };
}

function playOnLane(batches: Generator<Seeds>, listeners: Listeners & { signal: AbortSignal }) {
  return new Promise<void>((resolve, reject) => {
    const worker = new Worker(new URL('./lane.ts', import.meta.url), {
      resourceLimits: { maxYoungGenerationSizeMb: youngGenerationMegabytes },
    });
    const end = () => void worker.terminate().then(() => resolve(), reject);
    const next = () => {
      const { value } = batches.next();
      if (value === undefined) end();
      else worker.postMessage(value);
    };
    worker.on('message', (message: LaneMessage) => {
      if (message.kind === 'played') listeners.onPlayed(message.seconds);
      else if (message.kind === 'finding') listeners.onFinding(message.finding);
      else next();
    });
    worker.on('error', reject);
    listeners.signal.addEventListener('abort', end, { once: true });
    next();
  });
}
