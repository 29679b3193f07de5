import { parentPort, workerData } from 'node:worker_threads';
import type { MutantSearch } from './hunt.ts';
import { mutate } from './mutate.ts';

/**
 * A worker thread that runs the code with a guard removed, and reports the first violation. The edits must be registered before the
 * code is imported.
 */
const { edits, hunt } = workerData as { edits: Parameters<typeof mutate>[0]; hunt: MutantSearch };
mutate(edits);
const { firstCatch } = await import('./hunt.ts');
parentPort?.postMessage((await firstCatch(hunt)) ?? 'nothing');
