import { parentPort } from 'node:worker_threads';
import type { LaneMessage } from './lanes.ts';
import { playSeeds, type Seeds } from './play-seeds.ts';

/** A lane is a Node.js worker thread. It receives batches of seeds, runs the simulation for each seed, and reports the results. */
const port = parentPort;
if (port === null) throw new Error('lanes are started by lanes.ts');

/** Saves time: the simulation throws many errors, and nobody reads their stack traces. Use `--replay` to see where an error came from. */
Error.stackTraceLimit = 0;

const postToParent = (message: LaneMessage): void => port.postMessage(message);

port.on('message', (seeds: Seeds) => void play(seeds));

async function play(seeds: Seeds): Promise<void> {
  for await (const { seconds, finding } of playSeeds(seeds)) {
    if (finding) postToParent({ kind: 'finding', finding });
    postToParent({ kind: 'played', seconds });
  }
  postToParent({ kind: 'done' });
}
