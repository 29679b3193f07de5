import { parentPort } from 'node:worker_threads';
import type { LaneMessage } from './lanes.ts';
import { playSeeds, type Seeds } from './play-seeds.ts';

/** A worker thread that runs the seeds it receives, batch by batch, and reports the results. */
const port = parentPort;
if (port === null) throw new Error('lanes are started by lanes.ts');

/** Errors are common here and their stack traces are never read. Use `--replay` to see where an error came from. */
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
